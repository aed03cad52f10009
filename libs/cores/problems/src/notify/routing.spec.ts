import type { Affected, Problem, Severity } from '@muster/contracts';
import { CRASH, groupIn, SETTINGS, T0, World } from '../../testing/world.js';
import { edited, EMPTY_PROBLEM_STATE, type ProblemEdit } from '../state/problem-state.js';
import { recordDelivery } from './log-entry.js';
import { dueNotifications } from './notifications.js';
import { type Routed, Routing } from './routing.js';

const named = (name: string, teams: string[], minSeverity: Severity = 'warning'): Routed => ({
  name,
  route: { teams, minSeverity },
});
const affected = (...names: string[]): Affected[] =>
  names.map((name) => ({ key: `service/${name}`, name, through: '', evidence: '', effect: '', severity: 'warning' }));
const DB: Problem = {
  key: 'dependency/db:5432',
  kind: 'failing',
  severity: 'warning',
  title: '',
  reason: '',
  advice: '',
  nodeIds: [],
  memberCount: 0,
  openedAtUnixMs: T0,
};
const BILLING: Problem = { ...DB, key: 'service/billing', service: 'billing' };

/** Builds a fleet with teams. Only the problem state is kept between steps, as if the leader changed each time. */
function company(routed = [named('pay', ['pay']), named('shop', ['shop'])]) {
  const world = new World();
  world.add('billing', 12, { tags: { team: 'pay' } });
  world.add('ledger', 1, { tags: { team: ' Pay' } });
  world.add('web', 1, { tags: { team: 'shop' } });
  world.add('legacy', 1);
  world.add('odd', 1, { tags: { team: 'eve@example.com' } });
  const receivers = [{ name: 'default' }, ...routed];
  let [state, nowUnixMs] = [EMPTY_PROBLEM_STATE, T0];
  const after = (edit: ProblemEdit): string[] => {
    [state, nowUnixMs] = [edited(state, [edit]), nowUnixMs + 120_000];
    const groups = [groupIn('stuck', { members: ['web-1'] })];
    const routing = new Routing(receivers, state, { members: [...world.members.values()], groups, nowUnixMs });
    return receivers.flatMap(({ name }) => {
      const due = dueNotifications(state, name, {
        ...SETTINGS,
        nowUnixMs,
        select: (problem) => routing.select(name, problem),
      });
      state = edited(state, recordDelivery(due, name, nowUnixMs));
      return due.map(({ change }) => `${name} ${change}`);
    });
  };
  return {
    world,
    put: (problem: Problem) => after({ kind: 'put', problem }),
    close: (problem: Problem) => after({ kind: 'close', problem }),
    mute: (key: string) => after({ kind: 'mute', mute: { key, untilUnixMs: Infinity, reason: '' } }),
  };
}

test.each<[string, string[], Partial<Problem>]>([
  ['a service', ['pay'], BILLING],
  ['a service and its callers', ['pay', 'shop'], { ...BILLING, affected: affected('ledger', 'web') }],
  ['a database', ['pay'], { affected: affected('billing', 'ledger') }],
  ['a database without known callers', ['default'], {}],
  ['a caller without a team', ['default', 'pay'], { ...BILLING, affected: affected('legacy') }],
  [
    'a cause without a team',
    ['default', 'shop'],
    { key: 'service/legacy', service: 'legacy', affected: affected('web') },
  ],
  ['an unknown team', ['default'], { key: 'service/odd', service: 'odd' }],
  ['a service without members', ['default'], { key: 'service/new', service: 'new' }],
  ['a job', ['pay'], { key: 'job/billing/invoices', service: 'billing' }],
  ['a consumer group', ['shop'], { key: 'group/orders', group: 'orders' }],
  ['a group without agents', ['default'], { key: 'group/other', group: 'other' }],
  ['a host', ['default', 'shop'], { key: 'host/a', nodeIds: ['web-1'] }],
  ['Muster', ['default'], { key: 'cluster/majority' }],
])('the problem of %s opens and closes once at %j', (_, names, fields) => {
  const [{ put, close }, problem] = [company(), { ...DB, ...fields }];
  expect(put(problem)).toEqual(names.map((name) => `${name} opened`));
  expect(put(problem)).toEqual([]);
  expect(close(problem)).toEqual(names.map((name) => `${name} closed`));
});

test('a team that is affected later gets an opening, and the closing although it has recovered earlier', () => {
  const { put, close } = company();
  put(BILLING);
  expect(put({ ...BILLING, affected: affected('web') })).toEqual(['shop opened']);
  expect(put(BILLING)).toEqual([]);
  expect(close(BILLING)).toEqual(['pay closed', 'shop closed']);
});

test('a pager gets an opening when the problem becomes critical, and until then the default receiver has the problem', () => {
  const { put, close } = company([named('pager', ['pay'], 'critical')]);
  expect(put(BILLING)).toEqual(['default opened']);
  expect(put({ ...BILLING, severity: 'critical' })).toEqual(['default worsened', 'pager opened']);
  expect(close(BILLING)).toEqual(['default closed', 'pager closed']);
});

test('a problem stays with its team when the members are forgotten', () => {
  const { world, put, close } = company([named('pager', ['pay'], 'critical')]);
  expect(put({ ...BILLING, severity: 'critical' })).toEqual(['pager opened']);
  world.members.clear();
  expect(put({ ...BILLING, severity: 'critical' })).toEqual([]);
  expect(close(BILLING)).toEqual(['pager closed']);
});

test('a problem that is no longer critical closes at the pager, and goes to the default as any warning does', () => {
  const { put, close } = company([named('pager', ['pay'], 'critical')]);
  expect(put({ ...BILLING, severity: 'critical' })).toEqual(['pager opened']);
  expect(put(BILLING)).toEqual(['pager closed']);
  expect(put(BILLING)).toEqual(['default opened']);
  expect(close(BILLING)).toEqual(['default closed']);
});

test('a receiver without a team takes nothing away from the default', () => {
  const { put } = company([named('pager', [], 'critical')]);
  expect(put({ ...BILLING, severity: 'critical' })).toEqual(['default opened', 'pager opened']);
});

test('the newest tagged process decides the team of a service, unless that process has left and others have not', () => {
  const { world, put, close } = company();
  const canary = world.add('billing', 1, { tags: { team: 'shop' } });
  world.add('billing', 1);
  expect(put(BILLING)).toEqual(['shop opened']);
  world.set(canary, 'LEFT');
  expect(put(BILLING)).toEqual(['pay opened']);
  expect(close(BILLING)).toEqual(['pay closed', 'shop closed']);
  world.set('web-1', 'LEFT');
  expect(put({ ...DB, key: 'service/web', service: 'web' })).toEqual(['shop opened']);
});

test('a mute silences the team of its service, and hands nothing to the default', () => {
  const { put, mute } = company();
  mute('service/billing');
  expect(put({ ...BILLING, affected: affected('web') })).toEqual(['shop opened']);
  expect(put({ ...DB, affected: affected('billing', 'web') })).toEqual(['shop opened']);
  expect(mute('service/web')).toEqual([]);
});

test('a lost zone reaches the teams of members that the problem does not name', () => {
  const { world, put } = company();
  world.set(['billing-1', 'web-1'], 'DOWN', CRASH);
  expect(put({ ...DB, key: 'zone/zone-a', zone: 'zone-a', nodeIds: ['billing-1'] })).toEqual([
    'default opened',
    'pay opened',
    'shop opened',
  ]);
});
