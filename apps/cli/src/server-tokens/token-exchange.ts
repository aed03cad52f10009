/** What servers tell each other of their tokens. It is encrypted with the cluster's secret, which also proves its origin. */
import { createCipheriv, createDecipheriv, hkdfSync, randomBytes } from 'node:crypto';
import { jsonIn, messageOf } from '@muster/base';
import { SIGNATURE_HEADER } from '@muster/contracts';
import { exchange, type TlsConnectOptions } from '@muster/net';
import { SEALED_TOKENS, signatureForTokens } from '@muster/service-host/tokens';
import { z } from 'zod';
import type { TokenState } from './token-state.js';
import { ledgerSchema } from './token-store.js';

export type SharedTokens = Pick<TokenState, 'roles' | 'ledger'> & {
  readonly handedOut: Readonly<Record<string, string>>;
};

export type PeerAnswer =
  | { readonly url: string; readonly tokens: SharedTokens; readonly fault: null }
  | { readonly url: string; readonly tokens: null; readonly fault: string };

const sharedSchema = z.object({ roles: z.string(), handedOut: z.record(z.string(), z.string()), ledger: ledgerSchema });

const CIPHER = 'aes-256-gcm';
const KEY_BYTES = 32;
const NONCE_BYTES = 12;
const TAG_BYTES = 16;
const ANSWER_MS_MAX = 2000;
const ANSWER_BYTES_MAX = 16 * 1024 * 1024;

const keyFrom = (secret: string): Buffer =>
  Buffer.from(hkdfSync('sha256', secret, '', 'muster: sealed tokens', KEY_BYTES));

export function seal(tokens: SharedTokens, secret: string): string {
  const nonce = randomBytes(NONCE_BYTES);
  const cipher = createCipheriv(CIPHER, keyFrom(secret), nonce);
  const body = Buffer.concat([cipher.update(JSON.stringify(tokens)), cipher.final()]);
  return Buffer.concat([nonce, body, cipher.getAuthTag()]).toString('base64');
}

/** Null unless one of the secrets has sealed this text. */
export function unseal(text: string, secrets: readonly string[]): SharedTokens | null {
  const bytes = Buffer.from(text, 'base64');
  for (const secret of secrets) {
    try {
      const nonce = bytes.subarray(0, NONCE_BYTES);
      const decipher = createDecipheriv(CIPHER, keyFrom(secret), nonce, { authTagLength: TAG_BYTES });
      decipher.setAuthTag(bytes.subarray(-TAG_BYTES));
      const plain = Buffer.concat([decipher.update(bytes.subarray(NONCE_BYTES, -TAG_BYTES)), decipher.final()]);
      return sharedSchema.safeParse(jsonIn(plain.toString())).data ?? null;
    } catch {
      // While the secret is being replaced, the next one may fit.
    }
  }
  return null;
}

/** Never rejects. */
export async function askPeer(url: string, secrets: readonly string[], tls: TlsConnectOptions): Promise<PeerAnswer> {
  const failed = (fault: string): PeerAnswer => ({ url, tokens: null, fault });
  try {
    const { status, text } = await exchange(url + SEALED_TOKENS.route, {
      headers: { [SIGNATURE_HEADER]: signatureForTokens(secrets[0] ?? '') },
      tls,
      timeoutMs: ANSWER_MS_MAX,
      bytesMax: ANSWER_BYTES_MAX,
      keepAlive: true,
    });
    if (status === 404) return failed('it shares no tokens: it runs release 2.0, or has none of its own');
    if (status !== 200) return failed(status === 401 ? 'it has another cluster.secret' : `it answers ${status}`);
    const tokens = unseal(text, secrets);
    return tokens === null ? failed('it has another cluster.secret') : { url, tokens, fault: null };
  } catch (error) {
    return failed(messageOf(error));
  }
}
