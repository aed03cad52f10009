/** The query of `GET /cluster/problems/record`. */
import { PARAMETER_SCHEMAS, problemKeySchema } from '@muster/contracts';
import { AppError } from '@muster/service-host';
import { optionalParameter, queryOf } from './cluster-request.js';
import { wholeIn } from './whole.js';

export interface ProblemQuery {
  readonly key: string;
  readonly openedAtUnixMs?: number | undefined;
}

export const PROBLEM_PARAMETERS = [
  {
    ...optionalParameter('key', 'The key of the problem.', { type: 'string', pattern: '^[a-z]+/.' }),
    required: true,
    allowEmptyValue: false,
  },
  optionalParameter(
    'opened',
    'Its `openedAtUnixMs`, to the second. By default, the latest problem of that key.',
    PARAMETER_SCHEMAS.whole(0, Number.MAX_SAFE_INTEGER),
  ),
];

/** Throws a 400 for a value that is not valid. */
export function problemQuery(url: string): ProblemQuery {
  const key = queryOf({ url }, 'key') ?? '';
  if (!problemKeySchema.safeParse(key).success)
    throw new AppError(
      'QUERY_INVALID',
      `key is '${key.slice(0, 40)}': give the key of a problem, such as service/billing`,
      {
        statusCode: 400,
      },
    );
  return { key, openedAtUnixMs: wholeIn(url, 'opened', { min: 0 }) };
}
