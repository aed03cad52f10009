/** Finds seeds: by host name, or in a folder where the members of one machine write their addresses. */
import { mkdir, readdir, readFile, rename, rm, writeFile } from 'node:fs/promises';
import { isIP } from 'node:net';
import { memberResolver } from '@muster/net';
import { join } from 'node:path';
import type { Address } from '@muster/gossip';
import { plainIp, formatAddress } from '../wire/ip.js';

export const GOSSIP_PORT = 7946;
const ENDING = '.address';

/** Parses `host`, `host:port` or `[v6]:port`; null for anything else. */
export function readAddress(text: string): Address | null {
  const url = `gossip://${text.trim()}`;
  if (!URL.canParse(url)) return null;
  const { hostname, port, pathname } = new URL(url);
  if (hostname === '' || pathname !== '' || port === '0') return null;
  return { host: withoutBrackets(hostname), port: port === '' ? GOSSIP_PORT : Number(port) };
}

export const withoutBrackets = (host: string): string => host.replaceAll(/^\[|\]$/g, '');

/** The addresses of these names that are of the IP version `family`. */
export async function resolveAll(
  names: readonly Address[],
  family: number,
  onFault: (name: string, error: unknown) => void,
): Promise<Address[]> {
  const found = names.map(async ({ host, port }) => {
    const addresses = await memberResolver.find(host).catch((error: unknown) => (onFault(host, error), []));
    return addresses.filter((ip) => isIP(ip) === family).map((ip) => ({ host: plainIp(ip), port }));
  });
  return (await Promise.all(found)).flat();
}

export class AddressFolder {
  private readonly own: string;

  constructor(
    private readonly path: string,
    nodeId: string,
  ) {
    this.own = join(path, nodeId + ENDING);
  }

  /** Write before reading: of two members that start together, one then finds the other. */
  async enter(address: Address): Promise<void> {
    await mkdir(this.path, { recursive: true });
    await writeFile(`${this.own}.new`, `${formatAddress(address)}\n`);
    await rename(`${this.own}.new`, this.own);
  }

  /** Addresses of the members for which `isWanted` holds. */
  async read(isWanted: (nodeId: string) => boolean): Promise<Address[]> {
    const found: Address[] = [];
    for (const file of await readdir(this.path)) {
      if (!file.endsWith(ENDING) || !isWanted(file.slice(0, -ENDING.length))) continue;
      // Its member may have left since the folder was listed.
      const address = readAddress(await readFile(join(this.path, file), 'utf8').catch(() => ''));
      if (address !== null && isIP(address.host) !== 0) found.push(address);
    }
    return found;
  }

  leave(): Promise<void> {
    return rm(this.own, { force: true });
  }
}
