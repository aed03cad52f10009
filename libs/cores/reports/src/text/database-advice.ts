/** This file holds the advice on which commands to run on a database whose operations wait or are slow. */

export type DatabaseAdvice = Readonly<Record<'ifWaiting' | 'ifSlow', string>>;

const adviseOnSlowQuery = (command: string): string =>
  `Check the plan of that query with ${command}: it may lack an index, or its data has grown. If the plan is good, look for a lock.`;

export const POSTGRES: DatabaseAdvice = {
  ifWaiting:
    "Look for a lock or a long query; blocked_by names the holder: SELECT pid, pg_blocking_pids(pid) AS blocked_by, state, now() - xact_start AS age, left(query, 80) AS query FROM pg_stat_activity WHERE state != 'idle' ORDER BY xact_start;",
  ifSlow: adviseOnSlowQuery('EXPLAIN'),
};

export const MYSQL: DatabaseAdvice = {
  ifWaiting:
    'Look for a lock or a long query; the holder is often the oldest: SHOW FULL PROCESSLIST; SELECT trx_mysql_thread_id, trx_started, trx_query FROM information_schema.innodb_trx ORDER BY trx_started;',
  ifSlow: adviseOnSlowQuery('EXPLAIN'),
};

const ADVICE = new Map<string, DatabaseAdvice>([
  ['postgres', POSTGRES],
  ['mysql', MYSQL],
  [
    'mongodb',
    {
      ifWaiting: 'Look for a lock or a long query with db.currentOp({ secs_running: { $gt: 3 } }).',
      ifSlow: adviseOnSlowQuery('explain()'),
    },
  ],
  [
    'redis',
    {
      ifWaiting: 'Look for long commands with SLOWLOG GET.',
      ifSlow: 'Find its keys with SLOWLOG GET and redis-cli --bigkeys.',
    },
  ],
]);

export const findDatabaseAdvice = ({ scheme }: { readonly scheme: string }): DatabaseAdvice | undefined =>
  ADVICE.get(scheme);
