import type { Ending } from '@muster/contracts';
import { causeOf, remedies, withLastWords } from '@muster/explain';
import { formatEnding, inferLastWords } from './last-words.js';

const SILENT = 'no heartbeat for 1.2 s (phi 3.0), its host closed its lane';

test.each<Ending>([
  { cause: 'exception', error: 'Error: boom' },
  { cause: 'rejection' },
  { cause: 'heap' },
  { cause: 'oom' },
  { cause: 'exit', code: 3 },
  { cause: 'exit', signal: 'SIGSEGV' },
])('a silent member that has reported %j counts as crashed, and the advice does not mention the network', (ending) => {
  const reason = withLastWords(SILENT, formatEnding(ending));
  expect(causeOf(reason).kind).toBe('ended');
  expect(remedies({ status: 'DOWN', reason, marks: [] })).toEqual([
    expect.stringContaining('Fix the cause of the crash'),
  ]);
});

test('last words that are only inferred from a heartbeat do not make a silent member count as crashed', () => {
  expect(causeOf(withLastWords(SILENT, 'its memory was last 99% full')).kind).toBe('silent');
});

test('an exit quotes the error that was logged before it', () => {
  const handled = { source: 'log', error: 'Error: locked', at: 'main.js:3' };
  expect(formatEnding({ cause: 'exit', code: 2, handled })).toBe(
    'it exited with code 2, after it logged Error: locked, at main.js:3',
  );
});

test('if memory grew while the event loop was blocked, the last words name the memory before the blocking code', () => {
  const stallGrowth = { bytes: 300 * 2 ** 20, heapLimit: 400 * 2 ** 20 };
  const seen = { lastWords: undefined, warning: undefined, blockedAt: 'a.js:1', memory: 0, stallGrowth };
  expect(inferLastWords(seen, true)).toMatch(/^it probably ran out of heap: its memory grew by 300 MiB.* at a.js:1$/);
});

test('a crash on a send that Kafka has refused names the topic and the handler', () => {
  const ending = { cause: 'rejection', error: 'KafkaJSProtocolError: too large', topic: 'report.reply' };
  expect(formatEnding({ ...ending, sentBy: 'handler of topic report', frames: 'send (a.js:1)' })).toBe(
    'it ended on an unhandled KafkaJSProtocolError: too large, with which Kafka refused a send of the handler for topic report to the topic report.reply, at send (a.js:1)',
  );
});
