/**
 * Which addresses may be probed. They come from heartbeats, and a sender must not be able to make others connect
 * anywhere it likes. An address that means a different machine to each prober would also produce false evidence.
 *
 * Link-local, unspecified and multicast addresses are therefore never probed, and loopback only by a prober whose own
 * address is loopback.
 */
import { BlockList, isIP, type LookupFunction } from 'node:net';
import type { ProbeTarget } from '@muster/contracts';
import { asLookupOption, memberResolver } from '@muster/net';

const NEVER = blockList(
  [
    ['0.0.0.0', 8],
    ['169.254.0.0', 16],
    ['224.0.0.0', 3],
  ],
  [
    ['::', 128],
    ['fe80::', 10],
    ['ff00::', 8],
  ],
);
const LOOPBACK = blockList([['127.0.0.0', 8]], [['::1', 128]]);

export class Reach {
  private readonly ownHosts: ReadonlySet<string>;
  private readonly isLocal: boolean;

  /** `ownUrls`: the addresses of this process. */
  constructor(ownUrls: readonly (string | null)[]) {
    this.ownHosts = new Set(ownUrls.map(hostOf).filter((host) => host !== ''));
    this.isLocal = [...this.ownHosts].some(isLoopback);
  }

  /** The target with forbidden addresses set to null. */
  within(target: ProbeTarget): ProbeTarget {
    return {
      ...target,
      probeUrl: this.allows(target.probeUrl) ? target.probeUrl : null,
      httpUrl: this.allows(target.httpUrl) ? target.httpUrl : null,
    };
  }

  /** A DNS lookup for connecting to `url` that filters out forbidden addresses. */
  lookupFor(url: string | null): LookupFunction {
    // A member with our host name is on our machine, whatever that name resolves to.
    const isOwn = this.ownHosts.has(hostOf(url));
    return asLookupOption(async (hostname) => {
      const addresses = await memberResolver.find(hostname);
      const allowed = addresses.filter((address) => this.allowsAddress(address, isOwn));
      if (allowed.length > 0) return allowed;
      const error = new Error(`'${hostname}' resolves to ${addresses[0]}, which must not be probed`);
      throw Object.assign(error, { code: 'EACCES' });
    });
  }

  /** A host name is checked again when it is resolved. */
  allows(url: string | null): boolean {
    const host = hostOf(url);
    if (host === '') return false;
    if (host === 'localhost' || host.endsWith('.localhost')) return this.isLocal;
    return isIP(host) === 0 || this.allowsAddress(host, false);
  }

  private allowsAddress(address: string, isOwn: boolean): boolean {
    if (holds(NEVER, address)) return false;
    return this.isLocal || isOwn || !holds(LOOPBACK, address);
  }
}

function isLoopback(host: string): boolean {
  return host === 'localhost' || host.endsWith('.localhost') || holds(LOOPBACK, host);
}

/** In lower case and without brackets; empty when there is none. */
function hostOf(url: string | null): string {
  const host = /^[a-z]+:\/\/(?:[^/?#\\]*@)?(?:\[([^\]]+)\]|([^:/?#\\]+))/i.exec(url ?? '');
  const written = (host?.[1] ?? host?.[2] ?? '').toLowerCase();
  if (isIP(written) === 4) return written;
  // Other spellings of an IPv4 address, such as 0x7f.1.
  const read = URL.canParse(`http://${written}`) ? new URL(`http://${written}`).hostname : written;
  return isIP(read) === 4 ? read : written;
}

function holds(list: BlockList, address: string): boolean {
  const family = isIP(address);
  return family !== 0 && list.check(address, family === 4 ? 'ipv4' : 'ipv6');
}

function blockList(v4: readonly (readonly [string, number])[], v6: readonly (readonly [string, number])[]): BlockList {
  const list = new BlockList();
  for (const [address, bits] of v4) list.addSubnet(address, bits, 'ipv4');
  for (const [address, bits] of v6) list.addSubnet(address, bits, 'ipv6');
  return list;
}
