/** Hashes of passwords and digests of API keys. */
import { createHash, randomBytes, randomInt, timingSafeEqual } from 'node:crypto';
import { isApiKeyUser, type User } from './users-file.js';

const PASSWORD_CHARACTERS_MIN = 10;
const PASSWORD_CHARACTERS_MAX = 1024;
/** OWASP's advice for Argon2id: 19 MiB and two passes. */
const COST = { memoryCost: 19_456, timeCost: 2, parallelism: 1 };
/** Without letters and digits that look alike. */
const PLAIN = 'abcdefghjkmnpqrstuvwxyz23456789';

/** Normalises Unicode, so the input method does not matter (RFC 8265). */
const typed = (password: string): string => password.normalize('NFC');

/** Why the password is unacceptable, or null. */
export function whyNoPassword(password: string, name: string): string | null {
  const characters = typed(password).length;
  if (characters < PASSWORD_CHARACTERS_MIN)
    return `a password has at least ${PASSWORD_CHARACTERS_MIN} characters, and this one has ${characters}`;
  if (characters > PASSWORD_CHARACTERS_MAX) return `a password has at most ${PASSWORD_CHARACTERS_MAX} characters`;
  if (new Set(typed(password)).size < 4) return 'that password is one or a few characters over and over';
  return password.toLowerCase().includes(name) && characters < name.length + PASSWORD_CHARACTERS_MIN
    ? 'that password is little more than the name of the user'
    : null;
}

/** Loaded when the first password comes: most processes never see one. */
const argon2 = (): Promise<typeof import('@node-rs/argon2')> => import('@node-rs/argon2');

export const hashPassword = async (password: string): Promise<string> => (await argon2()).hash(typed(password), COST);

export async function isPassword(proof: string, password: string): Promise<boolean> {
  if (password.length > PASSWORD_CHARACTERS_MAX * 2) return false;
  // A damaged hash matches no password.
  return (await argon2()).verify(proof, typed(password)).catch(() => false);
}

/** 99 bits in groups that can be read out. */
export const drawPassword = (): string =>
  Array.from({ length: 4 }, () => Array.from({ length: 5 }, () => PLAIN[randomInt(PLAIN.length)]).join('')).join('-');

export const drawApiKey = (): string => `muster_${randomBytes(32).toString('base64url')}`;
export const digestOfKey = (key: string): string => `sha256:${createHash('sha256').update(key).digest('hex')}`;

/** The owner of an API key. Always compares all keys, so timing reveals nothing. */
export function ownerOfKey(users: readonly User[], key: string): User | undefined {
  const given = Buffer.from(digestOfKey(key));
  let owner: User | undefined;
  for (const user of users) if (isApiKeyUser(user) && timingSafeEqual(Buffer.from(user.proof), given)) owner = user;
  return owner;
}
