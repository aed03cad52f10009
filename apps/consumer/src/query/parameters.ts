/** The parameters of queries in OpenAPI. `filters.ts` parses them. */
import { LOG_LEVELS, PARAMETER_SCHEMAS, queryParameter } from '@muster/contracts';
import { EVENT_STATUSES, LIMIT_DEFAULT, LIMIT_MAX } from './filters.js';
import { STEPS_MAX } from './periods.js';

const { whole, text, words, form } = PARAMETER_SCHEMAS;

const TIMES = [
  queryParameter(
    'from',
    'From this moment on: ISO 8601 with zone, a date, Unix time, `now`, or an age such as `1h`',
    form('moment'),
  ),
  queryParameter('to', 'Before this moment, in the same forms', form('moment')),
];
export const LOG_FILTERS = [
  ...TIMES,
  queryParameter('level', `One or several of ${LOG_LEVELS.join(',')}`, words(LOG_LEVELS)),
  queryParameter('service', 'Service that wrote the record', PARAMETER_SCHEMAS.service()),
  queryParameter('q', 'Text that the message or an attribute contains', text(200)),
  queryParameter('source', 'Host, pod or file that the record came from', text(512)),
  queryParameter('traceId', 'Value of the attribute `trace_id`, `traceId` or `trace.id`', {
    type: 'string',
    pattern: String.raw`^[0-9A-Za-z][\w-]{0,127}$`,
  }),
  queryParameter('attribute', '`NAME=VALUE`: an attribute has exactly this value. May be given up to eight times', {
    ...text(512),
    pattern: '^[^=]+=',
  }),
];
export const PAGE = [
  queryParameter('limit', `Items per page; default ${LIMIT_DEFAULT}`, whole(1, LIMIT_MAX)),
  queryParameter('cursor', '`nextCursor` of the page before', form('cursor')),
];
export const STEPS = queryParameter(
  'steps',
  'Also counts so many equal parts of the period; needs `from` and `to`',
  whole(1, STEPS_MAX),
);
export const CONSISTENCY = queryParameter(
  'consistency',
  'With several databases: `one` holder of each part answers (default), or a `quorum` of two',
  { type: 'string', enum: ['one', 'quorum'] },
);
export const EVENT_FILTERS = [
  ...TIMES,
  queryParameter('nodeId', 'Member that the event is about, or several after commas', PARAMETER_SCHEMAS.nodeIds()),
  queryParameter('service', 'Service of the member, or several after commas', PARAMETER_SCHEMAS.services()),
  queryParameter('zone', 'Zone of the member or the brake, or several after commas', text(512)),
  queryParameter('source', '`source` of the events: one cluster, since it was founded', text(200)),
  queryParameter('before', 'Index of the log; only what was agreed before it', whole(0, 10 ** 15 - 1)),
  queryParameter('status', `One or several of ${EVENT_STATUSES.join(',')}`, words(EVENT_STATUSES)),
];

export const REFUSALS = {
  400: 'A parameter is invalid; the message names it and its value.',
  503: 'The database is unavailable, or the query took too long.',
};
