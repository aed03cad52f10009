/** The cluster's keys. The first encrypts and all decrypt, so keys can be rotated without a restart. */
import { createCipheriv, createDecipheriv, createSecretKey, type KeyObject, randomBytes } from 'node:crypto';
import { ForeignError } from './msgpack.js';

/** Encryption format: AES-GCM without padding. */
const VERSION = 1;
const NONCE_BYTES = 12;
const TAG_BYTES = 16;
/** Overhead of encryption. Bytes. */
export const SEAL_BYTES = 1 + NONCE_BYTES + TAG_BYTES;
const CIPHERS: Readonly<Record<number, Key['name']>> = {
  16: 'aes-128-gcm',
  24: 'aes-192-gcm',
  32: 'aes-256-gcm',
};

interface Key {
  readonly name: 'aes-128-gcm' | 'aes-192-gcm' | 'aes-256-gcm';
  readonly key: KeyObject;
}

export class KeyRing {
  /** Not buffers: Node would examine and convert them for every packet. */
  private keys: readonly Key[];

  /** The keys are in base64, as `serf keygen` prints them. The first one encrypts. */
  constructor(keys: readonly string[]) {
    if (keys.length === 0) throw new RangeError('a key ring needs a key');
    this.keys = keys.map(readKey);
  }

  /** Replaces the keys. To rotate, do each step on all members: append the new key, put it first, drop the old. */
  use(keys: readonly string[]): void {
    this.keys = new KeyRing(keys).keys;
  }

  /** `beside`: additional authenticated data. It is not secret, and `open` needs the same. */
  seal(bytes: Uint8Array, beside: Uint8Array): Buffer {
    const { name, key } = this.keys[0] as Key;
    const nonce = randomBytes(NONCE_BYTES);
    const cipher = createCipheriv(name, key, nonce, { authTagLength: TAG_BYTES });
    cipher.setAAD(beside);
    return Buffer.concat([Buffer.of(VERSION), nonce, cipher.update(bytes), cipher.final(), cipher.getAuthTag()]);
  }

  open(sealed: Buffer, beside: Uint8Array): Buffer {
    if (sealed.length < SEAL_BYTES) throw new ForeignError('it is too short to be encrypted');
    if (sealed[0] !== VERSION)
      throw new ForeignError('it is not encrypted, or in a way that only the oldest members use');
    const nonce = sealed.subarray(1, 1 + NONCE_BYTES);
    const text = sealed.subarray(1 + NONCE_BYTES, -TAG_BYTES);
    for (const { name, key } of this.keys) {
      const cipher = createDecipheriv(name, key, nonce, { authTagLength: TAG_BYTES });
      cipher.setAAD(beside);
      cipher.setAuthTag(sealed.subarray(-TAG_BYTES));
      try {
        return Buffer.concat([cipher.update(text), cipher.final()]);
      } catch {
        // Wrong key: try the next.
      }
    }
    throw new ForeignError('none of our keys decrypts it');
  }
}

function readKey(text: string): Key {
  const key = Buffer.from(text.trim(), 'base64');
  const name = CIPHERS[key.length];
  if (name !== undefined) return { name, key: createSecretKey(key) };
  throw new RangeError(`a key of ${key.length} bytes: give 16, 24 or 32 in base64, such as \`serf keygen\` prints`);
}
