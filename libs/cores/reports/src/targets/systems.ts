/**
 * This file lists the kinds of server that members call. To support a new driver, add a row here; no
 * rule has to change.
 */

export interface System {
  readonly product: string;
  /**
   * Agents report calls to this kind of server under these URL schemes. Without a scheme, agents see only connections.
   */
  readonly schemes?: readonly string[];
  readonly port?: number;
  /** Messages use these words, in the singular and the plural, for a call to this kind of server. */
  readonly nouns?: readonly [string, string];
  /** True for a message broker. While a broker is down, messages can be neither sent nor consumed. */
  readonly isBroker?: true;
  /**
   * The usual connection pooler of this server, such as PgBouncer, uses this code for all errors that it raises itself.
   */
  readonly poolerCode?: string;
  /** True for a database. Agents report the operations of calls to a database, and all callers share its capacity. */
  readonly isDatabase?: true;
}

const QUERIES = ['query', 'queries'] as const;

const SYSTEMS: readonly System[] = [
  {
    product: 'PostgreSQL',
    schemes: ['postgres'],
    port: 5432,
    poolerCode: '08P01',
    nouns: QUERIES,
    isDatabase: true,
  },
  { product: 'MySQL', schemes: ['mysql'], port: 3306, nouns: QUERIES, isDatabase: true },
  { product: 'MongoDB', schemes: ['mongodb'], port: 27_017, nouns: QUERIES, isDatabase: true },
  { product: 'Redis', schemes: ['redis'], port: 6379, nouns: ['command', 'commands'], isDatabase: true },
  { product: 'Kafka', schemes: ['kafka'], port: 9092, nouns: ['send', 'sends'], isBroker: true },
  { product: 'RabbitMQ', schemes: ['amqp'], port: 5672, isBroker: true },
  { product: 'Mail server', schemes: ['smtp'], nouns: ['mail', 'mails'] },
  { product: 'HTTP server', schemes: ['http', 'https'] },
  { product: 'gRPC server', schemes: ['grpc'] },
  { product: 'SQL Server', port: 1433 },
  { product: 'NATS', port: 4222, isBroker: true },
  { product: 'Memcached', port: 11_211 },
];

export const findSystemByScheme = (scheme: string): System | undefined =>
  SYSTEMS.find(({ schemes }) => schemes?.includes(scheme));

export const findSystemByPort = (port: number): System | undefined => SYSTEMS.find((system) => system.port === port);

export const isBroker = (product: string): boolean =>
  SYSTEMS.some((system) => system.product === product && system.isBroker);
