/** UDP packets that Linux dropped because the socket's buffer was full. Other systems do not report them. */
import { readFile } from 'node:fs/promises';

/** Packets dropped by the sockets on this port since they were opened; 0 if unknown. */
export async function kernelDrops(type: 'udp4' | 'udp6', port: number): Promise<number> {
  const table = await readFile(type === 'udp4' ? '/proc/net/udp' : '/proc/net/udp6', 'latin1').catch(() => '');
  const ending = `:${port.toString(16).toUpperCase().padStart(4, '0')}`;
  return table
    .split('\n')
    .map((line) => line.trim().split(/\s+/))
    .filter(([, local]) => local?.endsWith(ending))
    .reduce((sum, columns) => sum + Number(columns.at(-1)), 0);
}
