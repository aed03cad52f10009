/** The query of `GET /cluster/problems/history`. */
import { PARAMETER_SCHEMAS } from '@muster/contracts';
import { optionalParameter, queryOf } from './cluster-request.js';
import { wholeIn } from './whole.js';

const DAYS_MAX = 30;
const LIMIT = { byDefault: 200, max: 2000 };

export const PROBLEM_HISTORY_PARAMETERS = [
  optionalParameter('days', `How far back; ${DAYS_MAX} by default.`, PARAMETER_SCHEMAS.whole(1, DAYS_MAX)),
  optionalParameter('key', 'Only the problems of this key.'),
  optionalParameter('limit', `At most so many; ${LIMIT.byDefault} by default.`, PARAMETER_SCHEMAS.whole(1, LIMIT.max)),
];

/** Throws a 400 for a value out of range. */
export const problemHistoryQuery = (url: string): { days: number; limit: number; key: string | undefined } => ({
  days: wholeIn(url, 'days', { min: 1, max: DAYS_MAX }) ?? DAYS_MAX,
  limit: wholeIn(url, 'limit', { min: 1, max: LIMIT.max }) ?? LIMIT.byDefault,
  key: queryOf({ url }, 'key') || undefined,
});
