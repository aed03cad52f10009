/** This file holds the advice on which commands to run on a database whose operations wait or are slow. */
import type { Address } from '@muster/reports';
import { extractHost, formatCommand } from './commands.js';

export type DatabaseAdvice = Readonly<Record<'ifWaiting' | 'ifSlow', string>>;

const adviseOnSlowQuery = (tool: string): string =>
  `Check the query's plan with ${tool}: an index may be missing, or the data has grown. If the plan is good, check for a lock.`;

export const POSTGRES: DatabaseAdvice = {
  ifWaiting: [
    'Check for a lock or a long query. The column blocked_by shows who holds the lock:',
    formatCommand('postgres-sessions'),
    "Seeing other users' queries needs the role pg_read_all_stats.",
    'Ending the holder with pg_terminate_backend(pid) needs pg_signal_backend.',
  ].join(' '),
  ifSlow: adviseOnSlowQuery('EXPLAIN'),
};

export const MYSQL: DatabaseAdvice = {
  ifWaiting: [
    'Check for a lock or a long query. The first row is usually the holder (needs the PROCESS privilege):',
    formatCommand('mysql-sessions'),
    'Ending it with KILL needs CONNECTION_ADMIN (MariaDB: CONNECTION ADMIN).',
    'If no row has trx_started, suspect LOCK TABLES: an administrator finds its holder in sys.schema_table_lock_waits',
    '(MariaDB: with the plugin metadata_lock_info).',
  ].join(' '),
  ifSlow: adviseOnSlowQuery('EXPLAIN'),
};

const MONGODB: DatabaseAdvice = {
  ifWaiting: [
    'Check for long-running operations in mongosh (needs the role clusterMonitor):',
    formatCommand('mongodb-operations'),
    'Ending one with db.killOp(opid) needs the role hostManager.',
  ].join(' '),
  ifSlow: adviseOnSlowQuery('explain()'),
};

const SLOW_REDIS_COMMANDS = `Check for slow commands (needs the ACL permission +slowlog|get): ${formatCommand('redis-slow-log')}`;

/** Says how to find the largest keys of a Redis. The command is given only for a TCP address. */
export function adviseOnBigKeys(place: string): string {
  const port = /:(\d+)$/.exec(place)?.[1];
  if (port === undefined) return 'Find the largest keys with the option --bigkeys of redis-cli.';
  const command = formatCommand('redis-big-keys', { host: extractHost(place), port });
  return `Find the largest keys (needs read access to all keys; to log in, add --user NAME --askpass): ${command}`;
}

const ADVICE = new Map<string, (place: string) => DatabaseAdvice>([
  ['postgres', () => POSTGRES],
  ['mysql', () => MYSQL],
  ['mongodb', () => MONGODB],
  [
    'redis',
    (place) => ({ ifWaiting: SLOW_REDIS_COMMANDS, ifSlow: `${SLOW_REDIS_COMMANDS} ${adviseOnBigKeys(place)}` }),
  ],
]);

export const findDatabaseAdvice = ({ scheme, place }: Address): DatabaseAdvice | undefined =>
  ADVICE.get(scheme)?.(place);
