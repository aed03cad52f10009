import type { Ending } from '@muster/contracts';
import { causeOf, remedies, withLastWords } from '@muster/explain';
import { formatEnding } from './endings.js';

const SILENT = 'no heartbeat for 1.2 s (phi 3.0), its host closed its lane';

test.each<Ending>([
  { cause: 'exception', error: 'Error: boom' },
  { cause: 'rejection' },
  { cause: 'heap' },
  { cause: 'oom' },
  { cause: 'exit', code: 3 },
  { cause: 'exit', signal: 'SIGSEGV' },
])('a silent member that has reported %j has crashed, and nobody is sent to check the network', (ending) => {
  const reason = withLastWords(SILENT, formatEnding(ending));
  expect(causeOf(reason).kind).toBe('ended');
  expect(remedies({ status: 'DOWN', reason, marks: [] })).toEqual([expect.stringContaining('Fix that cause')]);
});

test('what is only inferred from its last heartbeat leaves it silent', () => {
  expect(causeOf(withLastWords(SILENT, 'its memory was last 99% full')).kind).toBe('silent');
});
