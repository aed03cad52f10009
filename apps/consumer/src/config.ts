/** Every setting of the consumer: what is accepted, what is the default, what it does. */
import { httpSection, sections, urlText } from '@muster/config';
import { z } from 'zod';
import { problemOf } from './database/server/server-url.js';

export const CONSUMER_PORT_DEFAULT = 8083;

const DATABASE_URL = /^(postgres(ql)?:\/\/\S+|pglite:\/\/\S.*)$/;

const databaseName = z
  .string()
  .regex(/^[a-z][a-z0-9_-]{0,31}$/, 'must be 1 to 32 lower-case letters, digits, - or _, beginning with a letter');

const database = z.strictObject({
  url: urlText()
    .regex(DATABASE_URL, {
      error: 'must be "postgres://user:password@host:port/name" or "pglite://<folder>"',
      abort: true,
    })
    .superRefine((url, context) => {
      const problem = problemOf(url);
      if (problem !== null) context.addIssue({ code: 'custom', message: problem });
    })
    .optional()
    .meta({
      doc: 'Where records are stored: a PostgreSQL server (`postgres://host1,host2/name` tries several), or `pglite://<folder>` for a database inside this process (one machine, one consumer).',
      env: 'DATABASE_URL',
      defaultDoc: '`pglite://<node.dataDir>/pglite`',
    }),
  schema: z
    .string()
    .regex(/^[A-Za-z_][A-Za-z0-9_]{0,62}$/, 'must be a name of letters, digits and _')
    .optional()
    .meta({
      doc: 'Schema of the tables. It is created if it is missing and the user has the privilege. Can also be set as `?schema=NAME` in the URL.',
      defaultDoc: 'what `search_path` of the server says, usually `public`',
    }),
  name: databaseName.optional().meta({
    doc: 'Name of the database at `database.url`, if it is one of [several](../operating/log-storage.md#several-databases). All its consumers use the same name.',
    defaultDoc: 'there is only one database',
  }),
  names: z.array(databaseName).min(1).max(16).optional().meta({
    doc: 'Names of all databases, the same at every consumer. Each log record is stored in three of them.',
    range: '1 to 16 names',
  }),
  poolMax: z.int().min(2).max(100).default(8).meta({
    doc: 'Maximum number of connections to the server. The embedded database has one.',
    unit: 'count',
    range: '2 to 100',
    raising: 'More queries at once; more load on the server.',
  }),
  statementTimeoutMs: z.int().min(100).max(3_600_000).default(30_000).meta({
    doc: 'How long one statement may take.',
    unit: 'ms',
    range: '100 to 3600000',
    raising: 'Wider queries succeed; a stuck one is noticed later.',
  }),
});

function checkNames({ name, names }: z.output<typeof database>, context: z.RefinementCtx): void {
  const refuse = (key: string, message: string): void => context.addIssue({ code: 'custom', path: [key], message });
  if (names === undefined) {
    if (name !== undefined) refuse('names', 'must list all databases when database.name is set');
  } else if (new Set(names).size < names.length) refuse('names', 'must name each database once');
  else if (name === undefined || !names.includes(name))
    refuse('name', `must be one of database.names: ${names.join(', ')}`);
}

/** A hundred years. */
const HOURS_MAX = 876_000;

const consumer = z.strictObject({
  group: z.string().min(1).max(128).default('muster-consumer').meta({
    doc: 'Group of consumers that share the partitions. Positions in the database belong to it.',
    range: '1 to 128 characters',
  }),
  partitionsConcurrent: z.int().min(1).max(64).default(3).meta({
    doc: 'Partitions written at once. The embedded database takes one after the other.',
    unit: 'count',
    range: '1 to 64',
    raising: 'More throughput where the database is far away; more connections.',
  }),
  historyKeepDays: z.int().min(0).max(36_500).optional().meta({
    doc: 'Retention of events and of the [history](../guides/history.md). The last change of each member is kept beyond it. 0 keeps all.',
    unit: 'days',
    range: '0 to 36500',
    raising: 'Availability over longer periods; a larger database.',
    defaultDoc: '90; unlimited in a database from release 0.1',
  }),
  tailsMax: z.int().min(0).max(1000).default(16).meta({
    doc: 'Live tails (`GET /logs/tail`) that this consumer serves at once.',
    unit: 'count',
    range: '0 to 1000',
    raising: 'More readers; each of them reads the whole topic from the bus.',
  }),
  lagRecordsMax: z.int().min(1).default(100_000).meta({
    doc: 'Unread records above which this member reports itself as lagging.',
    unit: 'count',
    range: 'from 1',
    raising: 'Longer backlogs count as normal.',
  }),
  logsKeepHours: z.int().min(0).max(HOURS_MAX).optional().meta({
    doc: 'How long a log record is kept after it was stored. 0 keeps all.',
    unit: 'h',
    range: '0 to 876000',
    raising: 'More history; a larger database.',
    defaultDoc: 'the retention that the database was created with, else unlimited',
  }),
  logsKeepMegabytes: z
    .int()
    .max(1e9)
    .refine((size) => size === 0 || size >= 100, 'must be 0 (no limit) or at least 100: the unit is MB')
    .default(0)
    .meta({
      doc: 'Size limit of the log records with their indexes. Above it, those that were stored first are deleted. 0 means unlimited.',
      unit: 'MB',
      range: '0, or 100 to 1000000000',
      raising: 'More history; a larger database.',
    }),
  newLogsKeepHours: z.int().min(0).max(HOURS_MAX).default(0).meta({
    doc: 'Retention to store in a database that this consumer creates. An existing database is not affected. 0 means unlimited.',
    unit: 'h',
    range: '0 to 876000',
  }),
});

export const consumerSchema = z.strictObject({
  access: sections.access,
  cluster: sections.cluster,
  node: sections.node,
  bus: sections.bus,
  kafka: sections.kafka,
  http: httpSection(CONSUMER_PORT_DEFAULT),
  heartbeat: sections.heartbeat,
  gossip: sections.gossip,
  tls: sections.tls,
  log: sections.log,
  database: database.superRefine(checkNames),
  consumer,
});
export type ConsumerConfig = z.output<typeof consumerSchema>;

export const databaseUrlOf = (config: ConsumerConfig): string =>
  config.database.url ?? `pglite://${config.node.dataDir}/pglite`;

/** Each of several databases reads the whole topic, so it needs a group of its own on the bus. */
export const busGroupOf = ({ consumer, database }: ConsumerConfig): string =>
  database.name === undefined ? consumer.group : `${consumer.group}.${database.name}`;
