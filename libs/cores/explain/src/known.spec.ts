import type { Evidence, ProbeResult, Reason, Why } from '@muster/contracts';
import { reasonFields } from '@muster/wording';
import { howWeKnow } from './known.js';

const NOW = 1_795_218_053_000;
const probe = (by: string, result: ProbeResult, ageMs: number, mainLagMs = 0): Evidence['probes'][number] => ({
  by,
  result,
  ageMs,
  mainLagMs,
});
const evidence = (more: Partial<Evidence> = {}): Evidence => ({
  class: 'alive',
  silenceMs: 400,
  phi: 0.2,
  suspectAfterMs: 2500,
  givenUpAfterMs: 12_000,
  gapMeanMs: 1001,
  gapDeviationMs: 18,
  mainLagMs: 0,
  lane: 'open',
  probes: [],
  phiTrace: [],
  ...more,
});
const why = (more: Partial<Why>): Why => ({
  nodeId: 'a-1',
  incarnation: 1,
  status: 'HEALTHY',
  ...reasonFields({ kind: 'steady', beats: 3 }),
  changedAtUnixMs: NOW - 60_000,
  index: 12,
  term: 1,
  marks: [],
  now: null,
  withheld: '',
  doubt: '',
  canary: null,
  damping: { penalty: 0, suppressAt: 1.5, reuseBelow: 0.75, untilUnixMs: null },
  brake: '',
  lastVerdict: null,
  ...more,
});
const reported = (of: Why): string[] =>
  howWeKnow(of, NOW).map(
    ({ atUnixMs, text, by }) => `${(atUnixMs - NOW) / 1000} ${text}${by.length === 0 ? '' : ` (${by.join(', ')})`}`,
  );

const reason: Reason = { kind: 'stalled', seenBy: [], silenceMs: 0 };
const stopped = why({
  status: 'SUSPECT',
  changedAtUnixMs: NOW - 5000,
  ...reasonFields(reason),
  lastVerdict: {
    status: 'SUSPECT',
    index: 12,
    atUnixMs: NOW - 5000,
    ...reasonFields(reason),
    observers: ['a'],
    evidence: evidence({
      silenceMs: 2500,
      probes: [probe('a', 'accepted', 100), probe('b', 'accepted', 300), probe('a', 'accepted', 900)],
    }),
  },
  now: evidence({ silenceMs: 7500, probes: [probe('a', 'silent', 700), probe('b', 'accepted', 5300)] }),
});

test.each<[string, Why, string[]]>([
  [
    'of a verdict: the last heartbeat, what was found and by whom, the decision, and what came since',
    stopped,
    [
      '-7.5 Last heartbeat',
      '-5.9 It accepted connections, but did not answer (a, b)',
      '-5 Marked suspected: its process is not responding',
      '-0.7 It did not answer a probe (a)',
      '0 No heartbeat for 7.5 s',
    ],
  ],
  [
    'what is found again and again once',
    { ...stopped, now: evidence({ silenceMs: 7500, probes: [probe('b', 'accepted', 300)] }) },
    [
      '-7.5 Last heartbeat',
      '-5.9 It accepted connections, but did not answer (a, b)',
      '-5 Marked suspected: its process is not responding',
      '0 No heartbeat for 7.5 s; probes still give the same result',
    ],
  ],
  [
    'of one that is well and drained: the decision, the order, and its last heartbeat',
    why({
      marked: [
        {
          mark: 'draining',
          ...reasonFields({ kind: 'operator', action: 'drain', by: 'ada', comment: 'disk' }),
          atUnixMs: NOW - 9000,
        },
      ],
      now: evidence(),
    }),
    ['-60 Marked healthy: its heartbeats are steady', '-9 Drained by ada: disk', '0 Last heartbeat 0.4 s ago'],
  ],
  [
    'of one that nobody watches: what was agreed',
    why({ status: 'DOWN', ...reasonFields({ kind: 'operator', action: 'evict', by: 'ada', comment: '' }) }),
    ['-60 Marked down: evicted by ada'],
  ],
  [
    'of a blocked event loop, for how long',
    why({ now: evidence({ mainLagMs: 800 }) }),
    ['-60 Marked healthy: its heartbeats are steady', '0 Its event loop has been blocked for 0.8 s'],
  ],
])('tells %s', (_, of, steps) => expect(reported(of)).toEqual(steps));
