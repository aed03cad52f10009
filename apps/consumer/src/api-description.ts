/** Parameters and responses for `/docs` that Nest cannot infer. Loaded on the first request for the document. */
import {
  answerOf,
  historyPaths,
  LOG_LEVELS,
  logCountSchema,
  PARAMETER_SCHEMAS,
  queryParameter,
  storedEventsSchema,
  storedLogsSchema,
} from '@muster/contracts';
import type { ApiDocument } from '@muster/service-host';
import { z } from 'zod';
import { describeBackup } from './backup/api-description.js';
import { EVENT_STATUSES, LIMIT_DEFAULT, LIMIT_MAX } from './query/filters.js';
import { overviewSchema } from './sharding/schemas.js';

const { whole, text, words, form } = PARAMETER_SCHEMAS;

const TIMES = [
  queryParameter(
    'from',
    'From this moment on: ISO 8601 with zone, a date, Unix time, `now`, or an age such as `1h`',
    form('moment'),
  ),
  queryParameter('to', 'Before this moment, in the same forms', form('moment')),
];
const LOG_FILTERS = [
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
const PAGE = [
  queryParameter('limit', `Items per page; default ${LIMIT_DEFAULT}`, whole(1, LIMIT_MAX)),
  queryParameter('cursor', '`nextCursor` of the page before', form('cursor')),
];
const CONSISTENCY = queryParameter(
  'consistency',
  'With several databases: `one` holder of each part answers (default), or a `quorum` of two',
  { type: 'string', enum: ['one', 'quorum'] },
);
const EVENT_FILTERS = [
  ...TIMES,
  queryParameter('nodeId', 'Member that the event is about, or several after commas', PARAMETER_SCHEMAS.nodeIds()),
  queryParameter('service', 'Service of the member, or several after commas', PARAMETER_SCHEMAS.services()),
  queryParameter('zone', 'Zone of the member or the brake, or several after commas', text(512)),
  queryParameter('source', '`source` of the events: one cluster, since it was founded', text(200)),
  queryParameter('before', 'Index of the log; only what was agreed before it', whole(0, 10 ** 15 - 1)),
  queryParameter('status', `One or several of ${EVENT_STATUSES.join(',')}`, words(EVENT_STATUSES)),
];

const get = (
  operationId: string,
  summary: string,
  parameters: readonly object[],
  answer: Parameters<typeof answerOf>[1],
): object => ({
  get: {
    operationId,
    summary,
    parameters,
    responses: {
      200: answerOf('found', answer),
      400: { description: 'A parameter is invalid; the message names it and its value.' },
      503: { description: 'The database is unavailable, or the query took too long.' },
    },
  },
});

const TAIL = {
  get: {
    operationId: 'tailLogs',
    summary: 'New log records as server-sent events, in order of arrival.',
    parameters: [
      ...LOG_FILTERS,
      { ...queryParameter('Last-Event-ID', 'Id of the event after which to resume'), in: 'header' },
    ],
    responses: {
      200: {
        description: 'An event `log` for each record, and `pulse` at the start and every five seconds.',
        content: { 'text/event-stream': { schema: { type: 'string' } } },
      },
      400: { description: 'A parameter is invalid; the message names it and its value.' },
      503: { description: 'The database is unavailable, or `consumer.tailsMax` tails are open.' },
    },
  },
};

/** See `ConsumerStats`. */
const statsSchema = z.object({
  stored: z.record(z.string(), z.int()),
  duplicates: z.int(),
  deadLettered: z.int(),
  batches: z.int(),
  lag: z.int().nullable(),
  partitions: z.array(z.string()),
  database: z.object({
    kind: z.string(),
    state: z.enum(['opening', 'up', 'down']),
    detail: z.string(),
    sinceUnixMs: z.int(),
  }),
});

export function describeConsumerApi({ paths }: ApiDocument): void {
  paths['/logs'] = get(
    'listLogs',
    'Stored log records, newest first, in pages.',
    [...LOG_FILTERS, ...PAGE, CONSISTENCY],
    storedLogsSchema,
  );
  paths['/logs/count'] = get(
    'countLogs',
    'How many stored log records match.',
    [...LOG_FILTERS, CONSISTENCY],
    logCountSchema,
  );
  paths['/logs/databases'] = get(
    'listDatabases',
    'The state of each database, if there are several.',
    [],
    overviewSchema,
  );
  paths['/logs/tail'] = TAIL;
  describeBackup(paths);
  paths['/events'] = get(
    'listEvents',
    'Stored events of members and brakes (CloudEvents), newest first, in pages.',
    [...EVENT_FILTERS, ...PAGE],
    storedEventsSchema,
  );
  Object.assign(paths, historyPaths('/history'));
  paths['/stats'] = get(
    'getStats',
    'Records stored since the start, lag, partitions and the state of the database.',
    [],
    statsSchema,
  );
}
