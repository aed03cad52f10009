/** Defines the invented application's calls. Each call is a generator that returns the error which its caller gets. */
import { channel } from 'node:diagnostics_channel';
import { errorMonitor } from 'node:events';
import { Socket } from 'node:net';
import { agent, below, between, chance, clock, faultOf, floodName, makeError, phase, pick } from './world.mjs';

const NETWORK = ['slow', 'hang', 'timeout', 'refused', 'reset', 'lookup', 'dialling', 'descriptors', 'abort'];
const HTTP = [...NETWORK, 'cut', 'queued', 400, 401, 403, 404, 407, 429, 500, 502, 503, 504];
const SQL = [...NETWORK, 'pool', 'pool', 'leak', '42703', '23505', '28P01', '53300', '57014', '40P01'];
export const CALL_FAULTS = {
  db: SQL,
  cache: [...NETWORK, 'failover'],
  payments: HTTP,
  partner: HTTP,
  kafka: [...NETWORK, 'silent', 'lost', 3, 6, 7, 10, 19, 29, 300],
  queue: NETWORK,
  ldap: ['silent', 'refused'],
};
const CODES = { refused: 'ECONNREFUSED', reset: 'ECONNRESET', lookup: 'ENOTFOUND', descriptors: 'EMFILE' };
const table = () => agent.CallTable.current;
const sockets = new Map();

/** Keeps a socket open to that host, or breaks it as the fault demands. */
function* connect(host, port, fault) {
  const code = CODES[fault];
  const error = code && makeError(`connect ${code} ${host}:${port}`, { code });
  const open = sockets.get(host);
  if (open !== undefined && error === undefined && fault !== 'dialling') return undefined;
  sockets.delete(host);
  if (open !== undefined) close(open, error);
  if (open !== undefined && fault === 'reset') return error;
  const socket = new Socket().connect({ host, port });
  for (const name of ['bytesRead', 'bytesWritten', 'destroyed'])
    Object.defineProperty(socket, name, { value: 0, writable: true });
  if (fault !== 'lookup') socket.emit('lookup', null, `10.0.0.${host.length}`);
  yield fault === 'dialling' ? between(600, 6000) : 1;
  if (error !== undefined) return close(socket, error);
  socket.emit('connect');
  if (sockets.has(host)) close(socket);
  else sockets.set(host, socket);
  return undefined;
}

function close(socket, error) {
  if (error !== undefined) socket.emit(errorMonitor, error);
  socket.destroyed = true;
  socket.emit('close');
  return error;
}

function* awaitAnswer(fault) {
  if (fault === 'hang') yield between(20_000, 90_000);
  else if (fault === 'slow') yield between(400, 4000);
  else if (fault === 'timeout' || fault === 'abort') yield pick([30, 1500, 5000]);
  else yield between(1, 12);
  if (fault === 'abort') return makeError('aborted', { name: 'AbortError' });
  if (fault !== 'timeout') return undefined;
  return makeError('timed out', pick([{ code: 'ETIMEDOUT' }, { name: 'TimeoutError' }]));
}

function* finish(call, host, port, fault, refusal) {
  const error = (yield* connect(host, port, fault)) ?? (yield* awaitAnswer(fault)) ?? refusal;
  if (error === undefined) call.succeeded();
  else call.failed(error);
  return error;
}

const pool = { held: [] };
const withStatement = agent.statementsIn('postgres', (connection) => pool.held.includes(connection));
agent.drivers.push(() => ({ scheme: 'postgres', address: 'db:5432' }));
const STATEMENTS = ['SELECT * FROM orders', 'SELECT * FROM stock FOR UPDATE', 'INSERT INTO orders VALUES ($1)'];

function failureOfPg(error) {
  const known = agent.classOfPg(error);
  return known && agent.failureOf(error, known);
}

function* query(connection, sql, fault) {
  const call = withStatement(table().begin('postgres', 'db:5432', { failureOf: failureOfPg }), connection, sql);
  const isRefused = /^\d/.test(fault ?? '');
  const refusal = isRefused ? makeError('column "total" is wrong', { severity: 'ERROR', code: fault }) : undefined;
  return yield* finish(call, 'db', 5432, fault, refusal);
}

function* useDatabase() {
  const [fault, connection] = [faultOf('db'), {}];
  const isExhausted = fault === 'pool' || pool.held.length >= 10;
  // An earlier agent has no handover, and takes the missing second argument to mean that the pool is not exhausted.
  const checkout =
    !isExhausted && chance(0.8)
      ? agent.beginHandover(pool)
      : agent.beginCheckout(pool, isExhausted, failureOfPg, ({ held }) => held);
  if (isExhausted) yield between(200, 7000);
  if (isExhausted && chance(0.5)) {
    const error = makeError('timeout exceeded when trying to connect');
    checkout.failed(error);
    return error;
  }
  checkout.succeeded(connection);
  pool.held.push(connection);
  const isTransaction = fault === 'leak' || chance(0.3);
  if (isTransaction) yield* query(connection, 'BEGIN');
  const sql = phase.isFlood ? `UPDATE ${floodName()} SET a = 1` : pick(STATEMENTS);
  const error = yield* query(connection, sql, fault);
  if (fault === 'leak') yield between(4000, 30_000);
  if (isTransaction) yield* query(connection, error ? 'ROLLBACK' : 'COMMIT');
  pool.held.splice(pool.held.indexOf(connection), 1);
  return error;
}

let primary = 'cache-a';
/** This is exported so that it stays alive, because the agent holds it weakly. */
export const cacheClient = {
  view: () => ({ id: 'cache', nodes: ['cache-a:6379', 'cache-b:6379'], serving: [`${primary}:6379`] }),
};
agent.clusters.follow(cacheClient);

function* useCache() {
  const fault = faultOf('cache');
  const kind = chance(0.2) ? pick(['connect', 'open-ended', 'long-poll']) : undefined;
  const rule = { kind, hasShortLimits: true, isAwaited: kind === 'open-ended' && chance(0.5) };
  let call = table()
    .begin('redis', `${primary}:6379`, rule)
    .named(pick(['GET', 'SET', 'HGETALL']));
  if (fault === 'failover' && chance(0.1)) {
    primary = pick(['cache-a', 'cache-b']);
    call = call.moveTo(table().target('redis', `${primary}:6379`));
  }
  return yield* finish(call, primary, 6379, fault);
}

const HEADERS = [{}, {}, { 'retry-after': '3' }, ['X-Amzn-ErrorType', 'Throttling'], { 'x-amz-request-id': 'r1' }];

function* useHttp(part) {
  const fault = faultOf(part);
  const host = phase.isFlood ? `${floodName()}.example` : `${part}.example`;
  let call = table().begin('https', `${host}:443`, fault === 'queued' ? { kind: 'pool' } : {});
  if (part === 'partner') table().noteProxy(call.target, 'proxy:3128');
  if (fault === 'queued') {
    yield between(500, 6000);
    call = call.leavePool();
  }
  call.awaitConnection();
  let error = yield* part === 'partner' ? connect('proxy', 3128, fault) : connect(host, 443, fault);
  if (error === undefined) call.gotConnection();
  error ??= yield* awaitAnswer(fault === 'queued' && chance(0.5) ? 'timeout' : fault);
  if (error !== undefined) {
    call.failed(error);
    return error;
  }
  const [status, request] = [typeof fault === 'number' ? fault : 200, {}];
  call.answered(status, request, pick(HEADERS));
  yield 2;
  if (fault === 'cut') call.bodyCut((error = makeError('aborted', { code: 'ECONNRESET' })));
  else call.bodyEnded();
  if (status === 200) return error;
  return pick([
    makeError(`Request failed with status code ${status}`, { request, response: { status } }),
    makeError("Cannot read properties of undefined (reading 'id')", {}, TypeError),
    makeError('slow down', { name: 'SlowDown', $metadata: { requestId: 'r1', httpStatusCode: status } }),
  ]);
}

const BROKERS = ['kafka-1', 'kafka-2', 'kafka-3'];
agent.clusters.name('main', ['kafka-1:9092', 'kafka-2:9092', 'kafka-3:9092']);
agent.followPlatformaticAnswers();
const publishKafka = (step, event) => channel(`tracing:plt:kafka:connections:api:${step}`).publish(event);

function* sendToKafka() {
  const host = pick(BROKERS);
  const topic = phase.isFlood ? floodName() : pick(['paid', 'shipped', 'user-4915112345678']);
  let fault = faultOf('kafka');
  if (fault === 'silent' || fault === 'lost')
    fault = host === 'kafka-2' ? { silent: 'hang', lost: 'refused' }[fault] : undefined;
  if (typeof fault === 'number' && topic === 'shipped') fault = undefined;
  const send = agent.beginSend('kafka-1:9092', { topic, messages: [{}, {}].slice(below(2)) }, agent.failureOf);
  const event = { connection: { host, port: 9092 }, apiKey: 0 };
  publishKafka('start', event);
  let error = (yield* connect(host, 9092, fault)) ?? (yield* awaitAnswer(fault));
  if (typeof fault === 'number') {
    const response = { responses: [{ name: topic, partitionResponses: [{ errorCode: fault }] }] };
    error = makeError('Received response with error', { response, errors: [{ apiCode: fault }] });
  }
  publishKafka('asyncStart', { ...event, error });
  if (error === undefined) noteSignOfLife(`${host}:9092`);
  else if (chance(0.5)) yield between(1000, 12_000);
  if (error === undefined) send.succeeded();
  else send.failed(error);
  return error;
}

function* sendToQueue() {
  const destination = `bullmq ${phase.isFlood ? floodName() : pick(['mails', 'tenant-81723'])}`;
  const transport = destination.endsWith('mails') ? { brokers: ['queue:6379'] } : { peer: 'queue:6379' };
  return yield* finish(table().send(destination, transport), 'queue', 6379, faultOf('queue'));
}

/** The agent sees only the socket of this driver. */
function* useUnknownDriver() {
  const fault = faultOf('ldap');
  const error = yield* connect('ldap', 389, fault);
  const socket = sockets.get('ldap');
  if (socket === undefined) return error;
  socket.bytesWritten += 10;
  yield fault === 'silent' ? 6000 : 3;
  if (fault === 'silent') return makeError(`no answer at ${Math.round(clock.nowMs)}`, { name: 'TimeoutError' });
  socket.bytesRead += 10;
  return undefined;
}

export const CALLS = {
  db: useDatabase,
  cache: useCache,
  payments: () => useHttp('payments'),
  partner: () => useHttp('partner'),
  kafka: sendToKafka,
  queue: sendToQueue,
  ldap: useUnknownDriver,
};

/** Release 1.4 has this method on the table itself. */
function noteSignOfLife(broker) {
  if (table().kafka === undefined) table().brokerAnswered(broker);
  else table().kafka.noteSignOfLife(broker);
}
