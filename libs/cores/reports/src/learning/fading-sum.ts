/** This file holds the sum in which all detectors learn the usual. Old observations lose weight, so it follows change. */

/** Returns the share of its weight that an observation keeps after `ms`. */
export const computeKeptShare = (ms: number, halfLifeMs: number): number => 0.5 ** (ms / halfLifeMs);

/** Multiplies each field of `sum` by `keptShare`, and then adds the same field of `added`. */
export function addFading<Field extends string>(
  sum: Record<Field, number>,
  added: Readonly<Record<NoInfer<Field>, number>>,
  keptShare = 1,
): void {
  for (const field in sum) sum[field] = keptShare * sum[field] + added[field];
}
