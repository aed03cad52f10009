/** What the SQL drivers share: a query gets the name of its statement, which may begin or end a transaction. */
import type { Call } from '../observe/call.js';
import { currentWork } from '../observe/context.js';
import { operationOn } from '../operations/names.js';
import { cachedSummaries } from '../operations/sql-cache.js';
import type { Dialect } from '../operations/sql-lexer.js';

const summaryOf = { postgres: cachedSummaries('postgres'), mysql: cachedSummaries('mysql') };

export const statementsIn =
  <T extends object>(dialect: Dialect, isConnected: (connection: T) => boolean) =>
  (call: Call | undefined, connection: T, sql: unknown): Call | undefined => {
    if (call?.target.operations === undefined || typeof sql !== 'string') return call;
    const { verb, table, isInTransaction } = summaryOf[dialect](sql);
    const { holders, usedAtMs } = call.target;
    call.named(operationOn(verb, table));
    if (isInTransaction)
      holders.begin(connection, { work: currentWork(), sinceMs: usedAtMs }, isConnected.bind(undefined, connection));
    if (isInTransaction === false) holders.end(connection);
    else holders.run(connection, call.operation, table !== undefined);
    return call;
  };
