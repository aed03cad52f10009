/** Reads a sentence by a table of patterns. */

/** The groups of a match. One that took no part is undefined. */
type Groups = readonly (string | undefined)[];
export type Pattern<Facts> = readonly [pattern: RegExp, read: (groups: Groups) => Facts | undefined];

/** The facts by the first pattern that can read the text. */
export function readBy<Facts>(patterns: readonly Pattern<Facts>[], text: string): Facts | undefined {
  for (const [pattern, read] of patterns) {
    const match = pattern.exec(text);
    const facts = match === null ? undefined : read(match.slice(1));
    if (facts !== undefined) return facts;
  }
  return undefined;
}

export const keyOf = <Key extends string>(
  phrases: Readonly<Record<Key, string>>,
  phrase: string | undefined,
): Key | undefined => (Object.keys(phrases) as Key[]).find((key) => phrases[key] === phrase);

/** Reads `2,400`, and `31%` as 31. */
export const readNumber = (text = '0'): number => Number.parseFloat(text.replaceAll(',', ''));

export const readShare = (text?: string): number => readNumber(text) / 100;

const UNITS_MS: Readonly<Record<string, number>> = { ms: 1, s: 1000, min: 60_000, h: 3_600_000, d: 86_400_000 };

/** Reads `400 ms` and `1.2 s`. */
export const readMs = (text = '0 s'): number =>
  Math.round(readNumber(text) * (UNITS_MS[text.split(' ')[1] ?? ''] ?? 0));
