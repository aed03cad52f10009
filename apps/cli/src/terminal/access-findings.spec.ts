import { ofAccess, ofOpenDoors } from './access-findings.js';
import type { SelfReport } from './finding.js';

const report = (service: string, metrics: string): SelfReport =>
  ({ member: { nodeId: `${service}-1`, service }, metrics }) as SelfReport;

test('a gateway whose own token cannot post is named', () => {
  const metrics = 'gateway_token_lacks_role{role="viewer"} 0\ngateway_token_lacks_role{role="writer"} 1\n';
  expect(ofOpenDoors([report('gateway', metrics)])).toMatchObject([
    { state: 'wrong', text: expect.stringContaining('the token of gateway-1 lacks the role writer') },
  ]);
});

const STATUS = { membership: {} };
const MEMBERS = [
  { nodeId: 'gateway-1', service: 'gateway', tokenId: null },
  { nodeId: 'billing-1', service: 'billing', tokenId: null },
  { nodeId: 'orders-1', service: 'orders', tokenId: 'mistyped' },
  { nodeId: 'web-1', service: 'web', tokenId: 'known' },
];

test('a cluster that trusts its machine gets no tick, and is told what a proxy would do', () =>
  expect(ofAccess(STATUS, { mode: 'local', members: MEMBERS }, null)).toMatchObject([
    { state: 'unknown', text: expect.stringContaining('a proxy') },
  ]));

test("an open server lists the services whose token is missing or would be refused, but not Muster's own", () => {
  const [, ...lacking] = ofAccess(STATUS, { mode: 'open', members: MEMBERS }, ['known']);
  expect(lacking.map(({ text }) => text)).toEqual([
    'billing still lacks a valid token, on billing-1',
    'orders still lacks a valid token, on orders-1',
  ]);
});

test('a closed cluster gets one tick', () =>
  expect(ofAccess(STATUS, { mode: 'tokens', members: MEMBERS }, [])).toMatchObject([{ state: 'ok' }]));
