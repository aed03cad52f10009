/**
 * Observes the commands and the pool of node-redis. The code is in `@redis/client`, whose version 1 belongs to `redis`
 * 4. Later versions of the two packages have the same number.
 */
import { errorClassOf } from '@muster/base';
import { type Failure } from '@muster/counting';
import { before, fieldsOf, follow, followedPromise, type Method, safely, wrap } from '../hooks/guards.js';
import { prototypeOf } from '../hooks/libraries.js';
import { addressOf, CallTable } from '../observe/call-table.js';
import type { Call, CallRule } from '../observe/call.js';
import { classIn, classOf, failureOf } from '../observe/failure.js';
import { beginCheckout, drivers } from '../observe/pools.js';
import { operationNames } from '../observe/work-names.js';
import { noteLoss } from './connections.js';
import type { Integration } from './integration.js';
import { patchCluster, patchSentinel } from './node-redis-nodes.js';
import { downBeside } from './redis-nodes.js';
import { BLOCKING, failureOfReply } from './redis-protocol.js';

interface Client {
  readonly options?: { readonly socket?: Readonly<{ host?: string; port?: number; path?: string }> };
  readonly isReady: boolean;
}

const TYPES = [
  [/Timeout/, 'timeout'],
  [/^(?:ClientClosed|DisconnectsClient)Error$/, 'local'],
  [/^(?:ClientOffline|SocketClosedUnexpectedly|ReconnectStrategy)Error$/, 'connect'],
] as const;
const BATCHES_AND_SCRIPTS = {
  _executeMulti: 'MULTI',
  _executePipeline: 'PIPELINE',
  multiExecutor: 'MULTI',
  executeScript: 'EVALSHA',
  executeFunction: 'FCALL',
};
/** Holds why each client has no connection. That explains why its commands time out, or why it has closed itself. */
const outages = new WeakMap<object, Failure>();

/** Returns the client or pool itself, because programs hold objects that are derived from it. */
const selfOf = (derived: unknown): object => (fieldsOf(derived)['_self'] ?? derived) as object;

function failureOfRedis(error: unknown): Failure | undefined {
  const known = classIn(TYPES, errorClassOf(error)) ?? classOf(error);
  return failureOfReply(error) ?? (known === undefined || known === 'bug' ? undefined : failureOf(error, known));
}

function addressOfClient({ options }: Client): string {
  const { host, port = 6379, path } = options?.socket ?? {};
  return path || addressOf(host, port);
}

const begin = (client: Client, kind?: CallRule['kind']): Call | undefined =>
  CallTable.current?.begin('redis', addressOfClient(client), {
    kind,
    culpritOf: downBeside,
    failureOf(error) {
      const outage = outages.get(selfOf(client));
      return outage === undefined ? failureOfRedis(error) : { ...outage, error };
    },
  });

const beginCommand = (client: Client, name: unknown): Call | undefined =>
  begin(client, BLOCKING.test(String(name)) ? 'open-ended' : undefined)?.named(operationNames.nameRedisCommand(name));

/** Follows the events of a client, because a client that keeps reconnecting tells only its listeners why it fails. */
function onEvent(client: Client, { 0: event, 1: error }: unknown[]): void {
  if (event === 'ready' && outages.delete(selfOf(client)))
    CallTable.current?.target('redis', addressOfClient(client)).addUntimed(performance.now());
  if (event !== 'error' || client.isReady) return;
  const failure = failureOfRedis(error) ?? failureOf(error, 'connect');
  if (failure.class === 'local') return;
  // The first error does not count as a failed call, because it may only be the end of an idle connection.
  if (outages.has(selfOf(client))) begin(client, 'connect')?.end(failure);
  else noteLoss('redis', addressOfClient(client), failure);
  outages.set(selfOf(client), failure);
}

function patchClient(exports: { readonly default: new () => Client }): void {
  const prototype = prototypeOf(exports, 'default') as object;
  // In version 1, each command is an enumerable method that bypasses `sendCommand`.
  for (const name of 'commandsExecutor' in prototype ? Object.keys(prototype) : [])
    if (name !== 'Multi')
      follow(prototype, name, (self: Client, args) =>
        // A command with a callback in the style of `redis` 3 is not followed, because the client never calls it.
        typeof args.at(-1) === 'function' ? undefined : beginCommand(self, name),
      );
  follow(prototype, 'sendCommand', (self: Client, { 0: words }) => beginCommand(self, fieldsOf(words)[0]));
  for (const [name, command] of Object.entries(BATCHES_AND_SCRIPTS))
    follow(prototype, name, (self: Client) => beginCommand(self, command));
  follow(prototype, 'connect', (self: Client) => begin(self, 'connect'));
  before(prototype, 'emit', onEvent);
  drivers.push((candidate) =>
    candidate instanceof exports.default ? { scheme: 'redis', address: addressOfClient(candidate) } : undefined,
  );
}

/** Wraps `execute` of a pool to time the wait for a client. The wait ends when the pool runs the task. */
const followedExecute = (original: Method): Method =>
  function (task, ...rest) {
    const wait = safely(() => beginCheckout(selfOf(this), fieldsOf(this).idleClients === 0, failureOfRedis));
    if (wait === undefined) return original.call(this, task, ...rest);
    let hasRun = false;
    const run = (client: unknown): unknown => {
      hasRun = true;
      safely(() => wait.succeeded(client));
      return wait.resume?.(task as Method, undefined, [client]);
    };
    const [drop, failed] = [() => wait.drop(), (error: unknown) => hasRun || wait.failed(error)];
    return followedPromise(original.call(this, run, ...rest), { succeeded: drop, failed, drop });
  };

export const nodeRedis: Integration = {
  module: '@redis/client',
  majors: [1, 6],
  patches: {
    'dist/lib/client/index.js': patchClient,
    'dist/lib/cluster/index.js': patchCluster,
    'dist/lib/sentinel/index.js': patchSentinel,
    'dist/lib/client/pool.js': (exports) => wrap(prototypeOf(exports, 'RedisClientPool'), 'execute', followedExecute),
  },
};
