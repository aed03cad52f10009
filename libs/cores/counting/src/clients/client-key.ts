/**
 * Decides which pieces of work come from the same client.
 *
 * Taking many clients for one would hide an outage, and taking one for many would page for its retries. No single
 * sign is safe from both mistakes, so the key combines a credential with the place from which it is used.
 */
import { deriveClientKey } from './sketch.js';

/** Holds keys, and not the address itself, so that a shell may keep it. */
export interface ClientAddress {
  /** The key of an IPv4 address, or of the /64 inside which an IPv6 client changes its address. */
  readonly host: number;
  /** The key of the provider's network, a /16 or /32. It is 0 for private addresses, which may be those of proxies. */
  readonly network: number;
}

export interface ClientSigns {
  /** A session, a token, the id of a user, or the key of a Kafka record. */
  readonly user?: string | Uint8Array | undefined;
  /** An API key or the name of an account, which all users of an application may share. */
  readonly application?: string | undefined;
  readonly address?: ClientAddress | undefined;
}

const IPV4 = /^["[]{0,2}(?:::ffff:)?((\d{1,3}\.\d{1,3})\.\d{1,3}\.\d{1,3})/i;
/** Matches most addresses of IPv6: those whose /64 is written in full and in its shortest form. */
const PLAIN_IPV6 = /^(([1-9a-f][\da-f]{3}:[1-9a-f][\da-f]{0,3})(?::(?:0|[1-9a-f][\da-f]{0,3})){2}):/;
const IPV6 = /^["[]{0,2}([\da-f]{0,4}:[\da-f:]{1,37})/i;
const PRIVATE_NETWORK =
  /^(?:10\.|127\.0$|172\.(?:1[6-9]|2\d|3[01])|192\.168|100\.(?:6[4-9]|[7-9]\d|1[01]\d|12[0-7])|0:|f)/;
/** Only the end of a longer credential is read. It holds the signature of a JWT, whose beginning all users share. */
export const CREDENTIAL_LENGTH_MAX = 64;

/** Returns undefined if there is no sign at all. */
export function identifyClient({ user, application, address }: ClientSigns): number | undefined {
  // A user's address changes within a network. A token that is used from many networks is shared, like `Bearer null`.
  if (user?.length) return hashCredential(user) ^ (address?.network ?? 0);
  return application ? hashCredential(application) ^ (address?.host ?? 0) : address?.host;
}

/** Reads the IP address with which the text begins, and ignores quotes, brackets, a port and further addresses. */
export function readClientAddress(text: string): ClientAddress | undefined {
  const plain = IPV4.exec(text) ?? PLAIN_IPV6.exec(text);
  if (plain !== null) return hashAddress(plain[1] ?? '', plain[2] ?? '');
  const v6 = IPV6.exec(text)?.[1];
  if (v6 === undefined) return undefined;
  const [head = [], tail = []] = v6.split('::', 2).map((part) => part.split(':'));
  const groups = [0, 1, 2, 3].map((at) => Number.parseInt(head[at] ?? tail[at + tail.length - 8] ?? '', 16) || 0);
  const formatPrefix = (length: number): string =>
    groups
      .slice(0, length)
      .map((group) => group.toString(16))
      .join(':');
  return hashAddress(formatPrefix(4), formatPrefix(2));
}

const hashCredential = (credential: string | Uint8Array): number =>
  deriveClientKey(credential, Math.max(0, credential.length - CREDENTIAL_LENGTH_MAX));

const hashAddress = (host: string, network: string): ClientAddress => ({
  host: deriveClientKey(host),
  network: PRIVATE_NETWORK.test(network) ? 0 : deriveClientKey(network),
});
