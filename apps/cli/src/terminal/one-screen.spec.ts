import type { ClusterProblems } from '@muster/contracts';
import type { Finding } from './finding.js';
import { cutFindings, listCauses } from './one-screen.js';

const fault = (text: string): Finding => ({ topic: 'members', state: 'wrong', text, remedy: null });
const WELL: Finding = { topic: 'disk', state: 'ok', text: 'free', remedy: null };

test.each([
  [6, ['0', '1', '2', '3', '4', '5', 'free']],
  [1005, ['0', '1', '2', '3', '4', 'and 1,000 more', 'free']],
])('of %i faults of one topic, these are shown: %j', (length, texts) => {
  const findings = [...Array.from({ length }, (_, at) => fault(String(at))), WELL];
  expect(cutFindings(findings).map(({ text }) => text)).toEqual(texts);
});

test('the first three of many problems are named', () => {
  const problems = ['a', 'b', 'c', 'd', 'e'].map((title) => ({ severity: 'critical', title }));
  expect(listCauses({ problems } as ClusterProblems)).toEqual([
    'critical: a',
    'critical: b',
    'critical: c',
    'and 2 more',
  ]);
  expect(listCauses(null)).toEqual([]);
});
