/**
 * Connections that fail or break, for drivers that the agent does not know. The channel `net.client.socket` names no
 * address, and misses TLS in older versions of Node.
 */
import { errorMonitor, type EventEmitter } from 'node:events';
import { Socket } from 'node:net';
import { isOwn } from '@muster/net';
import { after, allowOneMoreListener, fieldsOf, safely, type Undo } from '../hooks/guards.js';
import { addressOf, type CallTable } from '../observe/call-table.js';
import { classOf, type Failure, failureOf } from '../observe/failure.js';
import { noteOrigin } from '../observe/origins.js';
import type { Counted } from '../observe/silence.js';
import type { Target } from '../observe/target.js';

/** A driver that closes a socket after connecting for this long has run into its own time limit. */
const GIVEN_UP_MS = 900;
const KAFKA_CLIENT = /(?:kafkajs.src|@platformatic.kafka.dist).network.(?:socketFactory|connection)\.js/;

export const observeSockets = (table: CallTable): Undo =>
  after(Socket.prototype, 'connect', (_, socket: Socket, args) => {
    // `net.connect` passes its arguments on as one array.
    const [first, second] = args.flat();
    const { host, port, path } = typeof first === 'object' ? fieldsOf(first) : fieldsOf({ port: first, host: second });
    if (path || !(Number(port) > 0)) return;
    const address = addressOf(host, port);
    // Kafka clients keep their list of brokers private, so only the stack shows that an address is one of them.
    if (!table.has('tcp', address) && KAFKA_CLIENT.test(new Error('stack').stack ?? '')) table.addBroker(address);
    followSocket(socket, address, table);
  });

function followSocket(socket: EventEmitter & Counted, address: string, table: CallTable): void {
  const startedMs = performance.now();
  let connected: Target | undefined;
  let hasFailed = false;
  const add = (failure?: Failure): Target | undefined => {
    if (isOwn(socket)) return undefined;
    const target = table.target('tcp', address);
    if (connected === undefined) target.isUnreachable = failure !== undefined;
    target.add(performance.now(), connected === undefined ? performance.now() - startedMs : 0, failure);
    if (failure !== undefined) noteOrigin(failure.error, { target, failure }, performance.now());
    return target;
  };
  const onConnect = (): void => {
    connected = safely(add);
    connected?.silence.opened(socket);
  };
  const onError = (error: unknown): void => {
    hasFailed = true;
    safely(() => add(failureOf(error, classOf(error) ?? 'connect')));
  };
  allowOneMoreListener(socket);
  socket.once('connect', onConnect).once(errorMonitor, onError);
  socket.once('close', () => {
    // A socket may connect again.
    socket.off('connect', onConnect).off(errorMonitor, onError);
    connected?.silence.closed(socket);
    if (connected === undefined && !hasFailed && performance.now() - startedMs >= GIVEN_UP_MS)
      safely(() => add({ class: 'timeout', code: 'ETIMEDOUT' }));
  });
}
