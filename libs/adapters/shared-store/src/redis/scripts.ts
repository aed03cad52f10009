/**
 * The operations as Lua scripts, each of them atomic.
 *
 * Keys of a namespace share a hash tag, so they live in one slot of a Redis Cluster:
 * KEYS[1] `muster:{ns}:entry:KEY`, a hash of b(ody), v(ersion), w(ritten at, ms), or x for a tombstone;
 * KEYS[2] `muster:{ns}:keys`, a sorted set of all keys, for lists in order of bytes;
 * KEYS[3] `muster:{ns}:due`, when keys may have expired: Redis drops the entry by itself, and the next writes drop the
 * rest. ARGV[1] is always the user's key.
 */
import { createHash } from 'node:crypto';
import { PAGE_BYTES, SWEEP_ENTRIES } from '../limits.js';

export interface Script {
  readonly text: string;
  /** The digest for EVALSHA, valid once the script has run. */
  readonly sha: string;
}

const NOW = `
local time = redis.call('time')
local now = time[1] * 1000 + math.floor(time[2] / 1000)
local number = function(n) return string.format('%.0f', n) end
`;

const KEEP = `${NOW}
local head = string.sub(KEYS[1], 1, #KEYS[1] - #ARGV[1])
local forget = function(key)
  redis.call('zrem', KEYS[2], key)
  redis.call('zrem', KEYS[3], key)
end
local expire = function(ttl)
  if ttl == 0 then
    redis.call('persist', KEYS[1])
    redis.call('zrem', KEYS[3], ARGV[1])
  else
    redis.call('pexpire', KEYS[1], number(ttl))
    redis.call('zadd', KEYS[3], number(now + ttl), ARGV[1])
  end
end
local sweep = function()
  for _, key in ipairs(redis.call('zrangebyscore', KEYS[3], '-inf', number(now), 'limit', 0, ${SWEEP_ENTRIES})) do
    local left = redis.call('pttl', head .. key)
    if left == -2 then forget(key)
    elseif left == -1 then redis.call('zrem', KEYS[3], key)
    else redis.call('zadd', KEYS[3], number(now + left + 1), key) end
  end
end
`;

/** ARGV: key, value, version, ttl or 0, what is expected (`any`, `none`, `version`), expected version. */
export const PUT = script(`${KEEP}
local held = redis.call('hmget', KEYS[1], 'v', 'x')
if held[2] then return 0 end
if ARGV[5] == 'none' and held[1] then return 0 end
if ARGV[5] == 'version' and held[1] ~= ARGV[6] then return 0 end
redis.call('hset', KEYS[1], 'b', ARGV[2], 'v', ARGV[3], 'w', number(now))
redis.call('zadd', KEYS[2], 0, ARGV[1])
expire(tonumber(ARGV[4]))
sweep()
return 1`);

export const GET = script(`${NOW}
local held = redis.call('hmget', KEYS[1], 'b', 'v', 'w')
if not held[2] then return false end
return {held[1], held[2], number(now - held[3]), number(redis.call('pttl', KEYS[1]))}`);

/** ARGV: key, ttl. */
export const TOUCH = script(`${KEEP}
if redis.call('hexists', KEYS[1], 'v') == 0 then return 0 end
expire(tonumber(ARGV[2]))
return 1`);

/** ARGV: key, tombstone or 0, expected version or nothing. */
export const DELETE = script(`${KEEP}
local version = redis.call('hget', KEYS[1], 'v')
if ARGV[3] ~= '' and version ~= ARGV[3] then return 0 end
local tombstone = tonumber(ARGV[2])
if version then
  redis.call('del', KEYS[1])
  forget(ARGV[1])
end
if tombstone > 0 and redis.call('pttl', KEYS[1]) < tombstone then
  redis.call('hset', KEYS[1], 'x', 1)
  redis.call('pexpire', KEYS[1], number(tombstone))
end
return version and 1 or 0`);

/** ARGV: key, ttl, version. Returns the count and its remaining TTL, or nil if the value is not a count. */
export const INCREMENT = script(`${KEEP}
local held = redis.call('hmget', KEYS[1], 'b', 'x')
if held[2] or (held[1] and not string.match(held[1], '^%d+$')) then return false end
local count = number((held[1] or 0) + 1)
redis.call('hset', KEYS[1], 'b', count, 'v', ARGV[3], 'w', number(now))
redis.call('zadd', KEYS[2], 0, ARGV[1])
if redis.call('pttl', KEYS[1]) < 0 then expire(tonumber(ARGV[2])) end
sweep()
return {count, number(redis.call('pttl', KEYS[1]))}`);

/** ARGV: nothing, lower bound, upper bound, limit. KEYS[1] is the entry of the empty key. */
export const LIST = script(`${KEEP}
local limit = tonumber(ARGV[4])
local keys = redis.call('zrangebylex', KEYS[2], ARGV[2], ARGV[3], 'limit', 0, limit)
local entries = {}
local bytes = 0
local last = false
for i, key in ipairs(keys) do
  local held = redis.call('hmget', head .. key, 'b', 'v', 'w')
  if held[2] then
    entries[#entries + 1] = {key, held[1], held[2], number(now - held[3]), number(redis.call('pttl', head .. key))}
    bytes = bytes + #held[1]
  else
    forget(key)
  end
  if i == limit or bytes > ${PAGE_BYTES} then last = key break end
end
return {last, entries}`);

function script(text: string): Script {
  return { text, sha: createHash('sha1').update(text).digest('hex') };
}
