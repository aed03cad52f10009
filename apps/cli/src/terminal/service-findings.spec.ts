import { type NodeProcess, ofService, type ServiceFacts } from './service-findings.js';

const member = { nodeId: 'till-1', service: 'till', status: 'HEALTHY', reason: 'silent', changedAtUnixMs: 0 } as const;
const running = (preload: NodeProcess['preload']) => ({ processes: [{ pid: 7, named: 'till', preload }] });

test.each<[Partial<ServiceFacts>, RegExp]>([
  [{ members: [member], ...running('absent') }, /^ok till-1 is HEALTHY $/],
  [{ members: [{ ...member, status: 'DOWN' }] }, /^wrong till-1 is DOWN: silent `muster why till-1`/],
  [{ members: [{ ...member, service: 'tills' }] }, /only of tills \nunknown no Node process/],
  [
    { problems: [{ service: 'till', title: 'crashes at start', reason: 'no db', advice: '' }] },
    /wrong crashes at start: no db/,
  ],
  [running({ state: 'joined', service: 'till', text: '' }), /another cluster/],
  [running({ state: 'joined', service: 'cart', text: '' }), /name it cart set MUSTER_SERVICE=till/],
  [running('silent'), /event loop is blocked/],
])('%j is explained by %s', (facts, words) => {
  const findings = ofService({ service: 'till', members: [], problems: [], processes: [], ...facts });
  expect(findings.map(({ state, text, remedy }) => `${state} ${text} ${remedy ?? ''}`).join('\n')).toMatch(words);
});
