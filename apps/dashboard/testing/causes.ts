/** The problems and calls of the scene `cause`. */
import type { Affected, CallerFigures, CallTarget, ClusterDependencies, Problem } from '@muster/contracts';

const [KEY, NAME] = ['dependency/db:5432', 'PostgreSQL at db:5432'];
export const COMMANDS = [
  'pg_isready --host db --port 5432',
  "SELECT pid, usename, application_name, state, now() - xact_start AS open_for, pg_blocking_pids(pid) AS blocked_by, left(query, 80) AS query FROM pg_stat_activity WHERE state IS DISTINCT FROM 'idle' AND query <> '<b>' AND datname IS NOT NULL ORDER BY xact_start;",
];
const HOUR_MS = 3_600_000;
const BEGAN_UNIX_MS = Date.now() - 95_000;

const hit = (name: string, through: string, evidence: string, more: Partial<Affected> = {}): Affected => ({
  key: `service/${name}`,
  name,
  through,
  evidence,
  effect: '',
  ...more,
});

const outage = (atUnixMs: number): Problem => ({
  key: KEY,
  kind: 'failing',
  severity: 'critical',
  title: `${NAME} refuses connections`,
  reason: 'All members that use it fail to connect: ECONNREFUSED.',
  advice: `Check that it runs: \`${COMMANDS[0]}\` If it does, list its sessions: \`${COMMANDS[1]}\` Then end the oldest.`,
  impact: '62% of web-storefront’s requests are failing.',
  symptoms: [{ id: 'server', title: `${NAME} refuses connections` }],
  nodeIds: ['orders-1', 'orders-2'],
  memberCount: 2,
  openedAtUnixMs: atUnixMs,
  cause: { kind: 'dependency', name: NAME },
  affected: [
    hit('orders', KEY, '48 of 50 queries fail', { effect: '2 members crashed', severity: 'warning' }),
    hit('billing', KEY, '12 of 12 queries fail'),
    hit('web-storefront', 'service/orders', '31 of 31 calls fail', {
      effect: '62% of its requests fail',
      detail: 'POST /checkout: orders answered <b>503</b>',
      severity: 'critical',
    }),
  ],
  timeline: [
    { atUnixMs: atUnixMs - 180_000, kind: 'deployment', text: 'Version 1.4.2 of orders was deployed' },
    { atUnixMs, kind: 'opened', text: `${NAME} refuses connections` },
    { atUnixMs: atUnixMs + 7000, kind: 'affected', text: 'web-storefront is affected through orders' },
  ],
});

const past = (hours: number, more: Partial<Problem>): Problem => ({
  ...outage(BEGAN_UNIX_MS - hours * HOUR_MS),
  closedAtUnixMs: BEGAN_UNIX_MS - hours * HOUR_MS + 240_000,
  ...more,
});

const unknown: Problem = {
  key: 'service/ledger',
  kind: 'failing',
  severity: 'warning',
  title: 'ledger is slow',
  reason: 'Its requests take 2.1 s, and none of its calls is slow.',
  advice: 'Check what it waits for.',
  impact: '2% of ledger’s requests are failing.',
  symptoms: [
    { id: 'slow', title: 'ledger is slow' },
    { id: 'bug', title: 'ledger: GET /statements/:id returns 500' },
  ],
  service: 'ledger',
  nodeIds: ['ledger-1'],
  memberCount: 1,
  openedAtUnixMs: BEGAN_UNIX_MS,
  cause: { kind: 'unknown', name: 'ledger' },
  affected: [hit('billing', 'service/ledger', 'its calls take 2.1 s')],
  measuredAtUnixMs: BEGAN_UNIX_MS + 30_000,
  returns: { count: 2, pauseMs: 42_000 },
};

const many = Array.from({ length: 40 }, (_, at) =>
  hit(`shop-${at}`, at < 30 ? KEY : `service/shop-${at < 39 ? 0 : 30}`, `${at + 9} of 50 calls fail`, {
    effect: `${at + 20}% of its requests fail`,
    severity: 'warning',
  }),
);

export const CAUSES = {
  problems: [outage(BEGAN_UNIX_MS), unknown],
  closed: [past(3, { affected: many }), past(30, {})],
};

const caller = (service: string, failed: number, count: number): CallerFigures => ({
  service,
  memberCount: 1,
  count,
  failed,
  overdue: 0,
  meanMs: 3,
  poolWaitMs: 0,
  error: '',
});

export const CALLS: ClusterDependencies = {
  dependencies: [
    {
      key: KEY,
      name: NAME,
      state: 'failing',
      reason: '',
      callers: [caller('orders', 48, 50), caller('billing', 12, 12)],
    },
    ...Array.from({ length: 40 }, (_, at): CallTarget => ({
      key: `dependency/hooks.customer-${at}.example:443`,
      name: `HTTP server at hooks.customer-${at}.example:443`,
      state: at < 6 ? 'failing' : 'working',
      reason: '',
      callers: [caller('search', at < 6 ? 2 : 0, 2)],
      externalOf: 'search',
    })),
  ],
  services: [
    {
      key: 'service/orders',
      name: 'orders',
      state: 'failing',
      reason: '',
      callers: [caller('web-storefront', 31, 31)],
    },
    { key: 'service/search', name: 'search', state: 'working', reason: '', callers: [caller('web-storefront', 0, 19)] },
  ],
  omittedCount: 0,
};
