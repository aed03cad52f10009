/** The statements of faults that differ between databases. */
import type { Application, SqlKind } from '../deploy/application.js';

interface Dialect {
  /** Holds the lock until `unlock`. */
  readonly lock: (table: string) => string;
  readonly unlock: string;
  readonly password: (password: string) => string;
  readonly limitConnections: string;
  readonly allowConnections: string;
  /** Ends the application's connections. */
  readonly disconnect: string;
}

const DIALECTS: Record<SqlKind, Dialect> = {
  postgres: {
    lock: (table) => `BEGIN; LOCK ${table}; SELECT pg_sleep(600)`,
    unlock: "SELECT pg_cancel_backend(pid) FROM pg_stat_activity WHERE query LIKE 'BEGIN; LOCK %'",
    password: (password) => `ALTER USER app PASSWORD '${password}'`,
    limitConnections: 'ALTER USER app CONNECTION LIMIT 0',
    allowConnections: 'ALTER USER app CONNECTION LIMIT -1',
    disconnect: "SELECT pg_terminate_backend(pid) FROM pg_stat_activity WHERE usename = 'app'",
  },
  mariadb: {
    lock: (table) => `LOCK TABLES ${table} WRITE; DO SLEEP(600)`,
    unlock: "SELECT id INTO @holder FROM information_schema.processlist WHERE info = 'DO SLEEP(600)'; KILL @holder",
    password: (password) => `ALTER USER app IDENTIFIED BY '${password}'`,
    limitConnections: 'ALTER USER app WITH MAX_USER_CONNECTIONS -1',
    allowConnections: 'ALTER USER app WITH MAX_USER_CONNECTIONS 0',
    disconnect: 'KILL USER app',
  },
};

export const dialectOf = ({ database }: Application): Dialect | undefined =>
  database === 'mongodb' ? undefined : DIALECTS[database];
