/** The parameters of `GET /cluster/performance`. Pure. */
import { PARAMETER_SCHEMAS, problemKeySchema } from '@muster/contracts';
import { AppError } from '@muster/service-host';
import { wholeIn } from './whole.js';
import { optionalParameter, queryOf } from './cluster-request.js';

export interface PerformanceRequest {
  readonly key: string;
  readonly row?: string | undefined;
  readonly minutes?: number | undefined;
  readonly until?: number | undefined;
  readonly opened?: number | undefined;
}

const MINUTES_MAX = 1440;
const UNIX_MS = PARAMETER_SCHEMAS.whole(0, Number.MAX_SAFE_INTEGER);

export const PERFORMANCE_PARAMETERS = [
  {
    ...optionalParameter('key', '`service/NAME` or `dependency/HOST:PORT`; with `opened`, the key of a problem.', {
      type: 'string',
      pattern: '^[a-z]+/.',
    }),
    required: true,
    allowEmptyValue: false,
  },
  optionalParameter('row', 'Charts only this route, or this caller of a dependency.'),
  optionalParameter('minutes', 'How far back; 60 by default.', PARAMETER_SCHEMAS.whole(1, MINUTES_MAX)),
  optionalParameter('until', 'Milliseconds since 1970; by default, now.', UNIX_MS),
  optionalParameter('opened', 'The `openedAtUnixMs` of a problem, for the figures of its cause around it.', UNIX_MS),
];

export function performanceQuery(url: string): PerformanceRequest {
  const key = queryOf({ url }, 'key') ?? '';
  const [until, opened] = ['until', 'opened'].map((name) => wholeIn(url, name, { min: 0 }));
  if (!problemKeySchema.safeParse(key).success || (opened === undefined && !/^(?:service|dependency)\//.test(key)))
    throw new AppError('QUERY_INVALID', `key is '${key.slice(0, 40)}': give service/NAME or dependency/HOST:PORT`, {
      statusCode: 400,
    });
  return {
    key,
    row: queryOf({ url }, 'row') || undefined,
    minutes: wholeIn(url, 'minutes', { min: 1, max: MINUTES_MAX }),
    until,
    opened,
  };
}
