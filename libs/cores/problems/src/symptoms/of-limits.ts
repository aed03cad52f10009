/** Finds the limits of the leading coordinator that keep whole members or services unwatched. */
import { LIMIT_KEY_PREFIX } from '@muster/explain';
import { convertToUnixMs } from '../input/facts.js';
import type { Context } from '../topology/topology.js';
import type { OwnSymptom } from './symptom.js';

export const findLimitSymptoms = ({ facts }: Context): OwnSymptom[] =>
  (facts.limits ?? [])
    .filter(({ isProblem }) => isProblem)
    .map((limit) => ({
      kind: 'full',
      key: LIMIT_KEY_PREFIX + limit.name,
      limit,
      isMaterial: true,
      sinceUnixMs: convertToUnixMs(limit.forMs, facts),
    }));
