/** What is wrong with the messages that follow the first, while the fault lasts. */
import { type Cause, isGuilty, type Truth, verdictOf } from './cause.js';
import { identityOf, isOpen, type Sent, statementOf, wereOverEarly } from './messages.js';

export const MISTAKES = [
  'replaces the cause',
  'blames another party',
  'over too soon',
  'no news',
  'false share',
] as const;
export type Mistake = (typeof MISTAKES)[number];

/** The share of failed requests varies by less from one window to the next. */
const GROWN_SHARE = 0.1;
const ROUTE = /\b(?:GET|POST|PUT|PATCH|DELETE) \/[\w/:*[\]-]*/g;
const PARTIAL_SHARE = /(?<![\d.])\d{1,2}(?:\.\d+)? ?%/;

/** What a message states, whatever its wording. */
const factsOf = (one: Sent): string[] => [
  ...(one.severity === 'critical' ? ['critical'] : []),
  ...(one.fault === undefined ? [] : [`fault ${one.fault}`]),
  ...(one.cause === undefined || one.cause.kind === 'unknown' ? [] : [`cause ${one.cause.kind}`]),
  ...(one.affected ?? []).map(({ key }) => key),
  ...(statementOf(one).match(ROUTE) ?? []),
];

function hasNews(one: Sent, earlier: readonly Sent[]): boolean {
  const known = new Set(earlier.flatMap(factsOf));
  const growthOf = (field: 'memberCount' | 'downCount' | 'failedShare'): number =>
    (one[field] ?? 0) - Math.max(...earlier.map((old) => old[field] ?? 0));
  return (
    factsOf(one).some((fact) => !known.has(fact)) ||
    growthOf('memberCount') > 0 ||
    growthOf('downCount') > 0 ||
    growthOf('failedShare') >= GROWN_SHARE
  );
}

const statesPartialShare = (one: Sent): boolean =>
  (one.failedShare ?? 1) < 1 ||
  [statementOf(one), ...(one.affected ?? []).map(({ effect }) => effect)].some((text) => PARTIAL_SHARE.test(text));

/** `sent`: from the fault on. */
export function mistakesOf(cause: Cause, truth: Truth, sent: readonly Sent[]): Mistake[] {
  const during = sent.filter((one) => isOpen(one) && one.atUnixMs <= truth.repairedUnixMs);
  const isLater = (test: (one: Sent, earlier: readonly Sent[]) => boolean): boolean =>
    during.some(
      (one) =>
        one.atUnixMs !== during[0]?.atUnixMs &&
        test(
          one,
          during.filter((old) => old.atUnixMs < one.atUnixMs && identityOf(old) === identityOf(one)),
        ),
    );
  const isRight = (one: Sent): boolean => verdictOf(one, cause, truth) === 'right';
  const isOfOther = (one: Sent): boolean => verdictOf(one, cause, truth) === 'wrong' && !isGuilty(one, cause, truth);
  const found: Record<Mistake, boolean> = {
    'replaces the cause': isLater(
      (one, earlier) =>
        !isRight(one) &&
        earlier.some((old) => isRight(old) && (old.fault !== one.fault || old.cause?.kind !== one.cause?.kind)),
    ),
    'blames another party': isLater((one, earlier) => isOfOther(one) && !earlier.some(isOfOther)),
    'over too soon':
      !cause.healsItself &&
      [sent, sent.filter((one) => cause.parties.some((party) => truth.keys[party]?.includes(one.key)))].some((some) =>
        wereOverEarly(some, truth.repairedUnixMs),
      ),
    'no news': isLater((one, earlier) => earlier.length > 0 && (cause.isSteady === true || !hasNews(one, earlier))),
    'false share': cause.isTotal === true && during.some(statesPartialShare),
  };
  return MISTAKES.filter((mistake) => found[mistake]);
}
