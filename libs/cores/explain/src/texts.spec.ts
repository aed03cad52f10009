import {
  asSentence,
  formatCount,
  formatDuration,
  formatNames,
  formatSeconds,
  formatShort,
  formatZone,
} from '@muster/wording';
import { formatReason } from './cause.js';
import { brakeHappened, happened, happenedTogether } from './event.js';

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

test.each([
  ['process is gone: connection refused, as a saw', 'its process has ended'],
  ['process does not run: connection accepted and not answered', 'its process is not responding'],
  ['its main loop has not moved for 0.8 s', 'its event loop has been blocked for 0.8 s'],
  ['no heartbeat for 2.5 s (phi 8.0)', 'no heartbeat for 2.5 s'],
  ['its beats are lost again and again, and 1 of 9 probes were answered', 'most of its heartbeats are being lost'],
  ['health score 55', 'health score 55'],
  ['health score 55: its CPU is 97% busy', 'its CPU is 97% busy'],
  ['evicted by ada: no heartbeat for 3 s', 'evicted by ada: no heartbeat for 3 s'],
  ['first beat', 'a new member'],
  ['back after LEFT', 'started again'],
  ['back after DOWN', 'started again after it was down'],
  ['restarted', 'restarted'],
  ['restarted without a word while HEALTHY', 'restarted without leaving'],
  ['beats again after it was taken for dead', 'was marked down, and sends heartbeats again'],
  ['beats again', 'sends heartbeats again'],
  ['answers probes', 'responds again'],
  ['stable for 30.0 s', 'its heartbeats are steady'],
  ['3 beats in a row', 'its heartbeats are steady'],
  ['announced that it leaves', 'is shutting down'],
  ['left', 'shut down'],
  ['leaving, then silent for 3.0 s', 'shut down'],
  ['killed after it ignored a request to stop', 'ignored a request to stop, and was killed'],
  ['something new', 'something new'],
  ['evicted by ada:\n\u001b[31m\u202Ekcis', 'evicted by ada: [31mkcis'],
])('%s reads: %s', (reason, text) => {
  expect(formatReason(reason)).toBe(text);
});

test('history says what an order was, what a state rests on, and when one recovered', () => {
  const action = 'drained by ada: new kernel';
  expect(happened({ from: 'HEALTHY', to: 'HEALTHY', reason: '3 beats in a row', update: action })).toBe(action);
  expect(happened({ from: 'DEGRADED', to: 'HEALTHY', reason: 'health score 82' })).toBe('recovered');
  expect(happened({ from: 'HEALTHY', to: 'SUSPECT', reason: 'no heartbeat for 2.5 s (phi 8.0)' })).toBe(
    'no heartbeat for 2.5 s',
  );
});

test.each([
  ['first beat', 'new members'],
  ['process is gone: x', 'their processes have ended'],
  ['process does not run: x', 'their processes are not responding'],
  ['its main loop has not moved for 0.8 s', 'their event loops have been blocked for 0.8 s'],
  ['its beats are lost again and again', 'most of their heartbeats are being lost'],
  ['3 beats in a row', 'their heartbeats are steady'],
  ['health score 5: its CPU is 97% busy', 'their CPUs are 97% busy'],
  ['health score 5: it uses 98% of its memory', 'they use 98% of their memory'],
  ['health score 5: 12% of its operations fail', '12% of their operations fail'],
  ['back after DOWN', 'started again after they were down'],
  ['beats again after it was taken for dead', 'were marked down, and send heartbeats again'],
  ['answers probes', 'respond again'],
  ['announced that it leaves', 'are shutting down'],
  ['no heartbeat for 2.5 s', 'no heartbeat for 2.5 s'],
  ['evicted by is: its disk', 'evicted by is: its disk'],
])('%s reads of several: %s', (reason, text) =>
  expect(happenedTogether({ from: null, to: 'SUSPECT', reason })).toBe(text),
);

test('history says what happened to a brake', () => {
  const brake = { zone: 'zone-b', reason: '35 of 40 members of zone-b are silent at once', nodeIds: [] };
  expect(brakeHappened('engaged', brake, '')).toBe(
    '35 of 40 members of zone-b stopped sending heartbeats at once. None of them is marked down for missing heartbeats alone.',
  );
  expect(brakeHappened('grown', brake, '38 of 40')).toBe(
    'More members of zone-b stopped sending heartbeats: 38 of 40.',
  );
  expect(brakeHappened('released', brake, 'most are back')).toBe(
    'Members of zone-b can be marked down again: most are back.',
  );
});
