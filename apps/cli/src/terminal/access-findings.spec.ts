import { ofOpenDoors } from './access-findings.js';
import type { SelfReport } from './finding.js';

const report = (service: string, metrics: string): SelfReport =>
  ({ member: { nodeId: `${service}-1`, service }, metrics }) as SelfReport;

test('a gateway whose own token cannot post is named', () => {
  const metrics = 'gateway_token_lacks_role{role="viewer"} 0\ngateway_token_lacks_role{role="writer"} 1\n';
  expect(ofOpenDoors([report('gateway', metrics)])).toMatchObject([
    { state: 'wrong', text: expect.stringContaining('the token of gateway-1 lacks the role writer') },
  ]);
});
