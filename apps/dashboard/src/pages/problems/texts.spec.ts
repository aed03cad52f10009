import type { ClusterProblems } from '@muster/contracts';
import { headlineOf } from './texts.js';

test.each([
  [[], 'No problem is open.', ''],
  [[{}], '1 problem is open.', ''],
  [[{ key: 'muted' }], '1 problem is open.', 'It is silenced.'],
  [[{ acknowledged: {} }, {}], '2 problems are open.', '1 needs attention.'],
  [[{ acknowledged: {} }, { silenced: {} }], '2 problems are open.', 'Each is acknowledged or silenced.'],
])('%j reads: %s %s', (problems, headline, rest) => {
  const all = { problems, omittedCount: 0, mutes: [{ key: 'muted' }] } as ClusterProblems;
  expect(headlineOf(all)).toEqual({ headline, rest });
});
