/** Makes a failing sequence as short and plain as it can be while it breaks the same property. */
import { playSequence } from './play.js';
import { findViolations, type Property } from './properties.js';
import type { Sequence } from './sequence.js';

const SHORTER_GAPS_SECONDS = [10, 30, 60, 125];

export function shrinkSequence(sequence: Sequence, property: Property): Sequence {
  const stillFails = (candidate: Sequence): boolean =>
    findViolations(playSequence(candidate)).some((violation) => violation.property === property);
  let smallest = sequence;
  for (;;) {
    const smaller = listSimpler(smallest).find(stillFails);
    if (smaller === undefined) return smallest;
    smallest = smaller;
  }
}

/** The largest simplifications come first. */
function listSimpler(sequence: Sequence): Sequence[] {
  const { steps, usualShare } = sequence;
  const withoutStep = steps.map((_, at) => steps.toSpliced(at, 1));
  const withoutAction = steps.slice(1).map(({ thenSeconds }, at) => {
    const before = steps[at]!;
    return steps.toSpliced(at, 2, { ...before, thenSeconds: before.thenSeconds + thenSeconds });
  });
  const withShorterGap = steps.flatMap((step, at) =>
    SHORTER_GAPS_SECONDS.filter((seconds) => seconds < step.thenSeconds).map((thenSeconds) =>
      steps.with(at, { ...step, thenSeconds }),
    ),
  );
  return [
    ...[...withoutStep, ...withoutAction, ...withShorterGap].map((fewer) => ({ ...sequence, steps: fewer })),
    ...(usualShare > 0 ? [{ ...sequence, usualShare: 0 }] : []),
  ];
}
