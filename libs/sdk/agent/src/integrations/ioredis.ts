/** Observes the commands of ioredis. It wraps `sendCommand`, because only the newest versions have channels. */
import { before, fieldsOf, safely } from '../hooks/guards.js';
import { prototypeOf } from '../hooks/libraries.js';
import { privateSlot } from '../hooks/private-slot.js';
import { addressOf, CallTable } from '../observe/call-table.js';
import type { Call, CallRule } from '../observe/call.js';
import { clusters } from '../observe/clusters.js';
import { classIn, classOf, failureOf } from '../observe/failure.js';
import { operationNames } from '../observe/work-names.js';
import { AFTER_CLOSE } from './connections.js';
import type { Integration } from './integration.js';
import { type Cluster, ClusterNodes, type Nodes, type Redis, SentinelNodes } from './ioredis-nodes.js';
import { HOUSEKEEPING } from './redis-nodes.js';
import { BLOCKING, failureOfReply } from './redis-protocol.js';

interface Command extends Record<'resolve' | 'reject', (outcome: unknown) => unknown> {
  readonly name: string;
  getSlot(): number | null;
}

/** The errors of ioredis itself are classified by message, because most of them have neither code nor type. */
const MESSAGES = [
  [/^(?:Command timed out|Socket timeout)/, 'timeout'],
  [/^Connection (?:in subscriber|is in monitoring) mode/, 'local'],
] as const;
const CLUSTER_DOWN = /^(?:Too many Cluster redirections.*)?CLUSTERDOWN\b/;
const OUT_OF_TRIES = /^Too many Cluster redirections/;
const REDIRECTION = /^(?:MOVED|ASK|TRYAGAIN)\b/;
const sent = privateSlot<Sent>();
const topologies = privateSlot<Nodes>();
/** Marks the clients through which the program itself sends commands. */
const direct = privateSlot<true>();
/** Holds the clients that the program closed while they still worked. */
const closed = new WeakSet<Redis>();

/** A client works if it is ready, or if it is making its first connection and has not failed yet. */
const isWorking = ({ status, retryAttempts, stream }: Redis): boolean =>
  status === 'ready' || (status !== 'end' && retryAttempts === 0 && !stream?.errored);

const COMMAND: CallRule = {
  failureOf(error) {
    const { name, message } = fieldsOf(error);
    if (name !== 'ReplyError')
      return failureOf(error, classIn(MESSAGES, String(message)) ?? classOf(error) ?? 'connect');
    return failureOfReply(error);
  },
};
const BLOCKING_COMMAND: CallRule = { ...COMMAND, kind: 'open-ended' };

/** Follows one command under way. A client of several nodes may send the command to one node after another. */
class Sent {
  isSettled = false;
  private sentTo: string | undefined;
  /** The latest unreachable node of a cluster for which the command has waited. */
  private lostNode: string | undefined;

  constructor(
    command: Command,
    private call: Call,
    private readonly nodes?: Nodes,
    private readonly slot?: number | null,
  ) {
    call.named(operationNames.nameRedisCommand(command.name));
    // The callbacks are wrapped, because a handler on the command's promise would hide an unhandled rejection.
    const { resolve, reject } = command;
    // The functions are stored in constants first. V8 allocates a function that is assigned straight to a property in
    // the old generation, where it would keep the reply in memory.
    const onResult: Command['resolve'] = (result) => {
      safely(() => this.succeeded());
      return resolve.call(command, result);
    };
    const onError: Command['reject'] = (error) => {
      safely(() => this.failed(error));
      return reject.call(command, error);
    };
    command.resolve = onResult;
    command.reject = onError;
  }

  place(sentTo = this.sentTo): void {
    this.sentTo = sentTo;
    this.moveTo(this.nodes?.nodeOf(this.slot, sentTo));
    const { target } = this.call;
    if (this.nodes instanceof ClusterNodes && target.sockets()?.isUnreachable) this.lostNode = target.address;
  }

  private moveTo(address: string | undefined): void {
    if (address !== undefined && address !== this.call.target.address && CallTable.current !== null)
      this.call = this.call.moveTo(CallTable.current.target('redis', address));
  }

  private succeeded(): void {
    const { nodes } = this;
    this.isSettled = true;
    // Only a command with a key shows that the cluster is up, because healthy nodes answer other commands all along.
    if (nodes instanceof ClusterNodes && typeof this.slot === 'number') nodes.isDown = false;
    if (nodes !== undefined) this.moveTo(this.sentTo);
    this.call.succeeded();
  }

  private failed(error: unknown): void {
    const { nodes } = this;
    this.isSettled = true;
    if (!(nodes instanceof ClusterNodes)) {
      this.place();
      return this.call.failed(error);
    }
    const reply = String(fieldsOf(error).message);
    // A redirection is not a failure, because the pipeline that receives it sends its commands again.
    if (REDIRECTION.test(reply) && !this.call.target.sockets()?.isUnreachable) return this.call.drop();
    nodes.isDown ||= CLUSTER_DOWN.test(reply);
    this.place();
    // The last try may come just after a failover, when the slot has a healthy node again. That node has not cost the tries.
    if (OUT_OF_TRIES.test(reply)) this.moveTo(this.lostNode);
    const sockets = this.call.target.sockets();
    if (sockets?.isUnreachable) this.call.end({ class: 'connect', code: String(sockets.failedWith), error });
    else if (CLUSTER_DOWN.test(reply)) this.call.end({ class: 'remote', code: 'CLUSTERDOWN', error });
    else this.call.failed(error);
  }
}

const ruleOf = ({ name }: Command): CallRule => (BLOCKING.test(name) ? BLOCKING_COMMAND : COMMAND);

/**
 * Returns the nodes of a client, and begins to follow them. Commands that a disconnected client has queued are moved to
 * the node for which the client waits.
 */
function nodesOf<T extends object>(client: T, Kind: new (client: T, onView: (node: string) => void) => Nodes): Nodes {
  const known = topologies.get(client);
  if (known !== undefined) return known;
  let latest: string | undefined;
  const nodes = new Kind(client, (node) => {
    const queue = fieldsOf(client).offlineQueue as { toArray(): { command: Command }[] };
    if (node !== latest) for (const { command } of queue.toArray()) sent.get(command)?.place();
    latest = node;
  });
  clusters.follow(nodes);
  return topologies.set(client, nodes);
}

function onCommand(redis: Redis, command: Command, table: CallTable): void {
  const { options } = redis;
  const nodes = options.sentinels ? nodesOf(redis, SentinelNodes) : undefined;
  const address = nodes?.nodeOf() ?? (options.path || addressOf(options.host, options.port));
  const known = sent.get(command);
  // A queued or redirected command passes here again. It keeps its call, which moves to the new address.
  if (known !== undefined) return known.place(address);
  const rule = closed.has(redis) ? AFTER_CLOSE : ruleOf(command);
  if (command.name === 'quit' && isWorking(redis)) closed.add(redis);
  if (nodes === undefined && !direct.get(redis)) {
    if (HOUSEKEEPING.test(command.name) && clusters.isMapped(address)) return;
    // A client without a retry strategy is not noted as direct, because a cluster makes such clients for its nodes.
    if (!HOUSEKEEPING.test(command.name) && direct.set(redis, true) && options.retryStrategy !== null)
      clusters.noteDirect(address);
  }
  sent.set(command, new Sent(command, table.begin('redis', address, rule), nodes));
}

/**
 * Begins the call of a cluster command. This runs before the cluster wraps `reject` for its retries, so only the last
 * outcome of the command is seen.
 */
function onClusterCommand(cluster: Cluster, [given, , pipeline]: unknown[]): void {
  const [command, table] = [given as Command, CallTable.current];
  const nodes = nodesOf(cluster, ClusterNodes);
  if (table === null || HOUSEKEEPING.test(command.name) || sent.get(command)?.isSettled === false) return;
  const slot = pipeline ? (fieldsOf(pipeline).slot as number) : command.getSlot();
  const call = table.begin('redis', nodes.nodeOf(slot), cluster.manuallyClosing ? AFTER_CLOSE : ruleOf(command));
  sent.set(command, new Sent(command, call, nodes, slot));
}

function patch(exports: unknown): void {
  const prototype = prototypeOf(exports, 'default');
  before(prototype, 'connect', (redis: Redis) => closed.delete(redis));
  before(prototype, 'disconnect', (redis: Redis, [reconnects]) => isWorking(redis) && !reconnects && closed.add(redis));
  before(
    prototype,
    'sendCommand',
    (redis: Redis, [command]) => CallTable.current && onCommand(redis, command as Command, CallTable.current),
  );
  before(prototypeOf(exports, 'Cluster'), 'sendCommand', onClusterCommand);
  before(prototypeOf(exports, 'Cluster'), 'handleError', (cluster: Cluster, [error]) => {
    const nodes = topologies.get(cluster);
    if (nodes instanceof ClusterNodes) nodes.isDown ||= CLUSTER_DOWN.test(String(fieldsOf(error).message));
  });
}

export const ioredis: Integration = { module: 'ioredis', majors: [4, 6], patches: { 'built/index.js': patch } };
