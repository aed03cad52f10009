import type { Exit, Reason } from '@muster/contracts';
import { formatReason } from '@muster/wording';
import { FIXED_REASONS } from './phrases.js';
import { readExit } from './read-exit.js';
import { readReason } from './read-reason.js';
import { WORDS_OF_2_0, writeExit } from './write.js';

const MIB = 2 ** 20;
const seen = { seenBy: ['a', 'b'], silenceMs: 2500, phi: 8.1 };
const errors = { kind: 'errors', share: 0.31, count: 2400, windowMs: 30_000 } as const;

// oxfmt-ignore
const REASONS: [string, Reason][] = [
  ['restarted without a word while SUSPECT; last words: it exited with code 3', { kind: 'restarted-unannounced', was: 'SUSPECT', exit: { kind: 'exit', code: 3 } }],
  ['3 beats in a row', { kind: 'steady', beats: 3 }],
  ['stable for 30.0 s', { kind: 'stable', forMs: 30_000 }],
  ['health score 82.5', { kind: 'score', score: 82.5 }],
  ['health score 55: its CPU is 97% busy', { kind: 'score', score: 55, symptom: { kind: 'cpu', reading: 0.97 } }],
  ['health score 55: its event loop is late by 310 ms', { kind: 'score', score: 55, symptom: { kind: 'eventLoop', reading: 310 } }],
  ['health score 55: its heartbeats are irregular', { kind: 'score', score: 55, symptom: { kind: 'heartbeat', reading: null } }],
  ['health score 5: the check "db" fails: a: b', { kind: 'score', score: 5, symptom: { kind: 'check', name: 'db', detail: 'a: b' } }],
  ['health score 5: it failed 31% of 2,400 operations in the last 30 s', { kind: 'score', score: 5, fault: errors }],
  ['it answered 31% of 2,400 requests with 500 in the last 30 s; the other three 0%', { kind: 'failing', fault: { ...errors, status: 500, peers: { members: 3, share: 0 } } }],
  ['it needs 1.2 s for an answer; the other 12 5 ms', { kind: 'failing', fault: { kind: 'slow', latencyMs: 1200, peers: { members: 12, latencyMs: 5 } } }],
  ['it fails the check db: refused', { kind: 'failing', fault: { kind: 'check', name: 'db', detail: 'refused' } }],
  ['it has not passed its checks yet', { kind: 'failing', fault: { kind: 'unchecked' } }],
  ['g1, g2 cannot connect to http://a:80: nobody listens there', { kind: 'failing', fault: { kind: 'unreached', by: ['g1', 'g2'], url: 'http://a:80', why: 'refused' } }],
  ['process is gone: its lane was closed, connection refused, as a, b saw, no heartbeat for 2.5 s (phi 8.1)', { kind: 'crashed', hasHungUp: true, ...seen }],
  ['process does not run: connection accepted and not answered, as a, b saw, no heartbeat for 2.5 s (phi 8.1)', { kind: 'stalled', ...seen }],
  ['no heartbeat for 2.5 s (phi 8.1), its host closed its lane, no answer to a, b', { kind: 'silent', hasHungUp: true, ...seen }],
  ['no heartbeat for 30.0 s', { kind: 'silent', seenBy: [], hasHungUp: false, silenceMs: 30_000 }],
  ['its main loop has not moved for 0.8 s', { kind: 'blocked', forMs: 800 }],
  ['its beats are lost again and again, and 1 of 9 probes were answered', { kind: 'lossy', answered: 1, probes: 9 }],
  ['process is gone: the check http fails: refused', { kind: 'check-unanswered', result: 'refused', name: 'http', detail: 'refused' }],
  ['the check ttl fails: no report within 3 s', { kind: 'check-unanswered', result: 'silent', name: 'ttl', detail: 'no report within 3 s' }],
  ['its address now belongs to b, a member of another service', { kind: 'checks-void', takenBy: 'b' }],
  ['its address now belongs to b of the service shop', { kind: 'address-taken', takenBy: 'b', service: 'shop' }],
  ['leaving, then gone', { kind: 'shut-down' }],
  ['leaving, then silent for 3.0 s', { kind: 'shut-down', silenceMs: 3000 }],
  ['replaced: shop has 1 HEALTHY member without it', { kind: 'replaced', service: 'shop', healthy: 1 }],
  ['forgotten: DOWN, and shop has 1 HEALTHY members without it', { kind: 'superseded', status: 'DOWN', service: 'shop', healthy: 1 }],
  ['forgotten: LEFT, and a new member needs its place among the 9 that are kept', { kind: 'displaced', status: 'LEFT', membersMax: 9 }],
  ['forgotten by an operator', { kind: 'operator', action: 'forget', by: '', comment: '' }],
  ['evicted by ada: process is gone; last words: none', { kind: 'operator', action: 'evict', by: 'ada', comment: 'process is gone; last words: none' }],
  ['cordoned by its maintenance mode: disk (kept)', { kind: 'maintenance', isOn: true, comment: 'disk', isKept: true }],
  ['two processes beat under this node id, at a:1 and b:2 (both http://c): give each its own node.id', { kind: 'duplicate-id', older: 'a:1', newer: 'b:2', sharedUrl: 'http://c' }],
  ['excluded: it has shown no valid token for shop', { kind: 'excluded', detail: 'it has shown no valid token for shop' }],
  ['35 of 40 members of the cluster are silent at once', { kind: 'mass-silence', silent: 35, members: 40, zone: null }],
  ['took the lease "mail" with token 7', { kind: 'text', text: 'took the lease "mail" with token 7' }],
];

// oxfmt-ignore
const EXITS: [string, Exit][] = [
  ['it ended on an uncaught TypeError: no rate, at rateOf (tax.ts:41)', { kind: 'exception', error: 'TypeError: no rate', frames: 'rateOf (tax.ts:41)' }],
  ['it ended on an unhandled Error: big, with which Kafka refused a send of the handler for topic a to the topic b, at x.js:1', { kind: 'rejection', error: 'Error: big', sentBy: 'handler of topic a', topic: 'b', frames: 'x.js:1' }],
  ["it reached V8's heap limit", { kind: 'heap-limit' }],
  ['the kernel killed it for lack of memory (OOM kill)', { kind: 'oom-kill' }],
  ['it was ended by SIGSEGV, after writing: core dumped', { kind: 'signal', signal: 'SIGSEGV', stderr: 'core dumped' }],
  ['it exited with code 0, without leaving the cluster', { kind: 'exit', code: 0 }],
  ['it exited with an unknown code', { kind: 'exit' }],
  ['it exited with code 1, after a call to Redis at r:6379 had failed: Error: gone', { kind: 'exit', code: 1, failedCall: { target: 'Redis at r:6379', error: 'Error: gone' } }],
  ['it exited with code 2, just after the process logged Error: locked, at main.js:3', { kind: 'exit', code: 2, handled: { source: 'log', isByTime: true, error: 'Error: locked', at: 'main.js:3' } }],
  ['its pod was evicted, because its node was low on memory', { kind: 'pod-evicted', cause: 'node-pressure', resource: 'memory' }],
  ['its node no longer exists', { kind: 'pod-evicted', cause: 'node-gone' }],
  ['it stopped reporting before its end, so it was probably killed: for lack of memory, or at a deadline', { kind: 'run-silent' }],
  ['it probably ran out of heap: it last used 95% of its heap limit of 100 MiB', { kind: 'near-limit', limit: { resource: 'heap', used: 95 * MIB, limit: 100 * MIB }, hasEnded: true }],
  ['it last used 90% of its limit of 1,000 file descriptors', { kind: 'near-limit', limit: { resource: 'files', used: 900, limit: 1000 }, hasEnded: false }],
  ['its memory grew by 300 MiB or more, with a heap limit of 400 MiB, while its event loop was blocked at a.js:1', { kind: 'memory-growth', bytes: 300 * MIB, heapLimit: 400 * MIB, blockedAt: 'a.js:1', hasEnded: false }],
  ['the kernel may have killed it (OOM): its memory was last 99% full', { kind: 'memory-full', share: 0.99, hasEnded: true }],
  ['its event loop was blocked at spin (a.js:3)', { kind: 'loop-blocked', blockedAt: 'spin (a.js:3)' }],
];

test.each(REASONS)('the reason "%s" is read, and written back unchanged', (sentence, facts) => {
  expect(readReason(sentence)).toEqual(facts);
  expect(WORDS_OF_2_0.reason(facts)).toBe(sentence);
});

test.each(EXITS)('the last words "%s" are read, and written back unchanged', (sentence, facts) => {
  expect(readExit(sentence)).toEqual(facts);
  expect(writeExit(facts)).toBe(sentence);
});

test('each fixed sentence keeps its facts on the way through release 2.0', () => {
  const all = FIXED_REASONS.map(([, facts]) => facts);
  expect(all.map((facts) => readReason(WORDS_OF_2_0.reason(facts)))).toEqual(all);
});

test('none of these facts gives an empty or broken sentence in either wording', () => {
  const exits = EXITS.map(([, exit]): Reason => ({ kind: 'blocked', forMs: 0, exit }));
  const all = [...[...FIXED_REASONS, ...REASONS].map(([, facts]) => facts), ...exits];
  const sentences = all.flatMap((facts) => [formatReason(facts), WORDS_OF_2_0.reason(facts)]);
  expect(sentences.filter((sentence) => /^$|undefined|NaN|\[object/.test(sentence))).toEqual([]);
});

test('last words that were cut to fit a record keep their kind and their sentence', () => {
  const exit: Exit = { kind: 'exception', error: 'e'.repeat(256), frames: 'f'.repeat(400) };
  const sentence = WORDS_OF_2_0.reason({ kind: 'crashed', hasHungUp: false, ...seen, exit });
  expect(sentence).toHaveLength(512);
  expect(readReason(sentence)).toMatchObject({ exit: { kind: 'exception', error: exit.error } });
  expect(WORDS_OF_2_0.reason(readReason(sentence))).toBe(sentence);
});

test.each([
  ['process is gone; last words: it ended on an uncaught TypeError', { kind: 'crashed', exit: { kind: 'exception' } }],
  ['no beat for 15.0 s', { kind: 'silent', silenceMs: 15_000 }],
  ['its connection broke, and nobody listens', { kind: 'crashed' }],
])('the shortened or older sentence "%s" keeps its kind', (sentence, facts) => {
  expect(readReason(sentence)).toMatchObject(facts);
});
