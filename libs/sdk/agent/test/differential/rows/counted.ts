/** Builds the steps that wait for heartbeats to show how work was counted. */
import type { Step } from './row.js';

export interface Counted {
  /** These are the exact totals of the process, so work that is counted twice or not at all fails the row. */
  readonly totals: { readonly count: number; readonly failed: number; readonly refused?: number };
  /** Maps each failing route, and no other, to the start of its error. */
  readonly failing: Readonly<Record<string, string>>;
  /** Each of these must get a histogram. */
  readonly named?: readonly string[];
}

export const counted = ({ totals, failing, named = [] }: Counted): Step[] => [
  {
    beat: ({ results }) =>
      results?.count === totals.count &&
      results.failed === totals.failed &&
      results.refused === totals.refused &&
      results.routes?.length === Object.keys(failing).length &&
      results.routes.every(
        ({ route, failures }) => route in failing && failures.error?.startsWith(failing[route] ?? ''),
      ),
  },
  ...named.map((name): Step => ({ beat: ({ results }) => results?.durations?.some(({ of }) => of === name) })),
];

/** Waits until a heartbeat declares that the work of exactly these packages is not counted. */
export const uncounted = (...packages: string[]): Step => ({
  beat: (beat) => beat.observes && String(beat.uncounted?.map(({ name }) => name) ?? []) === String(packages),
});
