/** Finds the limits of the leading coordinator that keep whole members or services unwatched. */
import { convertToUnixMs } from '../input/facts.js';
import type { Context } from '../topology/topology.js';
import type { OwnSymptom } from './symptom.js';

/** The key of such a problem is this prefix and the name of the limit. */
export const LIMIT_KEY_PREFIX = 'cluster/limit-';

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
