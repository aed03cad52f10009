/** Names a query after its statement, and notes when a statement begins or ends a transaction, for all SQL drivers. */
import { cachedStatements, type Dialect } from '@muster/counting';
import type { Call } from '../observe/call.js';
import { operationNames } from '../observe/work-names.js';

const namedStatementsIn = (dialect: Dialect) =>
  cachedStatements(dialect, ({ verb, table, isInTransaction }) => {
    const operation = operationNames.nameOnTable(verb, table);
    return { verb, table, isInTransaction, operation, isWrite: operationNames.isWrite(operation) };
  });
const readers = { postgres: namedStatementsIn('postgres'), mysql: namedStatementsIn('mysql') };
const ROW_LOCK = /\b(?:for|lock in)\s+(?:no key |key )?(update|share)\b/i;
/** Only this many characters at the end of a statement are searched for a row lock, because its clause comes last. */
const TAIL_LENGTH = 200;

function rowLockIn(sql: string): string {
  const mode = ROW_LOCK.exec(sql.slice(-TAIL_LENGTH))?.[1];
  return mode === undefined ? '' : ` FOR ${mode.toUpperCase()}`;
}

export function statementsIn<T extends object>(
  dialect: Dialect,
  isConnected: (connection: T) => boolean,
): (call: Call | undefined, connection: T, sql: unknown) => Call | undefined {
  const read = readers[dialect];
  return (call, connection, sql) => {
    if (call?.target.operations === undefined || typeof sql !== 'string') return call;
    const { verb, table, isInTransaction, operation, isWrite } = read(sql);
    const { holders } = call.target;
    call.named(operation, isWrite);
    if (isInTransaction)
      holders.begin(connection, { work: call.work, sinceMs: call.sinceMs }, isConnected.bind(undefined, connection));
    if (isInTransaction === false) holders.end(connection);
    else if (call.isNamed && holders.isInTransaction(connection))
      holders.run(connection, call, table && operation + (verb === 'SELECT' ? rowLockIn(sql) : ''));
    return call;
  };
}
