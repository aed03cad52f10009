/**
 * Observes the queries and the pool of `mariadb`, which Prisma uses for MySQL. Its classes are found as they are
 * constructed, because from version 3.5 on it exports no class.
 */
import { type Failure } from '@muster/counting';
import { before, fieldsOf, follow, type Method, safely, wrap } from '../hooks/guards.js';
import { CallTable } from '../observe/call-table.js';
import type { Call, CallRule } from '../observe/call.js';
import { classIn, classOf, failureOf } from '../observe/failure.js';
import { keepForPrisma } from '../observe/prisma-errors.js';
import { AFTER_CLOSE, noteLoss } from './connections.js';
import type { Integration } from './integration.js';
import { addressOfPlace, classOfAnswer, type Place } from './mysql-protocol.js';
import { statementsIn } from './statements.js';

interface Connection {
  readonly opts: Place;
  isValid(): boolean;
}

interface Pool {
  readonly opts: { readonly connectionLimit: number; readonly connOptions: Place };
  activeConnections(): number;
}

/** Classifies the error codes that the driver raises itself, as opposed to the server's answers. */
const CODES = [
  [/^ER_(?:GET_CONNECTION|CONNECTION|SOCKET)_TIMEOUT$/, 'timeout'],
  [/^ER_(?:POOL_ALREADY_CLOSED|CLOSING_POOL|CMD_NOT_EXECUTED_DESTROYED)$/, 'local'],
  [/^ER_(?:CANNOT_RETRIEVE_RSA_KEY|AUTHENTICATION_PLUGIN_NOT_SUPPORTED)$/, 'auth'],
] as const;

function failureOfMariadb(error: unknown): Failure | undefined {
  const { code, fatal } = fieldsOf(error);
  const known =
    classOfAnswer(error) ?? classIn(CODES, String(code)) ?? (fatal ? (classOf(error) ?? 'connect') : undefined);
  if (known !== undefined) keepForPrisma(error);
  return known && failureOf(error, known);
}

const failureOfConnection = (error: unknown): Failure => failureOfMariadb(error) ?? failureOf(error);
const QUERY: CallRule = { failureOf: failureOfMariadb };
const CONNECT: CallRule = { kind: 'connect', failureOf: failureOfConnection };
/** Holds the connections that the program closed while they still worked. */
const closed = new WeakSet<Connection>();
const withStatement = statementsIn('mysql', (connection: Connection) => connection.isValid());

const begin = (place: Place, rule: CallRule): Call | undefined =>
  CallTable.current?.begin('mysql', addressOfPlace(place), rule);

const wrapSettler = (call: Call, outcome: 'succeeded' | 'failed', settle: unknown): Method =>
  function (...args) {
    safely(() => call[outcome](args[0]));
    return call.resume(settle as Method, this, args);
  };

/** Wraps a method whose arguments are a command, `resolve` and `reject`, and counts each use as a call. */
const followCommand = (original: Method, rule: CallRule): Method =>
  function (...args) {
    const [self, [command, resolve, reject]] = [this as Connection, args];
    const call = reject ? safely(() => begin(self.opts, closed.has(self) ? AFTER_CLOSE : rule)) : undefined;
    if (call === undefined) return original.apply(this, args);
    safely(() => withStatement(call, self, fieldsOf(command).sql));
    let hasReturned = false;
    try {
      const result = original.call(
        this,
        command,
        wrapSettler(call, 'succeeded', resolve),
        wrapSettler(call, 'failed', reject),
      );
      hasReturned = true;
      return result;
    } finally {
      if (!hasReturned) call.drop();
    }
  };

function patchConnection(prototype: object): void {
  follow(prototype, 'connect', (self: Connection) => begin(self.opts, CONNECT));
  for (const name of ['query', 'prepareExecute', 'batch'])
    wrap(prototype, name, (original) => followCommand(original, QUERY));
  // Only the failures of `changeTransaction` count, because outside a transaction it succeeds without the server.
  wrap(prototype, 'changeTransaction', (original) => followCommand(original, { ...QUERY, kind: 'connect' }));
  for (const name of ['end', 'destroy'])
    before(prototype, name, (self: Connection) => self.isValid() && closed.add(self));
  before(prototype, 'fatalError', (self: Connection, { 0: error }) =>
    noteLoss('mysql', addressOfPlace(self.opts), failureOfConnection(error)),
  );
}

function patchPool(prototype: object): void {
  follow(prototype, 'getConnection', (pool: Pool) => {
    const { connOptions, connectionLimit } = pool.opts;
    return begin(connOptions, { ...QUERY, kind: pool.activeConnections() >= connectionLimit ? 'pool' : 'checkout' });
  });
}

export const mariadb: Integration = {
  module: 'mariadb',
  majors: [3, 3],
  patches: {},
  emitters: { streamInitSocket: patchConnection, _endLeak: patchPool },
};
