/** Faults of databases, brokers, third parties and disks. */
import { PASSWORD } from '../deploy/servers.js';
import type { Fault, Faults } from '../play/fault.js';
import type { Cause } from '../score/cause.js';
import { tableNamed } from '../score/enough.js';
import { dialectOf } from './sql.js';

export const bySql = (cause: Cause, statements: readonly string[], repair: string): Fault => ({
  cause,
  harms: ['failures'],
  async inject({ deployment }) {
    for (const statement of statements) await deployment.query(statement);
    return () => deployment.query(repair);
  },
});

/** Delays the answers of the server that the fault has put behind a proxy. */
export const delaying =
  (delayMs: number): Fault['inject'] =>
  ({ deployment }) => {
    deployment.part('proxy').delayMs = delayMs;
    return () => (deployment.part('proxy').delayMs = 0);
  };

const refusing = (status: number): Fault => ({
  cause: { parties: ['provider'], says: new RegExp(`\\b${status}\\b`), enough: [String(status)] },
  harms: ['backlog'],
  inject({ deployment }) {
    deployment.part('provider').refusal = status;
    return () => (deployment.part('provider').refusal = null);
  },
});

export const SERVER_FAULTS: Faults = {
  'connection-limit'(application) {
    const sql = dialectOf(application);
    const cause = {
      parties: ['database'],
      says: /too many|limit|max_user_connections/i,
      enough: [/too many connections|connection limit|limit of connections|max_user_connections/i],
    };
    return sql && bySql(cause, [sql.limitConnections, sql.disconnect], sql.allowConnections);
  },
  'password-changed'(application) {
    const sql = dialectOf(application);
    const cause = { parties: ['database'], says: /login|password|credentials/i, enough: [/password|credentials/i] };
    return sql && bySql(cause, [sql.password('second-secret'), sql.disconnect], sql.password(PASSWORD));
  },
  // Schema and code disagree, so either may be named.
  'column-missing': ({ table }) =>
    table &&
    bySql(
      { parties: ['database', table.reader], says: /column/i, enough: [table.column] },
      [`ALTER TABLE ${table.name} RENAME COLUMN ${table.column} TO renamed`],
      `ALTER TABLE ${table.name} RENAME COLUMN renamed TO ${table.column}`,
    ),
  'table-missing': ({ streamedTable: table, web }) =>
    table &&
    bySql(
      { parties: ['database', web], says: /relation|table/i, enough: [tableNamed(table)] },
      [`ALTER TABLE ${table} RENAME TO renamed`],
      `ALTER TABLE renamed RENAME TO ${table}`,
    ),
  'memory-alarm': ({ broker }) =>
    broker === 'rabbitmq' && {
      cause: { parties: ['broker'], enough: [/memory/i] },
      harms: ['failures'],
      async inject({ deployment }) {
        await deployment.administer('broker', 'set_vm_memory_high_watermark 0');
        return () => deployment.administer('broker', 'set_vm_memory_high_watermark 0.4');
      },
    },
  'api-401': ({ provider }) => provider === 'api' && refusing(401),
  'api-429': ({ provider }) => provider === 'api' && refusing(429),
  'smtp-535': ({ provider }) => provider === 'mail' && refusing(535),
  'disk-full': ({ hasUploads, web }) =>
    hasUploads && {
      cause: { parties: [web], says: /ENOSPC|disk|no space/i, enough: [/ENOSPC|no space/i] },
      harms: ['failures', 'crashes'],
      needs: { smallDisk: true },
      inject: ({ deployment }) => deployment.fillDisk(web),
    },
};
