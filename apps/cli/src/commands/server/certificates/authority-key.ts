/** Derives the key of a server's certificate authority. */
import { createECDH, createPrivateKey, type KeyObject, scryptSync } from 'node:crypto';

const KEY_BYTES = 32;
/** Everybody can see the public key, so each guess of a weak secret must be costly. */
const COST = { N: 2 ** 15, r: 8, p: 1, maxmem: 64 * 1024 * 1024 };

/** The key follows from the secret of the cluster, so that all its servers make the same authority, in any order. */
export function authorityKeyOf(secret: string): KeyObject {
  const scalar = scryptSync(secret, 'muster: certificate authority', KEY_BYTES, COST);
  const curve = createECDH('prime256v1');
  curve.setPrivateKey(scalar);
  // The first byte says that both coordinates follow.
  const point = curve.getPublicKey().subarray(1);
  const [d, x, y] = [scalar, point.subarray(0, KEY_BYTES), point.subarray(KEY_BYTES)].map((bytes) =>
    bytes.toString('base64url'),
  ) as [string, string, string];
  return createPrivateKey({ format: 'jwk', key: { kty: 'EC', crv: 'P-256', d, x, y } });
}
