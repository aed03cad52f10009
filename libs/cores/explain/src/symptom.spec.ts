import type { MemberStatusView } from '@muster/contracts';
import { formatSymptom } from '@muster/wording';
import { worstTerm, worstSymptom } from './symptom.js';

const healthTerms = [
  { name: 'heartbeat', value: 1, weight: 0.25 },
  { name: 'cpu', value: 0, weight: 0.15 },
  { name: 'checks', value: 0.5, weight: 0.15 },
];
const vitals: MemberStatusView['vitals'] = {
  cpuProcess: 0.4,
  cpuHost: 0.97,
  memory: 0,
  eventLoopDelayMs: 0,
  errorRate: 0,
  checks: [
    { name: 'disk', ok: true },
    { name: 'db', ok: false, detail: 'connection refused' },
  ],
};

test.each([
  ['a check that fails', { factor: 0.75, by: 'checks' }, 'the check "db" fails: connection refused'],
  ['load, where nothing lowers the whole score', null, 'its CPU is 97% busy'],
  ['a loop that is stuck, which has no term', { factor: 0.5, by: 'moving' }, 'its event loop is blocked'],
])('the worst reading is what costs most of the score: %s', (_, healthGate, sentence) => {
  const readings = { healthTerms, vitals, healthGate };
  const symptom = worstSymptom(readings);
  expect(symptom === null ? '' : formatSymptom(symptom)).toBe(sentence);
  // A brief stream sends only the worst term, which must give the same kind of symptom.
  expect(worstSymptom({ worst: worstTerm(readings) })?.kind).toBe(symptom?.kind);
});

test('a member whose score is good has no worst reading, and neither has one of which nothing is known', () => {
  expect(worstTerm({ healthScore: 80, healthTerms, vitals })).toBeNull();
  expect(worstTerm({ healthScore: 40 })).toBeNull();
});
