import type { Reason } from '@muster/contracts';
import { formatReason, reasonFields, reasonOf } from './reason.js';

const seen = { seenBy: ['a', 'b'], silenceMs: 2500, phi: 8 };

// oxfmt-ignore
test.each<[Reason, string]>([
  [{ kind: 'crashed', hasHungUp: true, ...seen, exit: { kind: 'signal', signal: 'SIGSEGV' } }, 'process has ended: its connection closed, connection refused (seen by a, b), no heartbeat for 2.5 s (phi 8.0); exit reason: it was killed by SIGSEGV'],
  [{ kind: 'stalled', ...seen }, 'process is not responding: connection accepted and not answered (seen by a, b), no heartbeat for 2.5 s (phi 8.0)'],
  [{ kind: 'silent', hasHungUp: true, ...seen }, 'no heartbeat for 2.5 s (phi 8.0), its connection closed, no answer to a, b'],
  [{ kind: 'score', score: 55, symptom: { kind: 'eventLoop', reading: 310 } }, 'health score 55: its event loop lags by 310 ms'],
  [{ kind: 'failing', fault: { kind: 'errors', share: 0.31, count: 2400, windowMs: 30_000 } }, '31% of its 2,400 operations failed within 30 s'],
  [{ kind: 'failing', fault: { kind: 'slow', latencyMs: 400, peers: { members: 3, latencyMs: 5 } } }, 'it took 400 ms to respond; the other three 5 ms'],
  [{ kind: 'failing', fault: { kind: 'unreached', by: ['g'], url: 'http://a', why: 'timeout' } }, 'g cannot connect to http://a: timed out'],
  [{ kind: 'operator', action: 'drain', by: 'ada', comment: 'first beat' }, 'drained by ada: first beat'],
  [{ kind: 'operator', action: 'forget', by: '', comment: '' }, 'forgotten by an operator'],
])('%j reads: %s', (reason, sentence) => expect(formatReason(reason)).toBe(sentence));

test('a sentence is cut to fit a record, and its facts stay whole', () => {
  const facts: Reason = { kind: 'blocked', forMs: 1, exit: { kind: 'exception', error: '😀'.repeat(256) } };
  const { reason, reasonFacts } = reasonFields(facts);
  expect([reason.length, reason.isWellFormed(), reasonFacts]).toEqual([512, true, facts]);
});

test('the sentence stands in for facts that are missing, or of a later release', () => {
  for (const reasonFacts of [undefined, { kind: 'of-a-later-release' } as never])
    expect(reasonOf({ reason: 'a new rule', reasonFacts })).toEqual({ kind: 'text', text: 'a new rule' });
});
