export { openRedis, openStore } from './open-store.js';
export {
  type Count,
  type Page,
  type SharedStore,
  type StoredEntry,
  type StoredValue,
  type StoreKind,
} from './shared-store.js';
export { problemOfRedisUrl } from './redis/redis-address.js';
export type { RedisConnection } from './redis/redis-connection.js';
export { StoreError } from './store-error.js';
export { KEY_BYTES_MAX, PAGE_ENTRIES_MAX, VALUE_BYTES_MAX } from './limits.js';
