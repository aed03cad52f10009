/** What tells a customer from other clients, and the keys that an agent derives from that. */
import type { Beat } from '@muster/contracts';
import { deriveClientKey, identifyClient, readClientAddress } from '@muster/counting';
import { PLANTED_WORDS } from './customers.js';

/** A key with fewer digits may equal a count or a time by chance. */
const DIGITS_MIN = 6;

/** Gives each planted word its own public address. */
export const addressOf = (word: string): string => `203.0.113.${PLANTED_WORDS.indexOf(word.toLowerCase()) + 1}`;

export const ADDRESSES: readonly string[] = PLANTED_WORDS.map(addressOf);

/** Returns the keys of these credentials and of all addresses, alone and combined, that stand anywhere in the value. */
export function findKeys(credentials: readonly string[], value: unknown): string[] {
  const addresses = [undefined, ...ADDRESSES.map(readClientAddress)];
  const keys = [undefined, ...credentials].flatMap((text) =>
    addresses.flatMap((address) => [
      identifyClient({ user: text, address }) ?? [],
      identifyClient({ application: text, address }) ?? [],
    ]),
  );
  const hashes = [
    ...keys.flat(),
    ...credentials.map(deriveClientKey),
    ...addresses.flatMap((address) => address?.network ?? []),
  ];
  const spellings = hashes.flatMap((key) => [
    String(Math.abs(key)),
    ...[10, 16, 36].map((radix) => (key >>> 0).toString(radix)),
  ]);
  const words = new Set(JSON.stringify(value).match(/[\da-z]+(?:\.\d+)?/gi));
  return [...new Set(spellings)].filter((spelling) => spelling.length >= DIGITS_MIN && words.has(spelling));
}

/** Lists the routes and handlers whose hurt clients the heartbeats have sketched. */
export const listSketched = (beats: readonly Beat[]): string[] =>
  beats.flatMap(({ results }) => results?.hurt ?? []).map(({ of }) => of);
