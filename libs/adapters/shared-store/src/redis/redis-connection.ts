/**
 * A Redis connection that fails fast instead of queueing commands, and reconnects by itself. If the server turns out to
 * be a node of a Redis Cluster, a client for the whole cluster takes over.
 */
import { setTimeout as sleep } from 'node:timers/promises';
import { type Cluster, Redis } from 'ioredis';
import { redisAddress, type RedisNode } from './redis-address.js';
import { clusterClient, clusterNodesOf } from './redis-cluster.js';

const RECONNECT_MS_MAX = 2000;
/** Limits the wait for a dead socket to close, which would delay process exit. Milliseconds. */
const DISCONNECT_MS_MAX = 100;

const retryStrategy = (attempt: number): number => Math.min(RECONNECT_MS_MAX, 50 * 2 ** Math.min(attempt, 10));

/** The commands that a single server and a cluster both take. All keys of one command must share a hash tag. */
export type RedisClient = Redis | Cluster;

export class RedisConnection {
  /** The client for the address in the URL. Commands go to what `connected` gives. */
  readonly redis: Redis;
  /** For display; without passwords. */
  readonly place: string;
  /** The last connection error. A failed command itself only reports that there is no connection. */
  lastFault: Error | null = null;
  /** Called for each connection error, and with null when the connection is ready. */
  onFault: (error: Error | null) => void = () => undefined;
  private cluster: Cluster | null = null;
  private mayBeCluster: boolean;
  private asking: Promise<void> | null = null;
  private connecting: Promise<void> | null = null;
  private isClosed = false;

  constructor(
    url: string,
    /** Time limit for a command and for the first connection. Milliseconds. */
    private readonly timeoutMs: number,
  ) {
    const address = redisAddress(url);
    this.place = address.place;
    this.redis = new Redis(address.url, {
      ...address.options,
      enableOfflineQueue: false,
      autoResendUnfulfilledCommands: false,
      lazyConnect: true,
      maxRetriesPerRequest: 0,
      commandTimeout: timeoutMs,
      // A command timeout leaves the connection open. Close it too, or the next command would also hang.
      socketTimeout: timeoutMs,
      connectTimeout: timeoutMs,
      disconnectTimeout: DISCONNECT_MS_MAX,
      retryStrategy,
      // After a failover the old primary is a replica. Reconnect, because the name now leads to the new one.
      reconnectOnError: (error) => error.message.startsWith('READONLY'),
    });
    this.redis.on('error', (error: Error) => this.cluster ?? this.note(error));
    this.redis.on('ready', () => this.note(null));
    this.mayBeCluster = !('sentinels' in address.options);
    if (address.nodes !== undefined) this.useCluster(address.nodes);
  }

  /**
   * The first use connects, and concurrent callers wait for it. Later the client reconnects by itself, except that it
   * gives up (`end`) if Sentinels announce a new primary while it is looking for the old one.
   */
  async connected(): Promise<RedisClient> {
    if (this.mayBeCluster) {
      await this.connect(this.redis);
      await (this.asking ??= this.askForCluster().finally(() => (this.asking = null)));
    }
    const client = this.cluster ?? this.redis;
    await this.connect(client);
    // The client of a cluster would queue the command.
    if (client === this.cluster && client.status !== 'ready') throw new Error('no node of the cluster answers');
    return client;
  }

  close(): void {
    this.isClosed = true;
    this.redis.disconnect();
    this.cluster?.disconnect();
  }

  private async connect(client: RedisClient): Promise<void> {
    const { status } = client;
    if (status === 'wait' || (status === 'end' && !this.isClosed))
      this.connecting = client.connect().finally(() => (this.connecting = null));
    // While no Sentinel answers, `connect` retries without end.
    if (this.connecting !== null) await Promise.race([this.connecting, this.tooLate()]);
  }

  private async askForCluster(): Promise<void> {
    const nodes = await clusterNodesOf(this.redis);
    if (nodes === null) this.mayBeCluster = false;
    else if (!this.isClosed) this.useCluster(nodes);
  }

  private useCluster(nodes: readonly RedisNode[]): void {
    this.mayBeCluster = false;
    this.cluster = clusterClient(this.redis.options, nodes, retryStrategy);
    // "Failed to refresh slots cache" is not helpful, so report its cause.
    this.cluster.on('error', (error: Error & { lastNodeError?: Error }) => this.note(error.lastNodeError ?? error));
    this.cluster.on('ready', () => this.note(null));
    this.redis.disconnect();
  }

  private note(fault: Error | null): void {
    this.lastFault = fault;
    this.onFault(fault);
  }

  private async tooLate(): Promise<never> {
    await sleep(this.timeoutMs, undefined, { ref: false });
    throw new Error(`no connection within ${this.timeoutMs} ms`);
  }
}
