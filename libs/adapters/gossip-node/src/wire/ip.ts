/** IP addresses as bytes. */
import { isIP } from 'node:net';
import ipaddr from 'ipaddr.js';
import { WireError } from './msgpack.js';

export function ipToBytes(host: string): Uint8Array {
  const [plain = ''] = host.split('%');
  // The library also takes forms such as `127.1`, which are host names here.
  if (isIP(plain) === 0) throw new RangeError(`'${host}' is no IP address`);
  return Uint8Array.from(ipaddr.parse(plain).toByteArray());
}

/** An IPv4 address gives the same text in its plain and IPv6-mapped forms. Zeros of IPv6 are not left out. */
export function ipFromBytes(bytes: Uint8Array): string {
  if (bytes.length !== 4 && bytes.length !== 16) throw new WireError(`an address of ${bytes.length} bytes`);
  const address = ipaddr.fromByteArray([...bytes]);
  const isMapped = address instanceof ipaddr.IPv6 && address.isIPv4MappedAddress();
  return (isMapped ? address.toIPv4Address() : address).toNormalizedString();
}

export const plainIp = (host: string): string => ipFromBytes(ipToBytes(host));

export const formatAddress = ({ host, port }: { readonly host: string; readonly port: number }): string =>
  `${host.includes(':') ? `[${host}]` : host}:${port}`;
