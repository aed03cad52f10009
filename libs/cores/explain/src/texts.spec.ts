import type { Reason } from '@muster/contracts';
import {
  asSentence,
  formatCount,
  formatDuration,
  formatNames,
  formatSeconds,
  formatShort,
  formatZone,
  reasonFields,
} from '@muster/wording';
import { brakeHappened, formatBriefly, happened, happenedTogether } from './event.js';

test.each([
  [400, '0.4 s', '0 s', '400 ms'],
  [8040, '8.0 s', '8 s', '8.0 s'],
  [12_400, '12 s', '12 s', '12 s'],
  [180_000, '3 min', '3 min', '3 min'],
  [18_000_000, '5 h', '5 h', '5 h'],
  [200_000_000, '2 d', '2 d', '2 d'],
  [-5, '0.0 s', '0 s', '0 ms'],
])('%d ms is %s, in whole seconds %s', (ms, duration, seconds, short) => {
  expect([formatDuration(ms), formatSeconds(ms), formatShort(ms)]).toEqual([duration, seconds, short]);
});

test('counts, names and zones read like prose', () => {
  expect([formatCount(1, 'member'), formatCount(1_234_567, 'member')]).toEqual(['1 member', '1,234,567 members']);
  expect([['a'], ['a', 'b'], ['a', 'b', 'c'], ['a', 'b', 'c', 'd']].map((names) => formatNames(names))).toEqual([
    'a',
    'a and b',
    'a, b and c',
    'a, b and 2 more',
  ]);
  expect([formatZone('zone-b'), formatZone('eu-1'), formatZone(null)]).toEqual(['zone-b', 'zone eu-1', 'the cluster']);
  expect([asSentence('new kernel'), asSentence(' Why? '), asSentence('')]).toEqual(['New kernel.', 'Why?', '']);
});

test.each<[Reason, string]>([
  [{ kind: 'crashed', seenBy: [], hasHungUp: false, silenceMs: 0 }, 'its process has ended'],
  [{ kind: 'stalled', seenBy: [], silenceMs: 0 }, 'its process is not responding'],
  [{ kind: 'blocked', forMs: 800 }, 'its event loop has been blocked for 0.8 s'],
  [{ kind: 'silent', seenBy: [], hasHungUp: false, silenceMs: 2500, phi: 8 }, 'no heartbeat for 2.5 s'],
  [{ kind: 'lossy', probes: 9, answered: 1 }, 'most of its heartbeats are being lost'],
  [{ kind: 'score', score: 55 }, 'health score 55'],
  [{ kind: 'score', score: 55, symptom: { kind: 'cpu', reading: 0.97 } }, 'its CPU is 97% busy'],
  [
    { kind: 'operator', action: 'evict', by: 'ada', comment: 'no heartbeat for 3 s' },
    'evicted by ada: no heartbeat for 3 s',
  ],
  [{ kind: 'first-heartbeat' }, 'a new member'],
  [{ kind: 'returned', after: 'LEFT' }, 'started again'],
  [{ kind: 'returned', after: 'DOWN' }, 'started again after it was down'],
  [{ kind: 'restarted' }, 'restarted'],
  [{ kind: 'restarted-unannounced', was: 'HEALTHY' }, 'restarted without leaving'],
  [{ kind: 'refuted' }, 'was marked down, and sends heartbeats again'],
  [{ kind: 'responsive', to: 'heartbeats' }, 'sends heartbeats again'],
  [{ kind: 'responsive', to: 'probes' }, 'responds again'],
  [{ kind: 'stable', forMs: 30000 }, 'its heartbeats are steady'],
  [{ kind: 'steady', beats: 3 }, 'its heartbeats are steady'],
  [{ kind: 'leaving' }, 'is shutting down'],
  [{ kind: 'left' }, 'shut down'],
  [{ kind: 'shut-down', silenceMs: 3000 }, 'shut down'],
  [{ kind: 'killed' }, 'ignored a request to stop, and was killed'],
  [{ kind: 'text', text: 'something new' }, 'something new'],
  [{ kind: 'operator', action: 'evict', by: 'ada:\n\u001b[31m‮kcis', comment: '' }, 'evicted by ada: [31mkcis'],
])('%j reads: %s', (reason, text) => {
  expect(formatBriefly(reason)).toBe(text);
});

test('history says what an order was, what a state rests on, and when one recovered', () => {
  const action: Reason = { kind: 'operator', action: 'drain', by: 'ada', comment: 'new kernel' };
  expect(
    happened({
      from: 'HEALTHY',
      to: 'HEALTHY',
      ...reasonFields({ kind: 'steady', beats: 3 }),
      update: '',
      updateFacts: action,
    }),
  ).toBe('drained by ada: new kernel');
  expect(happened({ from: 'DEGRADED', to: 'HEALTHY', ...reasonFields({ kind: 'score', score: 82 }) })).toBe(
    'recovered',
  );
  expect(
    happened({
      from: 'HEALTHY',
      to: 'SUSPECT',
      ...reasonFields({ kind: 'silent', seenBy: [], hasHungUp: false, silenceMs: 2500, phi: 8 }),
    }),
  ).toBe('no heartbeat for 2.5 s');
});

test.each<[Reason, string]>([
  [{ kind: 'first-heartbeat' }, 'new members'],
  [{ kind: 'crashed', seenBy: [], hasHungUp: false, silenceMs: 0 }, 'their processes have ended'],
  [{ kind: 'stalled', seenBy: [], silenceMs: 0 }, 'their processes are not responding'],
  [{ kind: 'blocked', forMs: 800 }, 'their event loops have been blocked for 0.8 s'],
  [{ kind: 'lossy', probes: 0, answered: 0 }, 'most of their heartbeats are being lost'],
  [{ kind: 'steady', beats: 3 }, 'their heartbeats are steady'],
  [{ kind: 'score', score: 5, symptom: { kind: 'cpu', reading: 0.97 } }, 'their CPUs are 97% busy'],
  [{ kind: 'score', score: 5, symptom: { kind: 'memory', reading: 0.98 } }, 'they use 98% of their memory'],
  [{ kind: 'score', score: 5, symptom: { kind: 'errors', reading: 0.12 } }, '12% of their operations fail'],
  [{ kind: 'returned', after: 'DOWN' }, 'started again after they were down'],
  [{ kind: 'refuted' }, 'were marked down, and send heartbeats again'],
  [{ kind: 'responsive', to: 'probes' }, 'respond again'],
  [{ kind: 'leaving' }, 'are shutting down'],
  [{ kind: 'silent', seenBy: [], hasHungUp: false, silenceMs: 2500 }, 'no heartbeat for 2.5 s'],
  [{ kind: 'operator', action: 'evict', by: 'is', comment: 'its disk' }, 'evicted by is: its disk'],
])('%j reads of several: %s', (reason, text) =>
  expect(happenedTogether({ from: null, to: 'SUSPECT', ...reasonFields(reason) })).toBe(text),
);

test('history says what happened to a brake', () => {
  const brake = {
    zone: 'zone-b',
    ...reasonFields({ kind: 'mass-silence', silent: 35, members: 40, zone: 'zone-b' }),
    nodeIds: [],
  };
  expect(brakeHappened('engaged', brake, { kind: 'text', text: '' })).toBe(
    '35 of 40 members of zone-b stopped sending heartbeats at once. None of them is marked down for missing heartbeats alone.',
  );
  expect(brakeHappened('grown', brake, { kind: 'text', text: '38 of 40' })).toBe(
    'More members of zone-b stopped sending heartbeats: 38 of 40.',
  );
  expect(brakeHappened('released', brake, { kind: 'text', text: 'most are back' })).toBe(
    'Members of zone-b can be marked down again: most are back.',
  );
});
