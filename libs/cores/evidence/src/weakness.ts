/** Finds what lowers the score of a member most, for the reason why it is DEGRADED. */
import { type Weakness, worstWeakness } from '@muster/explain';
import type { NodeFacts } from './node-facts.js';
import type { ObservedPulse } from './node-table.js';

export function weaknessOf({ fault }: NodeFacts, reading: ObservedPulse | null): Weakness {
  if (fault?.cause === 'errors' || fault?.cause === 'slow') return { fault: fault.detailFacts };
  return reading === null ? {} : worstWeakness(reading);
}
