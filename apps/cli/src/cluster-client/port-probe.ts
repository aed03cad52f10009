/** Whether a port that a member announces accepts connections from this machine. Nothing is sent. */
import { once } from 'node:events';
import { Socket } from 'node:net';

export interface PortProbe {
  readonly url: string;
  readonly result: 'open' | 'refused' | 'unreached';
}

export async function tryPort(url: string, timeoutMs: number): Promise<PortProbe> {
  const socket = new Socket();
  try {
    const { hostname, port, protocol } = new URL(url);
    socket.connect(Number(port || (protocol === 'https:' ? 443 : 80)), hostname.replaceAll(/[[\]]/g, ''));
    await once(socket, 'connect', { signal: AbortSignal.timeout(timeoutMs) });
    return { url, result: 'open' };
  } catch (error) {
    return { url, result: (error as NodeJS.ErrnoException).code === 'ECONNREFUSED' ? 'refused' : 'unreached' };
  } finally {
    socket.destroy();
  }
}
