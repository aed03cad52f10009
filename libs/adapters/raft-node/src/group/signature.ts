/** Signs a text with the cluster secret. The purpose is signed too, so a signature cannot be reused for another. */
import { createHmac, timingSafeEqual } from 'node:crypto';

export type Purpose = 'introduction' | 'join';

/** The other side chooses `nonce`, which prevents replay. */
export function signatureOf(secret: string, purpose: Purpose, nonce: string, text: string): string {
  return createHmac('sha256', secret)
    .update(JSON.stringify(['muster', purpose, nonce, text]))
    .digest('hex');
}

export function isSigned(
  signature: string | null,
  secret: string,
  purpose: Purpose,
  nonce: string,
  text: string,
): boolean {
  const given = Buffer.from(signature ?? '');
  const expected = Buffer.from(signatureOf(secret, purpose, nonce, text));
  return given.byteLength === expected.byteLength && timingSafeEqual(given, expected);
}
