/** Reads the attributes of a span. OpenTelemetry has renamed most of them, and one span may mix old and new names. */
import type { SpanAttributes } from '@muster/contracts';
import { SPAN_LIMITS } from './limits.js';

/** The newest name comes first. */
const NAMES = {
  method: ['http.request.method', 'http.method'],
  status: ['http.response.status_code', 'http.status_code'],
  route: ['http.route'],
  url: ['url.full', 'http.url'],
  path: ['url.path', 'http.target'],
  scheme: ['url.scheme', 'http.scheme'],
  userAgent: ['user_agent.original', 'http.user_agent'],
  host: ['server.address', 'net.peer.name', 'network.peer.address', 'net.sock.peer.addr', 'net.peer.ip'],
  port: ['server.port', 'net.peer.port', 'network.peer.port', 'net.sock.peer.port'],
  peerPort: ['network.peer.port', 'net.sock.peer.port', 'net.peer.port', 'client.port'],
  user: ['user.id', 'enduser.id', 'enduser.pseudo.id', 'session.id'],
  // Python gives the proxy as the client's address, so the header comes first, if the program records it.
  clientAddress: [
    'http.request.header.x-forwarded-for',
    'http.request.header.x_forwarded_for',
    'client.address',
    'http.client_ip',
    'network.peer.address',
    'net.sock.peer.addr',
    'net.peer.ip',
  ],
  database: ['db.system.name', 'db.system'],
  statement: ['db.query.text', 'db.statement'],
  operation: ['db.operation.name', 'db.operation'],
  table: ['db.collection.name', 'db.sql.table', 'db.mongodb.collection'],
  databaseStatus: ['db.response.status_code'],
  rpc: ['rpc.system.name', 'rpc.system'],
  rpcService: ['rpc.service'],
  rpcMethod: ['rpc.method'],
  rpcStatus: ['rpc.status_code', 'rpc.response.status_code', 'rpc.grpc.status_code'],
  broker: ['messaging.system'],
  brokerUrl: ['messaging.url', 'messaging.kafka.bootstrap.servers'],
  destination: ['messaging.destination.template', 'messaging.destination.name', 'messaging.destination'],
  recordKey: ['messaging.kafka.message.key', 'messaging.kafka.message_key'],
  messageOperation: ['messaging.operation.type', 'messaging.operation'],
  messageStep: ['messaging.operation.name'],
  task: ['celery.task_name', 'rq.job.function'],
  celeryTask: ['celery.task_name'],
  taskState: ['celery.state'],
  retryReason: ['celery.retry.reason'],
  errorType: ['exception.type', 'error.type'],
  errorMessage: ['exception.message'],
  language: ['telemetry.sdk.language'],
  runtimeVersion: ['process.runtime.version'],
  release: ['service.version'],
} as const;

export type Attribute = keyof typeof NAMES;

/** Returns the value as a text, or undefined if the attribute is absent or empty. */
export function readText(attributes: SpanAttributes, attribute: Attribute): string | undefined {
  for (const name of NAMES[attribute]) {
    const value = attributes.get(name);
    if (value !== undefined && value !== '') return String(value).slice(0, SPAN_LIMITS.textLength);
  }
  return undefined;
}

/** Returns a positive whole number. Some instrumentations send numbers as texts, and 0 or -1 for none. */
export function readNumber(attributes: SpanAttributes, attribute: Attribute): number | undefined {
  const value = Number(readText(attributes, attribute));
  return Number.isSafeInteger(value) && value > 0 ? value : undefined;
}

export function readHttpStatus(attributes: SpanAttributes): number | undefined {
  const status = readNumber(attributes, 'status');
  return status !== undefined && status >= 100 && status < 600 ? status : undefined;
}
