/** A Redis connection that fails fast instead of queueing commands, and reconnects by itself. */
import { setTimeout as sleep } from 'node:timers/promises';
import { Redis } from 'ioredis';
import { redisAddress } from './redis-address.js';

const RECONNECT_MS_MAX = 2000;
/** Limits the wait for a dead socket to close, which would delay process exit. Milliseconds. */
const DISCONNECT_MS_MAX = 100;

export class RedisConnection {
  readonly redis: Redis;
  /** For display; without passwords. */
  readonly place: string;
  /** The last connection error. A failed command itself only reports that there is no connection. */
  lastFault: Error | null = null;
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
      retryStrategy: (attempt) => Math.min(RECONNECT_MS_MAX, 50 * 2 ** Math.min(attempt, 10)),
      // After a failover the old primary is a replica: the name leads elsewhere now.
      reconnectOnError: (error) => error.message.startsWith('READONLY'),
    });
    this.redis.on('error', (error: Error) => (this.lastFault = error));
    this.redis.on('ready', () => (this.lastFault = null));
  }

  /**
   * The first use connects, and concurrent callers wait for it. Later the client reconnects by itself, except that it
   * gives up (`end`) if Sentinels announce a new primary while it is looking for the old one.
   */
  async connected(): Promise<Redis> {
    const { status } = this.redis;
    if (status === 'wait' || (status === 'end' && !this.isClosed))
      this.connecting = this.redis.connect().finally(() => (this.connecting = null));
    // While no Sentinel answers, `connect` retries without end.
    if (this.connecting !== null) await Promise.race([this.connecting, this.tooLate()]);
    return this.redis;
  }

  close(): void {
    this.isClosed = true;
    this.redis.disconnect();
  }

  private async tooLate(): Promise<never> {
    await sleep(this.timeoutMs, undefined, { ref: false });
    throw new Error(`no connection within ${this.timeoutMs} ms`);
  }
}
