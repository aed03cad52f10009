/** Whether a count differs from the usual by more than chance. Each ratio is a log-likelihood ratio. */
import { sumOf } from '../failing.js';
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

const binomialRatioOf = ({ count, failed }: Tally, share: number): number =>
  term(failed, share * count) + term(count - failed, (1 - share) * count);

/** How much better two shares explain the two tallies than one share does. */
export function compareShares(first: Tally, second: Tally): number {
  const share = (first.failed + second.failed) / (first.count + second.count);
  return share > 0 && share < 1 ? binomialRatioOf(first, share) + binomialRatioOf(second, share) : 0;
}

/** Returns the step from which on the share most likely differs, or 0 if no difference reaches that ratio. */
export function findChange(steps: readonly Tally[], ratioMin: number): number {
  const [count, failed] = [sumOf(steps, (step) => step.count), sumOf(steps, (step) => step.failed)];
  const before = { count: 0, failed: 0 };
  let best = { at: 0, ratio: ratioMin };
  for (const [at, step] of steps.entries()) {
    const ratio = at === 0 ? 0 : compareShares(before, { count: count - before.count, failed: failed - before.failed });
    if (ratio >= best.ratio) best = { at, ratio };
    before.count += step.count;
    before.failed += step.failed;
  }
  return best.at;
}

/** By the binomial distribution. */
export function exceedsShare({ count, failed }: Tally, usual: number): boolean {
  return failed >= grownShareOf(usual) * count && binomialRatioOf({ count, failed }, usual) >= UNLIKELY;
}

export const isFarBelow = (count: number, expected: number): boolean => count < VANISHED.share * expected;

/** All by the Poisson distribution. The first two only confirm other evidence, and so need less. */
export const fallsShort = (count: number, expected: number): boolean =>
  count < expected && shortfallOf(count, expected) >= HANDFUL;
export const exceedsCount = (count: number, expected: number): boolean =>
  count > expected && shortfallOf(count, expected) >= HANDFUL;
export const hasVanished = (count: number, expected: number): boolean =>
  isFarBelow(count, expected) && shortfallOf(count, expected) >= UNLIKELY;
