/** Puts host names and IP addresses into the form in which they may leave the process. */
import { unmappedIp, urlHost } from '@muster/base';
import { DIGEST_LENGTH } from '@muster/contracts';
import { hashOf } from '@muster/counting';
import { fieldsOf, type Method } from '../hooks/guards.js';

/** Matches loopback, the ranges of RFC 1918, and that of RFC 6598, from which many clusters give their pods addresses. */
const PRIVATE_V4 =
  /^(?:(?:10|127)\.\d+|172\.(?:1[6-9]|2\d|3[01])|192\.168|100\.(?:6[4-9]|[7-9]\d|1[01]\d|12[0-7]))\.\d+\.\d+$/;
const PRIVATE_V6 = /^\[(?:::1|f[cd][\da-f]{2}:[\da-f:]{1,34})\]$/;

export const withoutPort = (address: string): string => address.replace(/:\d*$/, '').toLowerCase();

export const digestOfHost = (address: string): string =>
  hashOf(withoutPort(address)).toString(36).padStart(DIGEST_LENGTH, '0');

/** Returns the IP address if it is private, and undefined for a public address or a name. */
export function privateIp(given: unknown): string | undefined {
  const ip = typeof given === 'string' ? urlHost(unmappedIp(given)) : '';
  return PRIVATE_V4.test(ip) || PRIVATE_V6.test(ip) ? ip : undefined;
}

/** Asks the socket's handle for the peer. Reading `remoteAddress` would cache it, which the program could notice. */
export function peerOf(socket: unknown): string | undefined {
  const handle = fieldsOf(socket)['_handle'];
  const peer: { address?: string } = {};
  (fieldsOf(handle).getpeername as Method | undefined)?.call(handle, peer);
  return peer.address;
}

export const privatePeerOf = (socket: unknown): string | undefined => privateIp(peerOf(socket));
