import type { Problem } from '@muster/contracts';
import { faultFields, type ShownService } from '@muster/explain';
import type { Member } from '../../live/brief-message.js';
import { leadOf, shownServicesOf } from './status.js';

const figures = faultFields({ kind: 'errors', share: 0.89, count: 9, status: 500, windowMs: 2000 });
const failing = (nodeId: string): Member =>
  ({
    nodeId,
    service: 'reports',
    status: 'DEGRADED',
    marks: [],
    failing: { cause: 'errors', ...figures, isTotal: true, isOut: false, sinceUnixMs: 0 },
  }) as unknown as Member;

test.each([
  [['reports-1'], 'reports-1: its requests are failing'],
  [['reports-1', 'reports-2'], 'both members fail requests'],
])('the reason of a service lacks the old figures of the marks of %j', (nodeIds, reason) =>
  expect(shownServicesOf(nodeIds.map(failing))).toMatchObject([{ reason }]),
);

test('the lead does not repeat the title of a problem', () => {
  const service = { name: 'reports', reason: 'reports is slow', faultyNodeIds: [] } as unknown as ShownService;
  const problem = { title: 'reports is slow' } as Problem;
  expect([leadOf(service, []), leadOf(service, [problem])]).toEqual(['reports is slow.', '']);
});
