/** The one resolver of this thread, and its form for sockets. */
import { ADDRCONFIG } from 'node:dns';
import { isIP, type LookupFunction } from 'node:net';
import { networkInterfaces } from 'node:os';
import { callbackify } from 'node:util';
import { askSystem, lookUpBy } from './look-up.js';
import { MemberResolver } from './member-resolver.js';
import { askNameServers } from './name-servers.js';
import { watchSystemNames } from './system-files.js';

export const memberResolver = new MemberResolver(
  lookUpBy({ readSystem: watchSystemNames(), askNameServers, askSystem }),
);

/** Makes the option `lookup` of a socket. `find` gives at least one address, or rejects. */
export const asLookupOption =
  (find: (host: string) => Promise<readonly string[]>): LookupFunction =>
  (host, { all, hints = 0 }, callback) =>
    callbackify(() => find(host))((error, addresses) => {
      if (error !== null) return callback(error, '');
      const found = (hints & ADDRCONFIG ? withinReach(addresses) : addresses).map((address) => ({
        address,
        family: isIP(address),
      }));
      return all === true ? callback(null, found) : callback(null, found[0]?.address ?? '', found[0]?.family);
    });

export const memberLookup = asLookupOption((host) => memberResolver.find(host));

/** A machine without IPv6 uses only the IPv4 addresses of a name that has both. */
function withinReach(addresses: readonly string[]): readonly string[] {
  if (new Set(addresses.map((address) => isIP(address))).size === 1) return addresses;
  const own = ownIpv6();
  const hasRoute = own.some((address) => address !== '::1');
  return addresses.filter((address) => hasRoute || isIP(address) === 4 || own.includes(address));
}

function ownIpv6(): string[] {
  try {
    const all = Object.values(networkInterfaces()).flatMap((ofInterface) => ofInterface ?? []);
    return all.filter(({ family }) => family === 'IPv6').map(({ address }) => address);
  } catch {
    return [];
  }
}
