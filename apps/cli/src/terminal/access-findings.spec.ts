import { ofOpenDoors } from './access-findings.js';
import type { SelfReport } from './finding.js';

const report = (service: string, metrics: string): SelfReport =>
  ({ member: { nodeId: `${service}-1`, service }, metrics }) as SelfReport;
const open = (reads: number, posts: number): string =>
  `access_open{to="reads"} ${reads}\naccess_open{to="posts"} ${posts}\n`;

test('a service that is still open while others are closed is named', () =>
  expect(ofOpenDoors([report('gateway', open(0, 0)), report('consumer', open(1, 1))])).toMatchObject([
    { state: 'wrong', text: 'anybody can read at consumer-1, although that is closed at gateway-1' },
  ]));

test.each([0, 1])('services that agree are no finding (%i)', (value) =>
  expect(ofOpenDoors([report('gateway', open(value, value)), report('producer', open(value, value))])).toEqual([]),
);

test.each([
  [0, [1, 1], [{ state: 'unknown', remedy: expect.stringContaining('access.openMetrics') }]],
  [0, [0, 1], [{ state: 'wrong', text: expect.stringContaining('anybody can read metrics at consumer-1') }]],
  [0, [0, 0], []],
  [1, [1, 1], []],
])('open metrics are named where something else is closed (reads %i, metrics %j)', (reads, metrics, findings) => {
  const reports = ['gateway', 'consumer'].map((service, at) =>
    report(service, `${open(reads, 1)}access_open{to="metrics"} ${metrics[at]}\n`),
  );
  expect(ofOpenDoors(reports)).toMatchObject(findings);
});

test('a gateway without listed proxies gets a note', () =>
  expect(ofOpenDoors([report('gateway', 'gateway_trusts_any_proxy 1\n')])).toMatchObject([
    { state: 'ok', text: expect.stringContaining('gateway-1'), remedy: expect.stringContaining('accounts.proxies') },
  ]));

test('a gateway whose own token cannot post is named', () => {
  const metrics = 'gateway_token_lacks_role{role="viewer"} 0\ngateway_token_lacks_role{role="writer"} 1\n';
  expect(ofOpenDoors([report('gateway', metrics)])).toMatchObject([
    { state: 'wrong', text: expect.stringContaining('the token of gateway-1 lacks the role writer') },
  ]);
});
