import type { ClusterProblems } from '@muster/contracts';
import { headingOf } from './texts.js';

test.each([
  [[], 'none open', ''],
  [[{}], '1 open', ''],
  [[{ key: 'muted' }], '1 open', 'It is silenced.'],
  [[{ acknowledged: {} }, {}], '2 open', '1 needs attention.'],
  [[{ acknowledged: {} }, { silenced: {} }], '2 open', 'Each is acknowledged or silenced.'],
])('%j reads: %s %s', (problems, label, rest) => {
  const all = { problems, omittedCount: 0, mutes: [{ key: 'muted' }] } as ClusterProblems;
  expect(headingOf(all)).toEqual({ status: [expect.any(String), label], rest });
});
