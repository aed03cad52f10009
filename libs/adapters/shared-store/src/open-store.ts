/** Opens the store that a URL names. Connects on first use, so an unavailable backend does not prevent a start. */
import type { RedisConnection } from './redis/redis-connection.js';
import type { SharedStore } from './shared-store.js';
import { refused } from './store-error.js';

export interface StoreOptions {
  /** `redis://…`, `rediss://…`, `sqlite:FILE` or `file:FOLDER`. */
  readonly url: string;
  /** Keeps the keys of one purpose apart from all others. 1..80 bytes. */
  readonly namespace: string;
  /** Time limit of an operation. Milliseconds, > 0. Default 1000. */
  readonly timeoutMs?: number;
}

/** Default time limit of an operation. */
const TIMEOUT_MS = 1000;

/** A plain connection, for data that is kept only in Redis. Connects on first use. */
export async function openRedis(url: string, timeoutMs = TIMEOUT_MS): Promise<RedisConnection> {
  const { RedisConnection } = await import('./redis/redis-connection.js');
  return new RedisConnection(url, timeoutMs);
}

export async function openStore({ url, namespace, timeoutMs = TIMEOUT_MS }: StoreOptions): Promise<SharedStore> {
  const [, scheme, path] = /^([a-z]+):(.*)$/is.exec(url) ?? [];
  switch (scheme?.toLowerCase() ?? '') {
    case 'redis':
    case 'rediss': {
      const { RedisStore } = await import('./redis/redis-store.js');
      return new RedisStore({ url, namespace, timeoutMs });
    }
    case 'sqlite': {
      const { SqliteStore } = await import('./sqlite/sqlite-store.js');
      return new SqliteStore({ file: pathIn(path, url), namespace, timeoutMs });
    }
    case 'file': {
      const { FileStore } = await import('./files/file-store.js');
      return new FileStore({ folder: pathIn(path, url), namespace, timeoutMs });
    }
    default:
      // The URL may hold a password.
      throw refused(
        `a shared store is redis://…, rediss://…, sqlite:FILE or file:FOLDER, not ${scheme ?? 'something'}:…`,
      );
  }
}

/** `sqlite:///data/x.db` and `sqlite:/data/x.db` are the same file; `sqlite:x.db` lies in the working folder. */
function pathIn(path: string | undefined, url: string): string {
  const plain = path?.replace(/^\/\/(?=\/)/, '') ?? '';
  if (plain === '' || plain.startsWith('//')) throw refused(`${url} names no path`);
  return plain;
}
