/** The view in Redis, shared by all gateways of a cluster. */
import type { Logger } from '@muster/contracts';
import type { RedisConnection } from '@muster/shared-store';
import {
  decodeView,
  encodeView,
  keptBeside,
  laterFormatOf,
  type SavedView,
  VIEW_FORMAT,
  type ViewCache,
} from './view-cache.js';

/** Expiry of a saved view. Seconds. */
const KEEP_S = 24 * 3600;

/** Compare and set in one step: two gateways save at the same time, and one may be of a later release. */
const SAVE_IF_NEWER = `
local key = KEYS[1]
local format = string.match(redis.call('hget', key, 'body') or '', '^{"v":(%d+)')
if format and tonumber(format) > tonumber(ARGV[4]) then key = KEYS[2] end
local kept = redis.call('hget', key, 'asOfUnixMs')
if kept and tonumber(kept) > tonumber(ARGV[1]) then return 0 end
redis.call('hset', key, 'asOfUnixMs', ARGV[1], 'body', ARGV[2])
redis.call('expire', key, ARGV[3])
return 1`;

export class RedisViewCache implements ViewCache {
  private readonly key: string;
  /** Used instead of `key` while that holds a view of a later release. */
  private readonly besideKey: string;

  constructor(
    private readonly connection: RedisConnection,
    cluster: string,
    private readonly logger: Logger,
  ) {
    this.key = `muster:{${cluster}}:gateway-view`;
    this.besideKey = `${this.key}:format-${VIEW_FORMAT}`;
    let isReported = false;
    connection.onFault = (error) => {
      if (error !== null && !isReported)
        logger.warn({ err: error }, 'Redis is unavailable: the view is not kept for the next start');
      isReported = error !== null;
    };
  }

  async load(): Promise<SavedView | null> {
    const redis = await this.connection.connected();
    const body = await redis.hget(this.key, 'body');
    const later = laterFormatOf(body);
    if (later === null) return decodeView(body);
    this.logger.warn({ key: this.key }, keptBeside(this.key, later));
    return decodeView(await redis.hget(this.besideKey, 'body'));
  }

  async save(view: SavedView): Promise<void> {
    const body = await encodeView(view);
    const redis = await this.connection.connected();
    const keys = [this.key, this.besideKey];
    await redis.eval(SAVE_IF_NEWER, 2, ...keys, view.asOfUnixMs, body, KEEP_S, VIEW_FORMAT);
  }

  async close(): Promise<void> {
    this.connection.close();
  }
}
