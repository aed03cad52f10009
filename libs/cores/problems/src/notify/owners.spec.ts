import type { Affected, Problem } from '@muster/contracts';
import { groupIn, SETTINGS, T0, World } from '../../testing/world.js';
import { edited, EMPTY_PROBLEM_STATE, type ProblemEdit } from '../state/problem-state.js';
import { alertsBody } from './alertmanager.js';
import { activeNotifications, dueNotifications } from './notifications.js';
import { ReceiverLog } from './receiver-log.js';
import { Routing } from './routing.js';

interface Alert {
  readonly labels: Record<string, string | undefined>;
  readonly endsAt: string;
}

const affected = (...names: string[]): Affected[] =>
  names.map((name) => ({ key: `service/${name}`, name, through: '', evidence: '', effect: '', severity: 'warning' }));
const DB: Problem = {
  key: 'dependency/db:5432',
  kind: 'failing',
  severity: 'critical',
  title: '',
  reason: '',
  advice: '',
  nodeIds: [],
  memberCount: 0,
  openedAtUnixMs: T0,
};
const BILLING: Problem = { ...DB, key: 'service/billing', service: 'billing' };

/** A fleet whose problems go to an Alertmanager. Only the problem state is kept between steps, as across leaders. */
function company() {
  const world = new World();
  world.add('coordinator', 1, { tags: { namespace: 'muster' } });
  world.add('billing', 2, { tags: { team: 'Pay', namespace: 'finance' } });
  world.add('ledger', 1, { tags: { team: 'pay', 'muster-namespace': 'finance' } });
  world.add('web', 1, { tags: { namespace: 'shop' } });
  world.add('legacy', 1);
  const firing = new Map<string, Alert['labels']>();
  let [state, nowUnixMs] = [EMPTY_PROBLEM_STATE, T0];
  const after = (edits: ProblemEdit[], isAnswerLost = false): string[] => {
    [state, nowUnixMs] = [edited(state, edits), nowUnixMs + 120_000];
    const groups = [groupIn('stuck', { members: ['web-1'] })];
    const routing = new Routing([], state, { members: [...world.members.values()], groups, nowUnixMs });
    const findOwners = routing.findOwners.bind(routing);
    const notifications = dueNotifications(state, 'am', { ...SETTINGS, nowUnixMs, isRouting: true, findOwners });
    const sender = { cluster: 'c', pageUrl: null, hasReasons: true, omittedCount: 0, nowUnixMs, formatTime: String };
    for (const { labels, endsAt } of alertsBody(notifications, activeNotifications(state, 'am'), sender) as Alert[])
      if (Number(endsAt) > nowUnixMs) firing.set(JSON.stringify(labels), labels);
      else firing.delete(JSON.stringify(labels));
    const [attempt, before] = [{ notifications, recipients: [''] }, new ReceiverLog(state, 'am', [''])];
    state = edited(state, before.beforeSending(attempt, nowUnixMs));
    const outcome = { reached: isAnswerLost ? [] : [''], missed: [] };
    state = edited(state, new ReceiverLog(state, 'am', ['']).afterSending(attempt, outcome, before, nowUnixMs));
    return [...firing.values()]
      .map(({ problem, namespace = '-', team = '-' }) => `${problem} ${namespace} ${team}`)
      .sort();
  };
  return {
    world,
    put: (problem: Problem, isAnswerLost = false) => after([{ kind: 'put', problem }], isAnswerLost),
    close: (problem: Problem) => after([{ kind: 'close', problem: { ...problem, closedAtUnixMs: nowUnixMs } }]),
    repeat: () => after([]),
  };
}

test.each<[string, Problem, string[]]>([
  [
    'a service belongs to its own team, and not to those of its callers',
    { ...BILLING, affected: affected('web') },
    ['service/billing finance pay', 'service/web shop -'],
  ],
  ['a service without tags has no owner', { ...DB, key: 'service/legacy', service: 'legacy' }, ['service/legacy - -']],
  ['a group belongs to its consumers', { ...DB, key: 'group/orders', group: 'orders' }, ['group/orders shop -']],
  [
    'a dependency has one alert for each owner of its callers',
    { ...DB, affected: affected('billing', 'ledger', 'legacy') },
    [
      'dependency/db:5432 - -',
      'dependency/db:5432 finance pay',
      'service/billing finance pay',
      'service/ledger finance pay',
      'service/legacy - -',
    ],
  ],
  ['Muster belongs to its coordinators', { ...DB, key: 'cluster/bus' }, ['cluster/bus muster -']],
  [
    'a zone belongs to Muster, and to those who have lost members',
    { ...DB, key: 'zone/z', zone: 'z', nodeIds: ['billing-1', 'billing-2'] },
    ['zone/z finance pay', 'zone/z muster -'],
  ],
])('%s', (_title, problem, alerts) => {
  const { put, repeat, close } = company();
  expect(put(problem)).toEqual(alerts);
  expect(repeat()).toEqual(alerts);
  expect(close(problem)).toEqual([]);
});

test.each([false, true])('an alert ends after its members are forgotten; its answer was lost: %s', (isAnswerLost) => {
  const { world, put, close } = company();
  put({ ...DB, affected: affected('billing') }, isAnswerLost);
  world.members.clear();
  expect(close({ ...DB, affected: affected('billing') })).toEqual([]);
});

test('a team that is affected later gets its alerts, and the first team keeps its own', () => {
  const { put } = company();
  put({ ...DB, affected: affected('billing') });
  expect(put({ ...DB, affected: affected('web') })).toEqual([
    'dependency/db:5432 finance pay',
    'dependency/db:5432 shop -',
    'service/billing finance pay',
    'service/web shop -',
  ]);
});

test('a change of tags does not fire an open alert anew', () => {
  const { world, put, repeat } = company();
  put(BILLING);
  for (const [nodeId, member] of world.members) world.members.set(nodeId, { ...member, tags: { team: 'other' } });
  expect(repeat()).toEqual(['service/billing finance pay']);
});

test('a copy in another namespace gets the alert too, unless it is excluded or has left', () => {
  const alertsWith = (copy: object): string[] => {
    const { world, put } = company();
    const original = world.members.get('billing-2')!;
    world.members.set('billing-2', { ...original, tags: { namespace: 'staging' }, ...copy });
    return put(BILLING);
  };
  expect(alertsWith({})).toEqual(['service/billing finance pay', 'service/billing staging pay']);
  expect(alertsWith({ status: 'LEFT' })).toEqual(['service/billing finance pay']);
  expect(alertsWith({ excluded: { kind: 'environment' } })).toEqual(['service/billing finance pay']);
});
