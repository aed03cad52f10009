/** Maps errors of the Kafka client to bus errors. */
import { BusError } from '@muster/contracts';

interface ClientFault {
  readonly name?: string;
  readonly type?: string;
  readonly message?: string;
  readonly retriable?: boolean;
  readonly cause?: unknown;
}

const AWAY = new Set([
  'KafkaJSConnectionError',
  'KafkaJSConnectionClosedError',
  'KafkaJSBrokerNotFound',
  'KafkaJSNoBrokerAvailableError',
  'KafkaJSGroupCoordinatorNotFound',
]);
const TOO_LARGE = new Set(['MESSAGE_TOO_LARGE', 'RECORD_LIST_TOO_LARGE']);
const UNKNOWN_TOPIC = new Set(['UNKNOWN_TOPIC_OR_PARTITION', 'INVALID_TOPIC_EXCEPTION']);
const REFUSED = new Set([
  'INVALID_RECORD',
  'CORRUPT_MESSAGE',
  'INVALID_CONFIG',
  'POLICY_VIOLATION',
  'INVALID_REPLICATION_FACTOR',
  'INVALID_PARTITIONS',
]);

export const RIGHTS_HINT = 'The rights that each service needs: docs/operating/kafka.md';

/** Unwraps retry errors to their cause. */
export function rootFault(error: unknown): ClientFault {
  let fault = error as ClientFault;
  for (
    let depth = 0;
    depth < 8 && fault.type === undefined && typeof fault.cause === 'object' && fault.cause !== null;
    depth++
  )
    fault = fault.cause;
  return fault;
}

/** A `BusError` for whatever the client threw while it was `doing` something. */
export function busErrorOf(error: unknown, doing: string): BusError {
  if (error instanceof BusError) return error;
  const fault = rootFault(error);
  const { name = 'Error', type = '' } = fault;
  const why = `${doing}: ${fault.message ?? String(error)}`;
  if (TOO_LARGE.has(type))
    return new BusError(
      'BUS_RECORD_TOO_LARGE',
      false,
      `${why}. Split the record, or raise max.message.bytes of the topic`,
      { cause: error },
    );
  if (UNKNOWN_TOPIC.has(type))
    return new BusError('BUS_FAILED', false, `${why}. Create the topic with ensureTopics`, { cause: error });
  if (isForbidden(error))
    return new BusError('BUS_FAILED', false, `${why}. ${RIGHTS_HINT}`, {
      cause: error,
    });
  if (REFUSED.has(type)) return new BusError('BUS_FAILED', false, why, { cause: error });
  if (name === 'KafkaJSRequestTimeoutError' || type === 'REQUEST_TIMED_OUT')
    return new BusError('BUS_TIMEOUT', true, why, { cause: error });
  if (AWAY.has(name)) return new BusError('BUS_DOWN', true, why, { cause: error });
  return new BusError('BUS_FAILED', fault.retriable !== false, why, { cause: error });
}

/** True for an authorization failure. */
export const isForbidden = (error: unknown): boolean =>
  rootFault(error).type?.endsWith('_AUTHORIZATION_FAILED') === true;

/** Advice for connection failures, by error message. */
const REMEDIES: readonly (readonly [RegExp, string])[] = [
  [
    /before secure TLS connection|wrong version number|packet length too long/,
    'this port may not speak TLS: use one that does, or set kafka.tls to false',
  ],
  [/unable to (verify|get)|self-signed/, 'name the authority of the brokers in kafka.tlsCaFile'],
  [
    /alert (bad certificate|certificate required|unknown ca)/,
    'the broker wants a certificate that it knows: kafka.tlsCertFile and kafka.tlsKeyFile',
  ],
  [/Closed connection/, 'the broker may want TLS (kafka.tls) or a log-in (kafka.username)'],
  [/requested SASL mechanism/, 'choose another kafka.saslMechanism'],
];

/** The first line of an error message, with advice if there is any. */
export function withRemedy(message: string): string {
  const [line = ''] = message.replace(/^BUS_[A-Z_]+: /, '').split('\n');
  const remedy = REMEDIES.find(([pattern]) => pattern.test(line))?.[1];
  return remedy === undefined ? line : `${line}; ${remedy}`;
}

/** True if the group expelled this member; others may own its partitions. */
export const isExpelled = (error: unknown): boolean =>
  ['UNKNOWN_MEMBER_ID', 'ILLEGAL_GENERATION', 'FENCED_INSTANCE_ID'].includes(rootFault(error).type ?? '');
