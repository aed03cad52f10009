/** Determines a client's address behind proxies. */
import { BlockList, isIP } from 'node:net';
import ipaddr from 'ipaddr.js';

/** Parses addresses and networks, such as `10.0.0.0/8`. Throws for anything else. */
export function proxyList(proxies: readonly string[]): BlockList {
  const list = new BlockList();
  for (const proxy of proxies) {
    const [address = '', bits, ...rest] = proxy.trim().split('/');
    const family = isIP(address);
    const bitsMax = family === 4 ? 32 : 128;
    const width = bits === undefined ? bitsMax : Number(bits);
    if (family === 0 || rest.length > 0 || bits === '' || !Number.isInteger(width) || width < 0 || width > bitsMax)
      throw new RangeError(`'${proxy}' is neither an address nor a network such as 10.0.0.0/8`);
    list.addSubnet(address, width, family === 4 ? 'ipv4' : 'ipv6');
  }
  return list;
}

/**
 * The last address that is not a trusted proxy. Earlier entries of `X-Forwarded-For` may be forged. `peer` is the
 * address of the connection.
 */
export function clientAddress(peer: string, forwardedFor: string | undefined, proxies: BlockList): string {
  const hops = [...(forwardedFor?.split(',') ?? []).map(plainAddress), plainAddress(peer)];
  for (let at = hops.length - 1; at > 0; at--) {
    const before = hops[at - 1] ?? '';
    if (!isListed(hops[at] ?? '', proxies) || isIP(before) === 0) return hops[at] ?? '';
  }
  return hops[0] ?? '';
}

/** Whether the address of a connection is that of a trusted proxy. */
export const isProxy = (peer: string, proxies: BlockList): boolean => isListed(plainAddress(peer), proxies);

/** The rate-limit key of an address. An IPv6 /64 counts as one, since it belongs to one customer. */
export function sourceOf(address: string): string {
  if (isIP(address) !== 6) return address;
  const network = ipaddr.IPv6.parse(address.replace(/%.*$/, '')).parts.slice(0, 4);
  return `${network.map((group) => group.toString(16)).join(':')}::/64`;
}

const isListed = (address: string, list: BlockList): boolean => {
  const family = isIP(address);
  return family !== 0 && list.check(address, family === 4 ? 'ipv4' : 'ipv6');
};

/** Strips port, brackets and zone, and unwraps IPv4-mapped addresses. */
function plainAddress(text: string): string {
  const trimmed = text
    .trim()
    .replace(/^\[(.*)\](:\d+)?$/, '$1')
    .replace(/%.*$/, '')
    .toLowerCase();
  const plain = trimmed.replace(/^::ffff:(?=\d+\.)/, '');
  return isIP(plain) === 0 ? plain.replace(/:\d+$/, '') : plain;
}
