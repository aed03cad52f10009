import { failedCheckIn, isOfFailedRequests, spellFailedCheck, spellSymptom } from '@muster/explain';
import { spellErrors } from './fault-text.js';

const FIGURES = { count: 20, failed: 20, windowMs: 3000 };
const PEERS = { members: 1, count: 20, failed: 0 };

test.each([
  [spellErrors({ ...FIGURES, status: undefined }, PEERS), true],
  [spellErrors({ ...FIGURES, status: 500 }, PEERS), true],
  [spellSymptom({ kind: 'errors', reading: 0.5 }), true],
  [spellSymptom({ kind: 'errors', reading: null }), true],
  [spellSymptom({ kind: 'check', name: 'search', detail: 'it answered 503' }), false],
])('the agreed reason "%s" is read back as failed requests: %s', (text, expected) => {
  expect([text, `health score 41: ${text}`].map(isOfFailedRequests)).toEqual([expected, expected]);
});

test('the name of a check is read back from its mark', () => {
  expect(failedCheckIn(`${spellFailedCheck('db:main')}: Error: refused`)).toBe('db:main');
});
