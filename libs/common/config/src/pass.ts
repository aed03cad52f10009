/**
 * A pass stands in for a token at a producer or consumer whose address comes from the membership.
 *
 * Members choose the addresses that they announce, so a token must not go there. A pass does not reveal its token,
 * grants one role of it, and counts only at the service that announces the address for which it was made.
 */
import { createHash, createHmac } from 'node:crypto';
import { withoutPin } from '@muster/net';

export type PassRole = 'viewer' | 'writer';

export const passFor = (token: string, role: PassRole, url: string): string =>
  passOfDigest(createHash('sha256').update(withoutPin(token)).digest(), role, url);

/** For the service that checks passes: it keeps only the SHA-256 of each token. */
export const passOfDigest = (digest: Buffer, role: PassRole, url: string): string =>
  createHmac('sha256', digest)
    .update(`muster: ${role} at ${URL.parse(url)?.origin ?? url}`)
    .digest('base64url');
