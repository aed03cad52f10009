/** The kinds of server that members call. A new driver adds a row here, and no rule. */

export interface System {
  readonly product: string;
  /** Those under which agents report its calls. Without one, only its connections are seen. */
  readonly schemes?: readonly string[];
  readonly port?: number;
  readonly nouns?: readonly [string, string];
  /** Without it, messages are neither sent nor consumed. */
  readonly isBroker?: true;
  /** The code of all errors that its usual pooler gives in its own name. */
  readonly poolerCode?: string;
  /** Its calls have operations, and its callers share its capacity. */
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

export const systemOf = (scheme: string): System | undefined =>
  SYSTEMS.find(({ schemes }) => schemes?.includes(scheme));
export const systemAt = (port: number): System | undefined => SYSTEMS.find((one) => one.port === port);
export const isBroker = (product: string): boolean => SYSTEMS.some((one) => one.product === product && one.isBroker);
