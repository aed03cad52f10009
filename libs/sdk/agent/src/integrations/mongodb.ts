/** Operations of MongoDB's driver. Its command events are not used: they are silent while no server is reachable. */
import { errorClassOf } from '@muster/base';
import { after, fieldsOf, follow, type Outcome } from '../hooks/guards.js';
import { prototypeOf } from '../hooks/libraries.js';
import { memoized } from '../hooks/memoized.js';
import { addressOf, CallTable } from '../observe/call-table.js';
import type { Call, CallRule } from '../observe/call.js';
import { classIn, type Failure, failureOf } from '../observe/failure.js';
import { operationOn } from '../operations/names.js';
import type { Integration } from './integration.js';

export interface Client {
  readonly options: { readonly hosts: readonly unknown[]; readonly srvHost?: string; readonly maxPoolSize: number };
}

interface Topology {
  readonly client: Client;
  readonly description: { readonly type: string; readonly servers: ReadonlyMap<string, unknown> };
}

interface State {
  address: string;
  isAddressFinal: boolean;
  readonly poolSize: number;
  /** Reads of change streams and tailable cursors under way. Each holds a connection. */
  tailing: number;
  /** Of the latest attempt to connect. */
  failure?: Failure | undefined;
}

/** Any other code of the server is an ordinary answer, such as that to a duplicate key. */
const CODES = [
  // Unauthorized, AuthenticationFailed.
  [/^(?:13|18)$/, 'auth'],
  // An unreachable shard; shutdown.
  [/^(?:6|7|9001|91|11600)$/, 'connect'],
  // The time limit of an operation, a write concern or the network.
  [/^(?:50|262|64|89)$/, 'timeout'],
  // IngressRequestRateLimitExceeded.
  [/^462$/, 'overload'],
  // IndexNotFound.
  [/^27$/, 'schema'],
  // No primary; out of disk; any refusal by Atlas.
  [/^(?:133|189|10107|11602|13435|13436|14031|8000)$/, 'remote'],
] as const;
const TYPES = [
  [/^Mongo\w+TimeoutError$/, 'timeout'],
  [/Network|ServerSelection|PoolCleared/, 'connect'],
  [/^Mongo(?:NotConnected|TopologyClosed|ClientClosed|ExpiredSession)Error$/, 'local'],
  [/^Mongo(?:MissingCredentials|AWS|OIDC|Kerberos)Error$/, 'auth'],
] as const;
const OPEN_ENDED = /^(?:GetMore|CreateIndex(?:es)?)Operation$/;
/** Before version 7, these only run other operations. */
const COMPOSED = /^(?:InsertMany|BulkWrite|BulkWriteShim)Operation$/;

export function failureOfMongo(error: unknown): Failure | undefined {
  const { code, codeName, syscall } = fieldsOf(error);
  if (typeof code === 'number') {
    const known = classIn(CODES, String(code));
    return known && { class: known, code: typeof codeName === 'string' ? codeName : String(code), error };
  }
  const known = syscall === undefined ? classIn(TYPES, errorClassOf(error)) : 'connect';
  return known && failureOf(error, known);
}

const states = new WeakMap<Client, State>();

export function stateOf(client: Client): State {
  const known = states.get(client);
  if (known !== undefined) return known;
  const { hosts, srvHost, maxPoolSize } = client.options;
  const address = srvHost ? addressOf(srvHost, 27017) : String(hosts.map(String).sort()[0]);
  const state = { address, isAddressFinal: Boolean(srvHost), poolSize: maxPoolSize || Infinity, tailing: 0 };
  states.set(client, state);
  return state;
}

/** A replica set has the address of its first host in alphabetical order, whichever hosts a caller was given. */
function noteHosts({ client, description }: Topology): void {
  const [state, hosts] = [stateOf(client), [...description.servers.keys()].sort()];
  for (const host of [...hosts, ...client.options.hosts]) CallTable.current?.cover(String(host));
  if (state.isAddressFinal || description.type !== 'ReplicaSetWithPrimary' || hosts[0] === undefined) return;
  if (state.address !== hosts[0]) CallTable.current?.forget('mongodb', state.address);
  [state.address, state.isAddressFinal] = [hosts[0], true];
}

/** `findOneAndUpdate` for the class `FindOneAndUpdateOperation`. */
const commandOf = memoized((name) => name.charAt(0).toLowerCase() + name.replace(/Operation$/, '').slice(1, 40));

function nameOf(operation: object): string {
  const { target, collection, ns } = fieldsOf(operation);
  const names = [target, fieldsOf(collection).collectionName, fieldsOf(ns).collection];
  return operationOn(
    commandOf(operation.constructor.name),
    names.find((one): one is string => typeof one === 'string' && one !== '$cmd'),
  );
}

function beginOperation(client: Client, operation: object): Call | undefined {
  const { name } = operation.constructor;
  if (COMPOSED.test(name)) return undefined;
  const { address, tailing, poolSize } = stateOf(client);
  // A program can keep connections only by tailing. Any other wait for the pool is a wait for the server.
  const kind = OPEN_ENDED.test(name) ? 'open-ended' : tailing >= poolSize ? 'pool' : undefined;
  return CallTable.current?.begin('mongodb', address, { kind, failureOf: failureOfMongo }).named(nameOf(operation));
}

function patchOperations(exports: unknown): void {
  follow(exports, 'executeOperation', (_, { 0: client, 1: operation }) => {
    const call = beginOperation(client as Client, operation as object);
    if (call === undefined || !fieldsOf(fieldsOf(operation).options).tailable) return call;
    const state = stateOf(client as Client);
    state.tailing += 1;
    const ending = (outcome: 'succeeded' | 'failed' | 'drop') => (result?: unknown) => {
      state.tailing -= 1;
      (call as Outcome)[outcome](result);
    };
    return { succeeded: ending('succeeded'), failed: ending('failed'), drop: ending('drop') };
  });
}

function beginConnect(client: Client): Call | undefined {
  const state = stateOf(client);
  const rule: CallRule = {
    kind: 'connect',
    failureOf: (error) => (state.failure = failureOfMongo(error) ?? failureOf(error)),
  };
  state.failure = undefined;
  return CallTable.current?.begin('mongodb', state.address, rule);
}

export const mongodb: Integration = {
  module: 'mongodb',
  majors: [5, 8],
  patches: {
    'lib/operations/execute_operation.js': patchOperations,
    'lib/mongo_client.js': (exports) => follow(prototypeOf(exports, 'MongoClient'), 'connect', beginConnect),
    'lib/sdam/topology.js': (exports) =>
      after(prototypeOf(exports, 'Topology'), 'serverUpdateHandler', (_, self: Topology) => noteHosts(self)),
  },
};
