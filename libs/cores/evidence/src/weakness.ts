/** Says what lowers the score of a member most, as the end of the reason why it is DEGRADED. */
import type { NodeFacts } from './node-facts.js';
import type { ObservedPulse } from './node-table.js';
import { WEAKNESS_LENGTH_MAX } from './policy.js';
import type { ObserverOptions } from './rules.js';

export function weaknessOf(
  { fault }: NodeFacts,
  reading: ObservedPulse | null,
  { describeSymptom }: Pick<ObserverOptions, 'describeSymptom'>,
): string {
  if (fault?.cause === 'errors' || fault?.cause === 'slow') return `: ${fault.detail}`;
  const weakness = reading === null ? '' : (describeSymptom?.(reading) ?? '');
  return weakness === '' ? '' : `: ${weakness}`.slice(0, WEAKNESS_LENGTH_MAX);
}
