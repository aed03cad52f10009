import { briefly } from './brief.js';

const detail = 'it holds partition 3 of "orders" for group "billing" and has not moved for 12 s';

test('a member with a stuck consumer is alive and stuck, also where only the name of the check is known', () => {
  const member = {
    nodeId: 'billing-2',
    marks: [],
    changedAtUnixMs: 0,
    reason: `health score 42: a consumer is stuck: ${detail}`,
  };
  for (const worst of [null, { term: 'checks', check: 'consumes:billing' }])
    expect(briefly({ ...member, status: 'DEGRADED', worst }, 0)).toBe(
      'It is running, but its consumer is stuck: it has made no progress on partition 3 of "orders" in group "billing" for 12 s.',
    );
});
