import type { Ending, Reason } from '@muster/contracts';
import { causeOf, reasonFields, remedies, withExit } from '@muster/explain';
import { inferLastWords, readEnding } from './last-words.js';

const SILENT: Reason = { kind: 'silent', seenBy: [], hasHungUp: true, silenceMs: 1200 };

test.each<Ending>([
  { cause: 'exception', error: 'Error: boom' },
  { cause: 'rejection' },
  { cause: 'heap' },
  { cause: 'oom' },
  { cause: 'exit', code: 3 },
  { cause: 'exit', signal: 'SIGSEGV' },
])('a silent member that has reported %j counts as crashed, and the advice does not mention the network', (ending) => {
  const reason = withExit(SILENT, readEnding(ending));
  expect(causeOf(reason).kind).toBe('ended');
  expect(remedies({ status: 'DOWN', ...reasonFields(reason), marks: [] })).toEqual([
    expect.stringContaining('Fix the cause of the crash'),
  ]);
});

test('last words that are only inferred from a heartbeat do not make a silent member count as crashed', () => {
  expect(causeOf(withExit(SILENT, { kind: 'memory-full', share: 0.99, hasEnded: false })).kind).toBe('silent');
});

test('an exit quotes the error that was logged before it', () => {
  const handled = { source: 'log', error: 'Error: locked', at: 'main.js:3' };
  expect(readEnding({ cause: 'exit', code: 2, handled })).toEqual({ kind: 'exit', code: 2, handled });
});

test('if memory grew while the event loop was blocked, the last words name the memory before the blocking code', () => {
  const stallGrowth = { bytes: 300 * 2 ** 20, heapLimit: 400 * 2 ** 20 };
  const seen = { lastWords: undefined, warning: undefined, blockedAt: 'a.js:1', memory: 0, stallGrowth };
  expect(inferLastWords(seen, true)).toEqual({
    kind: 'memory-growth',
    ...stallGrowth,
    blockedAt: 'a.js:1',
    hasEnded: true,
  });
});

test('a crash on a send that Kafka has refused names the topic and the handler', () => {
  const ending = { cause: 'rejection', error: 'KafkaJSProtocolError: too large', topic: 'report.reply' };
  const where = { sentBy: 'handler of topic report', frames: 'send (a.js:1)' };
  expect(readEnding({ ...ending, ...where })).toEqual({
    kind: 'rejection',
    error: ending.error,
    topic: 'report.reply',
    ...where,
  });
});
