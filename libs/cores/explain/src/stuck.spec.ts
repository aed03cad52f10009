import { reasonFields } from '@muster/wording';
import { briefly } from './brief.js';

const detail = 'no progress for 12 s';

test('a member with a stuck consumer is alive and stuck, also where only the name of the check is known', () => {
  const member = {
    nodeId: 'billing-2',
    marks: [],
    changedAtUnixMs: 0,
    ...reasonFields({ kind: 'score', score: 42, fault: { kind: 'stuck', detail } }),
  };
  for (const worst of [null, { term: 'checks', check: 'consumes:billing' }])
    expect(briefly({ ...member, status: 'DEGRADED', worst }, 0)).toBe(
      'It is running, but its consumer is stuck: no progress for 12 s.',
    );
});
