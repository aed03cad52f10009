/** IP addresses on machines with IPv4, IPv6 or both. */

/**
 * The host to give to `listen` of a TCP server. `::` stands for every address of the machine. Without a host, Node
 * listens on `::` for both families, and on 0.0.0.0 where there is no IPv6.
 */
export const listenHost = (host: string): string | undefined => (host === '::' ? undefined : host);

/** A socket for both families reports the IPv4 peer 10.0.0.1 as `::ffff:10.0.0.1`. This gives the IPv4 form back. */
export function unmappedIp(address: string): string;
export function unmappedIp(address: string | undefined): string | undefined;
export function unmappedIp(address: string | undefined): string | undefined {
  return address?.startsWith('::ffff:') === true && address.includes('.') ? address.slice('::ffff:'.length) : address;
}

/** A host as a URL has it: an IPv6 address in brackets. */
export const urlHost = (host: string): string => (host.includes(':') && !host.startsWith('[') ? `[${host}]` : host);
