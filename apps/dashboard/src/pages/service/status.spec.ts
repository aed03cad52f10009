import type { Problem } from '@muster/contracts';
import type { ShownService } from '@muster/explain';
import type { Member } from '../../live/brief-message.js';
import { leadOf, shownServicesOf } from './status.js';

const detail = 'it answered 89% of 9 requests with 500 in the last 2 s';
const failing = (nodeId: string): Member =>
  ({
    nodeId,
    service: 'reports',
    status: 'DEGRADED',
    marks: [],
    failing: { cause: 'errors', detail, isTotal: true, isOut: false, sinceUnixMs: 0 },
  }) as unknown as Member;

test.each([
  [['reports-1'], 'reports-1: its requests are failing'],
  [['reports-1', 'reports-2'], 'both members fail requests'],
])('the reason of a service lacks the old figures of the marks of %j', (nodeIds, reason) =>
  expect(shownServicesOf(nodeIds.map(failing))).toMatchObject([{ reason }]),
);

test('the lead does not repeat the title of a problem', () => {
  const service = { reason: 'reports is slow' } as ShownService;
  const problem = { title: 'reports is slow' } as Problem;
  expect([leadOf(service, []), leadOf(service, [problem])]).toEqual(['reports is slow.', '']);
});
