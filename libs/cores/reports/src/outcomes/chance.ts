/** Whether a count differs from the usual by more than chance. Each ratio is a log-likelihood ratio. */
import { HANDFUL, ORDINARY_SHARE, RISE, UNLIKELY, VANISHED } from '../policy.js';
import type { Tally } from '../version-test.js';

const term = (count: number, expected: number): number => (count <= 0 ? 0 : count * Math.log(count / expected));
const shortfallOf = (count: number, expected: number): number => expected - count + term(count, expected);

/** The share of failures from which it has clearly grown. */
export const grownShareOf = (usual: number): number =>
  Math.min(
    Math.max(RISE.times * usual, usual + RISE.more, Math.min(RISE.harmlessTimes * usual, ORDINARY_SHARE)),
    (1 + usual) / 2,
  );

/** By the binomial distribution. */
export function exceedsShare({ count, failed }: Tally, usual: number): boolean {
  const ratio = term(failed, usual * count) + term(count - failed, (1 - usual) * count);
  return failed >= grownShareOf(usual) * count && ratio >= UNLIKELY;
}

export const isFarBelow = (count: number, expected: number): boolean => count < VANISHED.share * expected;

/** Both by the Poisson distribution. The first only confirms other evidence, and so needs less. */
export const fallsShort = (count: number, expected: number): boolean =>
  count < expected && shortfallOf(count, expected) >= HANDFUL;
export const hasVanished = (count: number, expected: number): boolean =>
  isFarBelow(count, expected) && shortfallOf(count, expected) >= UNLIKELY;
