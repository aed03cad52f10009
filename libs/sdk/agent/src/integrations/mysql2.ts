/**
 * Observes the commands and pools of mysql2. Callbacks, promises and clusters all pass `addCommand`. The diagnostics
 * channels are not used, because with a subscriber mysql2 listens for errors that would otherwise end the process.
 */
import type { EventEmitter } from 'node:events';
import { type Failure } from '@muster/counting';
import { before, fieldsOf, follow, followedCallback, type Method } from '../hooks/guards.js';
import { CallTable } from '../observe/call-table.js';
import type { Call, CallRule } from '../observe/call.js';
import { classIn, classOf, failureOf } from '../observe/failure.js';
import { beginHandover, drivers, noteServerOfPool, withHolders } from '../observe/pools.js';
import { AFTER_CLOSE, noteLoss } from './connections.js';
import type { Integration } from './integration.js';
import { addressOfPlace, classOfAnswer, type Place } from './mysql-protocol.js';
import { statementsIn } from './statements.js';

interface Connection {
  readonly config: Place;
  readonly stream?: { readonly destroyed: boolean };
  readonly _fatalError: unknown;
  readonly _protocolError: unknown;
}

interface Command extends EventEmitter {
  onResult?: Method;
  readonly sql?: unknown;
  readonly statement?: { readonly query?: unknown };
}

interface Pool extends Readonly<
  Record<'_allConnections' | '_freeConnections', { length: number; get(at: number): unknown }>
> {
  readonly config: { readonly connectionLimit: number; readonly connectionConfig: Place };
}

/**
 * The errors of a pool are classified by message, because they have no code in most versions. A full queue counts as a
 * timeout, because it ends the wait as a time limit does.
 */
const MESSAGES = [
  [/^Pool is closed\.$/, 'local'],
  [/^(?:No connections available|Queue limit reached)\.$/, 'timeout'],
] as const;

export function failureOfMysql2(error: unknown): Failure | undefined {
  const { code, fatal, message } = fieldsOf(error);
  if (code === 'PROTOCOL_SEQUENCE_TIMEOUT') return failureOf(error, 'timeout');
  const known = classOfAnswer(error) ?? (fatal ? (classOf(error) ?? 'connect') : classIn(MESSAGES, String(message)));
  return known && failureOf(error, known);
}

const failureOfConnection = (error: unknown): Failure => failureOfMysql2(error) ?? failureOf(error);
const QUERY: CallRule = { failureOf: failureOfMysql2 };
const CONNECT: CallRule = { kind: 'connect', failureOf: failureOfConnection };
/**
 * Gives the rule for each class of command. Only the failures of `Prepare` count, because a statement may be prepared
 * from the cache without asking the server.
 */
const RULES: Partial<Record<string, CallRule>> = {
  Query: QUERY,
  Execute: QUERY,
  Ping: QUERY,
  Prepare: { ...QUERY, kind: 'connect' },
};
const handshakes = new WeakMap<Connection, Call | undefined>();

const withStatement = statementsIn('mysql', ({ stream }: Connection) => stream?.destroyed === false);

function inUse(pool: Pool): unknown[] {
  const [all = [], free = []] = [pool['_allConnections'], pool['_freeConnections']].map((queue) =>
    Array.from({ length: queue.length }, (_, at) => queue.get(at)),
  );
  return all.filter((connection) => !free.includes(connection));
}

const begin = (place: Place, rule: CallRule): Call | undefined =>
  CallTable.current?.begin('mysql', addressOfPlace(place), rule);

function followCommand(connection: Connection, command: Command, isClosed: boolean): void {
  const { name } = command.constructor;
  if (name === 'ClientHandshake') handshakes.set(connection, begin(connection.config, CONNECT));
  const rule = RULES[name];
  // A query without a callback is not timed, because it is a stream that lasts as long as its reader likes.
  if (rule === undefined || typeof command.onResult !== 'function') return;
  const call = begin(connection.config, isClosed ? AFTER_CLOSE : rule);
  if (call === undefined) return;
  command.onResult = followedCallback(command.onResult, call);
  withStatement(call, connection, command.sql ?? command.statement?.query);
  // An `Execute` command gets no result if its statement cannot be prepared, so its call is dropped at its end.
  if (name === 'Execute' && !command.statement) command.once('end', () => command.statement ?? call.drop());
}

function onError(connection: Connection, error: unknown): void {
  handshakes.get(connection)?.failed(error);
  noteLoss('mysql', addressOfPlace(connection.config), failureOfConnection(error));
}

/** Finds the prototype that defines a method, because from version 3.11.5 on the methods belong to a base class. */
const ownerOf = (prototype: object, name: string): object =>
  Object.hasOwn(prototype, name) ? prototype : ownerOf(Object.getPrototypeOf(prototype) as object, name);

function patchConnection({ prototype }: { prototype: object }): void {
  const owner = ownerOf(prototype, 'addCommand');
  before(owner, 'addCommand', (self: Connection, { 0: command }) => followCommand(self, command as Command, false));
  before(owner, '_addCommandClosedState', (self: Connection, { 0: command }) =>
    followCommand(self, command as Command, !self['_fatalError'] && !self['_protocolError']),
  );
  before(owner, '_notifyError', (self: Connection, { 0: error }) => onError(self, error));
  before(owner, 'close', (self: Connection) => handshakes.get(self)?.drop());
  before(owner, 'emit', (self: Connection, { 0: event, 1: error }) => {
    if (event === 'connect') handshakes.get(self)?.succeeded();
    else if (event === 'error' && fieldsOf(error).code !== undefined) onError(self, error);
  });
  drivers.push((candidate) =>
    Object.prototype.isPrototypeOf.call(owner, candidate as object)
      ? { scheme: 'mysql', address: addressOfPlace((candidate as Connection).config) }
      : undefined,
  );
}

function patchPool({ prototype }: { prototype: object }): void {
  follow(ownerOf(prototype, 'getConnection'), 'getConnection', (pool: Pool) => {
    if (pool['_freeConnections'].length > 0) return beginHandover(pool, QUERY.failureOf);
    const { connectionLimit, connectionConfig } = pool.config;
    noteServerOfPool(pool, { scheme: 'mysql', address: addressOfPlace(connectionConfig) });
    const used = pool['_allConnections'].length - pool['_freeConnections'].length;
    const kind = used >= (connectionLimit || Infinity) ? 'pool' : 'checkout';
    return withHolders(begin(connectionConfig, { ...QUERY, kind }), pool, inUse);
  });
}

export const mysql2: Integration = {
  module: 'mysql2',
  majors: [2, 3],
  patches: { 'lib/connection.js': patchConnection, 'lib/pool.js': patchPool },
};
