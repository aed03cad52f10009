/** Shared values in Redis: every operation is one script, timed by the clock of Redis. */
import { messageOf } from '@muster/base';
import { checkDelete, checkKey, checkList, checkPut, checkTtl } from '../limits.js';
import { newVersion, safeName } from '../names.js';
import type {
  Count,
  DeleteOptions,
  ListOptions,
  Page,
  PutOptions,
  SharedStore,
  StoredEntry,
  StoredValue,
} from '../shared-store.js';
import { refused, unavailable } from '../store-error.js';
import { type RedisClient, RedisConnection } from './redis-connection.js';
import { DELETE, GET, INCREMENT, LIST, PUT, type Script, TOUCH } from './scripts.js';

export interface RedisStoreOptions {
  readonly url: string;
  readonly namespace: string;
  readonly timeoutMs: number;
}

type ListedEntry = readonly [key: string, value: string, version: string, ageMs: string, ttlMs: string];

export class RedisStore implements SharedStore {
  readonly kind = 'redis';
  readonly place: string;
  private readonly connection: RedisConnection;
  private readonly root: string;

  constructor({ url, namespace, timeoutMs }: RedisStoreOptions) {
    this.connection = new RedisConnection(url, timeoutMs);
    this.place = this.connection.place;
    this.root = `muster:{${safeName(namespace)}}`;
  }

  async get(key: string): Promise<StoredValue | undefined> {
    checkKey(key);
    const found = (await this.run(GET, key)) as [string, string, string, string] | null;
    return found === null ? undefined : valueOf(...found);
  }

  async versionOf(key: string): Promise<string | undefined> {
    checkKey(key);
    return (await this.guarded((redis) => redis.hget(`${this.root}:entry:${key}`, 'v'))) ?? undefined;
  }

  async put(key: string, value: string, options: PutOptions = {}): Promise<string | undefined> {
    checkPut(key, value, options);
    const { expected, ttlMs = 0 } = options;
    const condition = expected === undefined ? 'any' : expected === null ? 'none' : 'version';
    const version = newVersion();
    const isPut = await this.run(PUT, key, value, version, ttlMs, condition, expected ?? '');
    return isPut === 1 ? version : undefined;
  }

  async touch(key: string, ttlMs: number): Promise<boolean> {
    checkKey(key);
    checkTtl('ttlMs', ttlMs);
    return (await this.run(TOUCH, key, ttlMs)) === 1;
  }

  async delete(key: string, options: DeleteOptions = {}): Promise<boolean> {
    checkDelete(key, options);
    return (await this.run(DELETE, key, options.tombstoneMs ?? 0, options.expected ?? '')) === 1;
  }

  async list(prefix: string, options: ListOptions = {}): Promise<Page> {
    const limit = checkList(prefix, options);
    const from = options.after === undefined ? `[${prefix}` : `(${options.after}`;
    // 0xff never occurs in UTF-8, so all keys with the prefix sort below it.
    const to = Buffer.concat([Buffer.from(`(${prefix}`), Buffer.from([0xff])]);
    const answer = await this.run(LIST, '', from, to, limit);
    const [next, listed] = answer as [string | null, ListedEntry[]];
    const entries = listed.map(([key, ...rest]): StoredEntry => ({ key, ...valueOf(...rest) }));
    return next === null ? { entries } : { entries, next };
  }

  async increment(key: string, ttlMs: number): Promise<Count> {
    checkKey(key);
    checkTtl('ttlMs', ttlMs);
    const counted = (await this.run(INCREMENT, key, ttlMs, newVersion())) as [string, string] | null;
    if (counted === null) throw refused(`${JSON.stringify(key)} holds something else than a count`);
    return { count: Number(counted[0]), ttlMs: Number(counted[1]) };
  }

  async ping(): Promise<void> {
    // With a key, so that in a cluster the node that holds this store answers.
    await this.guarded((redis) => redis.exists(`${this.root}:keys`));
  }

  async close(): Promise<void> {
    this.connection.close();
  }

  private run(script: Script, key: string, ...values: readonly (string | number | Buffer)[]): Promise<unknown> {
    const args = [3, `${this.root}:entry:${key}`, `${this.root}:keys`, `${this.root}:due`, key, ...values] as const;
    return this.guarded(async (redis) => {
      try {
        return await redis.evalsha(script.sha, ...args);
      } catch (error) {
        // Redis forgets its scripts when it restarts.
        if (!messageOf(error).startsWith('NOSCRIPT')) throw error;
        return redis.eval(script.text, ...args);
      }
    });
  }

  private async guarded<T>(work: (redis: RedisClient) => Promise<T>): Promise<T> {
    try {
      return await work(await this.connection.connected());
    } catch (error) {
      throw unavailable(this.place, this.connection.lastFault ?? error);
    }
  }
}

function valueOf(value: string, version: string, ageMs: string, ttlMs: string): StoredValue {
  const left = Number(ttlMs);
  return { value, version, ageMs: Math.max(0, Number(ageMs)), ttlMs: left < 0 ? null : left };
}
