/** The names under which operations leave the process: `SELECT orders`, `find users`, `HGETALL`. */
import { memoized } from '../hooks/memoized.js';

const COMMAND = /^[a-z][a-z._]{1,31}$/i;
/** PostgreSQL and MySQL allow no longer names. */
const TABLE_LENGTH_MAX = 64;
const TABLE = /^[\p{L}\d_$.-]+$/u;
const SEGMENT = /[\p{L}\d]+/gu;
/** Such as `oauth2`, `b2b`, `v2` and `i18n`. Other numbers may be a date or a tenant. */
const WORD = /^(?:\p{L}+(?:\d\p{L}*)?|[a-z]\d\d[g-z])$/u;
const MASKED = /…(?:.*…)?/;
const TABLES_MAX = 512;

function shownTable(table: string): string {
  if (!TABLE.test(table)) return '…';
  // Some groups of a UUID look like words, so all between two masked segments goes too.
  return table.replaceAll(SEGMENT, (one) => (WORD.test(one) ? one : '…')).replace(MASKED, '…');
}

/** By table, then by verb. */
const names = new Map<string, (verb: string) => string>();

export function operationOn(verb: string, given: string | undefined): string {
  if (given === undefined || given.length > TABLE_LENGTH_MAX) return verb;
  let nameOf = names.get(given);
  if (nameOf === undefined) {
    // A slice would keep its whole statement in memory.
    const table = Buffer.from(given).toString();
    if (names.size >= TABLES_MAX) names.clear();
    names.set(table, (nameOf = memoized((one) => `${one} ${shownTable(table)}`)));
  }
  return nameOf(verb);
}

const inUpperCase = memoized((name) => name.toUpperCase());

/** Empty for what is no command of Redis, such as a whole line with its key. */
export const redisOperation = (name: unknown): string =>
  typeof name === 'string' && COMMAND.test(name) ? inUpperCase(name) : '';
