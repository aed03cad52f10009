/** Finds the address at which others reach this machine. */
import { createSocket } from 'node:dgram';
import { lookup } from 'node:dns/promises';
import { isIP } from 'node:net';
import { hostname } from 'node:os';

export const plainHost = (host: string): string => host.replace(/^\[|\]$/g, '');
export const isLoopback = (host: string): boolean => /^(localhost|127\.[\d.]+|::1)$/.test(plainHost(host));
export const isHost = (host: string): boolean => /^[\w.-]+$/.test(host) || isIP(host) === 6;

/** `localhost:8080` means HTTP, as it does for curl. Anything but a host with a port stays as it is. */
export const withScheme = (address: string): string =>
  /^(?:[\w.-]+|\[[\da-f:.]+\]):\d+\/?$/i.test(address) ? `http://${address}` : address;

/** Where to listen to be reached at `host`. A name, or an address behind NAT, need not be one of this machine. */
export const bindHostFor = (host: string): string => (isLoopback(host) ? host : isIP(host) === 4 ? '0.0.0.0' : '::');

/**
 * False for a process behind a published port whose probe port has no fixed number, and so cannot be published too. Such a
 * process announces no probe port, because one that refuses connections looks like a crash.
 */
export const isProbePortReachable = ({
  host,
  advertisePort,
  probePort,
}: {
  readonly host: string | undefined;
  readonly advertisePort: number | undefined;
  readonly probePort: number | undefined;
}): boolean => host === undefined || advertisePort === undefined || Boolean(probePort);

/** The address from which this machine reaches the coordinators. Connecting a UDP socket sends nothing. */
export async function hostTowards([first = '']: readonly string[]): Promise<string> {
  const host = plainHost(new URL(first.replace(/^dns\+/, '')).hostname);
  if (isLoopback(host)) return host === '::1' ? host : '127.0.0.1';
  const to = await lookup(host, { order: 'ipv4first' }).catch(() => null);
  if (to === null) return hostname();
  return new Promise((found) => {
    const socket = createSocket(to.family === 6 ? 'udp6' : 'udp4');
    socket.on('error', () => found(hostname()));
    // Otherwise a worker of `node:cluster` would share the socket of its primary.
    socket.bind({ exclusive: true });
    socket.connect(9, to.address, (error?: Error) => {
      found(error === undefined ? socket.address().address : hostname());
      socket.close();
    });
  });
}
