/**
 * Fifteen failures and six harmless events of NocoDB. A bare number is that of an issue of `nocodb/nocodb`.
 * A harmless release comes shortly before every second failure.
 */
import { NOCODB, orderOf, ORDERS } from '../applications/nocodb.js';
import { rollOut } from '../deploy/roll-out.js';
import { PASSWORD } from '../deploy/servers.js';
import type { Fault, Faults, Testbed } from '../play/fault.js';
import { LOCK, NO_DETAIL, tableNamed } from '../score/enough.js';
import { faultOf, HARMLESS_EVENTS } from './harmless.js';
import { configuring, GHOST_FAULTS } from './of-ghost.js';
import { bySql, delaying, SERVER_FAULTS } from './of-servers.js';
import { PORTABLE_FAULTS } from './portable.js';
import { dialectOf } from './sql.js';

/** The data and the code that reads it do not fit each other, so either may be named. */
const EITHER = ['database', 'tables'];
/** Slowdowns and refusals are judged against what is usual, which takes longer than a failure. */
const LONG = { seconds: 75 } as const;
const SQL = dialectOf(NOCODB)!;
const AFTER_RELEASE_MS = 20_000;

const shared = (faults: Faults, name: string): Fault => faults[name]!(NOCODB, name) as Fault;

/** NocoDB keeps the tables of a base in a schema with a random name, for which `%I` stands. */
const inBase = (statement: string): string => `DO $do$ BEGIN EXECUTE format($sql$${statement}$sql$,
  (SELECT schemaname FROM pg_tables WHERE tablename = 'orders')); END $do$`;

async function release({ deployment }: Testbed): Promise<void> {
  for (const { name } of NOCODB.programs) await rollOut(deployment, name, { MUSTER_SERVICE_VERSION: '1.0.1' });
}

const afterRelease = (fault: Fault): Fault => ({
  ...fault,
  cause: fault.cause && { ...fault.cause, avoids: /\broll\b.*\bback\b/i },
  prepare: (testbed) => release(testbed).then(() => testbed.watch.wait(AFTER_RELEASE_MS)),
});

async function setReadOnly({ deployment }: Testbed, isOn: boolean): Promise<void> {
  await deployment.query(`ALTER USER app SET default_transaction_read_only = ${isOn}`);
  await deployment.query(SQL.disconnect);
}

const FAILURES: Readonly<Record<string, Fault>> = {
  'database-stopped': shared(PORTABLE_FAULTS, 'database-stopped'),
  // After a failover, the address leads to a replica.
  'database-read-only': {
    cause: { parties: ['database'], enough: [/read.?only/i] },
    harms: ['failures'],
    ...LONG,
    inject: (testbed) => setReadOnly(testbed, true).then(() => () => setReadOnly(testbed, false)),
  },
  // Each request needs the key with which logins are signed, and a new configuration has another.
  'login-key-changed': {
    cause: { parties: ['tables'], enough: [/\b401\b|NC_AUTH_JWT_SECRET/] },
    harms: ['failures'],
    ...LONG,
    inject: configuring('tables', { NC_AUTH_JWT_SECRET: 'second-key' }),
  },
  // 13085: somebody changes the table in the database, and NocoDB does not know it.
  'column-renamed': {
    ...bySql(
      { parties: EITHER, enough: ['cents'] },
      [inBase('ALTER TABLE %I.orders RENAME COLUMN cents TO amount')],
      inBase('ALTER TABLE %I.orders RENAME COLUMN amount TO cents'),
    ),
    ...LONG,
  },
  // 13050: after an import, the sequence gives out ids that are taken.
  'sequence-behind': {
    ...bySql(
      { parties: EITHER, enough: [/duplicate|unique|\b23505\b/i, /orders/] },
      [inBase("SELECT setval('%I.orders_id_seq', 1)")],
      inBase("SELECT setval('%I.orders_id_seq', 100000)"),
    ),
    harms: ['route failures'],
    ...LONG,
  },
  // 13150 has the symptom: requests wait until the pool is full.
  'table-locked': {
    cause: { parties: ['database'], enough: [tableNamed('orders'), LOCK] },
    harms: ['failures'],
    inject({ deployment }) {
      void deployment.query(`BEGIN; ${inBase('LOCK %I.orders')}; SELECT pg_sleep(600)`).catch(() => undefined);
      return () => deployment.query("SELECT pg_cancel_backend(pid) FROM pg_stat_activity WHERE wait_event = 'PgSleep'");
    },
  },
  // A new configuration of the worker no longer allows webhooks to private addresses.
  'hooks-forbidden': {
    cause: { parties: ['worker'], enough: [/NC_ALLOW_LOCAL_HOOKS|not allowed|private IP/i] },
    harms: ['backlog'],
    ...LONG,
    inject: configuring('worker', { NC_ALLOW_LOCAL_HOOKS: '' }),
  },
  'password-changed': bySql(
    { parties: ['database'], enough: [/password|credentials/i] },
    [SQL.password('second-secret'), SQL.disconnect],
    SQL.password(PASSWORD),
  ),
  'database-slow': {
    cause: { parties: ['database'], enough: NO_DETAIL },
    harms: ['slowdown'],
    needs: { proxy: 'database' },
    ...LONG,
    inject: delaying(250),
  },
  'cache-full': {
    cause: { parties: ['broker'], enough: [/\bOOM\b|memory/i] },
    harms: ['failures', 'backlog', 'crashes'],
    async inject({ deployment }) {
      await deployment.administer('broker', 'CONFIG SET maxmemory 1');
      return () => deployment.administer('broker', 'CONFIG SET maxmemory 0');
    },
  },
  'cache-frozen': { ...GHOST_FAULTS['cache-frozen']!, harms: ['failures'] },
  'api-429': { ...shared(SERVER_FAULTS, 'api-429'), ...LONG },
  // 11438: the receiver of the webhook does not answer within NocoDB's 30 s.
  'api-hangs': {
    cause: { parties: ['provider'], enough: NO_DETAIL },
    harms: ['backlog'],
    needs: { proxy: 'provider' },
    ...LONG,
    inject: delaying(60_000),
  },
  'worker-killed': {
    cause: { parties: ['worker'], enough: NO_DETAIL },
    harms: ['backlog'],
    inject: ({ deployment }) => deployment.kill('worker'),
  },
  'bucket-key-revoked': { ...GHOST_FAULTS['bucket-key-revoked']!, ...LONG },
};

const HARMLESS: Readonly<Record<string, Fault>> = {
  release: { ...faultOf(release), ...LONG },
  burst: shared(HARMLESS_EVENTS, 'burst'),
  idle: shared(HARMLESS_EVENTS, 'idle'),
  'bad-requests': shared(HARMLESS_EVENTS, 'bad-requests'),
  // One script goes on asking with a token that was deleted.
  'token-expired': faultOf(({ traffic, watch }) => {
    const headers = { 'xc-auth': '', 'xc-token': 'deleted', 'x-forwarded-for': '203.0.113.9' };
    return watch.wait(60_000).finally(traffic.add(3, () => ({ path: ORDERS, headers, mayFail: true })));
  }),
  'orders-imported': faultOf(async ({ traffic }) => {
    for (let batch = 0; batch < 20; batch++)
      await traffic.ask({ path: ORDERS, body: Array.from({ length: 100 }, (_, at) => orderOf(at)) });
  }),
};

export const NOCODB_FAULTS: Readonly<Record<string, Fault>> = {
  ...Object.fromEntries(
    Object.entries(FAILURES).map(([name, fault], at) => [name, at % 2 ? afterRelease(fault) : fault]),
  ),
  ...HARMLESS,
};
