import type { Beat } from '@muster/contracts';
import { formatCalls, targetStateOf } from '@muster/explain';
import { Reports } from '@muster/reports';
import { dependenciesOf } from './target-view.js';

const who = { nodeId: 'a', service: 'shop', incarnation: 1 };
const buildBeat = (more: object = {}) =>
  ({
    ...who,
    state: 'running',
    tags: {},
    seq: 1,
    intervalMs: 1000,
    mainLagMs: 0,
    vitals: { memory: 0.5 },
    ...more,
  }) as Beat;

test.each([
  ['postgres://db:5432', 'working: 27 calls in 10 s, 5 ms each'],
  ['tcp://db:3306', 'unobserved: calls not seen; 27 new connections in 10 s'],
])('the dependency %s is shown as: %s', (to, expected) => {
  const reports = new Reports();
  reports.takeBeat(buildBeat({ results: { count: 0, failed: 0, calls: [{ to, n: 27, ms: 5 }] } }), 0);
  const members = [{ ...who, status: 'HEALTHY', tags: {}, marks: [] } as never];
  const { dependencies } = dependenciesOf({ members, reports: reports.view(0), open: new Set() });
  expect(dependencies.map((target) => `${targetStateOf(target)}: ${target.callers.map(formatCalls).join()}`)).toEqual([
    expected,
  ]);
});
