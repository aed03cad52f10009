import { MEMBER_MARKS, MEMBER_STATUSES, type MemberStatusView, type Reason } from '@muster/contracts';
import { reasonFields } from '@muster/wording';
import { briefly, type Listed, stateOf } from './brief.js';

const NOW = 1_795_218_053_000;
const member = (more: Partial<Listed>): Listed => ({
  status: 'HEALTHY',
  ...reasonFields({ kind: 'steady', beats: 3 }),
  changedAtUnixMs: NOW - 2000,
  marks: [],
  ...more,
});
const vitals = (more: Partial<NonNullable<MemberStatusView['vitals']>>): NonNullable<MemberStatusView['vitals']> => ({
  cpuProcess: 0.1,
  cpuHost: 0.2,
  memory: 0.3,
  eventLoopDelayMs: 11,
  errorRate: 0,
  checks: [],
  ...more,
});
const term = (name: string, value: number) => ({ name, value, weight: 0.15 });
const score: Reason = { kind: 'score', score: 55 };
const silent: Reason = { kind: 'silent', seenBy: ['coordinator-1'], hasHungUp: false, silenceMs: 2500, phi: 8 };
const stopped: Reason = { kind: 'stalled', seenBy: ['a'], silenceMs: 2500, phi: 7.4 };
const gone: Reason = { kind: 'crashed', seenBy: ['a', 'b'], hasHungUp: true, silenceMs: 400, phi: 0.1 };

const cases: ReadonlyArray<readonly [string, Partial<Listed>, string]> = [
  ['healthy', {}, 'Its heartbeats arrive on time.'],
  [
    'degraded by a failing check',
    {
      status: 'DEGRADED',
      ...reasonFields(score),
      vitals: vitals({ checks: [{ name: 'database', ok: false, detail: 'timeout' }] }),
    },
    'The check "database" fails: timeout. It gets fewer requests.',
  ],
  [
    'degraded by a busy CPU',
    { status: 'DEGRADED', ...reasonFields(score), vitals: vitals({ cpuHost: 0.97 }), healthTerms: [term('cpu', 0.04)] },
    'The CPU of its host is 97% busy. It gets fewer requests.',
  ],
  [
    'degraded by its event loop',
    {
      status: 'DEGRADED',
      ...reasonFields(score),
      vitals: vitals({ eventLoopDelayMs: 310 }),
      healthTerms: [term('eventLoop', 0.4)],
    },
    'Its event loop lags by 310 ms. It gets fewer requests.',
  ],
  [
    'degraded by memory',
    {
      status: 'DEGRADED',
      ...reasonFields(score),
      vitals: vitals({ memory: 0.98 }),
      healthTerms: [term('memory', 0.1)],
    },
    'It uses 98% of its memory. It gets fewer requests.',
  ],
  [
    'degraded by errors, which weigh more than load',
    {
      status: 'DEGRADED',
      ...reasonFields(score),
      vitals: vitals({ errorRate: 0.12 }),
      healthTerms: [term('cpu', 0.2), term('errors', 0.4)],
      healthGate: { factor: 0.7, by: 'errors' },
    },
    '12% of its operations fail. It gets fewer requests.',
  ],
  [
    'degraded, where only terms are known',
    { status: 'DEGRADED', ...reasonFields(score), healthTerms: [term('heartbeat', 0.2)] },
    'Its heartbeats are irregular. It gets fewer requests.',
  ],
  [
    'degraded, where only the score is known',
    { status: 'DEGRADED', ...reasonFields(score) },
    'Its health score is 55 of 100. It gets fewer requests.',
  ],
  [
    'degraded, with what was agreed on',
    {
      status: 'DEGRADED',
      ...reasonFields({ kind: 'score', score: 55, symptom: { kind: 'check', name: 'disk', detail: 'full!' } }),
    },
    'The check "disk" fails: full! It gets fewer requests.',
  ],
  [
    'degraded, where a slim stream names the check and the reason what it says',
    {
      status: 'DEGRADED',
      ...reasonFields({ kind: 'score', score: 55, symptom: { kind: 'check', name: 'disk', detail: 'full' } }),
      worst: { term: 'checks', check: 'disk' },
    },
    'The check "disk" fails: full. It gets fewer requests.',
  ],
  [
    'degraded, where another check fails by now',
    {
      status: 'DEGRADED',
      ...reasonFields({ kind: 'score', score: 55, symptom: { kind: 'check', name: 'disk', detail: 'full' } }),
      worst: { term: 'checks', check: 'data\nbase' },
    },
    'The check "data base" fails. It gets fewer requests.',
  ],
  [
    'degraded, where a slim stream names the reading',
    { status: 'DEGRADED', ...reasonFields(score), worst: { term: 'eventLoop' } },
    'Its event loop is lagging. It gets fewer requests.',
  ],
  [
    'degraded, not reached by requests',
    {
      status: 'DEGRADED',
      ...reasonFields({
        kind: 'failing',
        fault: { kind: 'unreached', by: ['gateway-1'], url: 'http://10.0.0.7:80', why: 'refused' },
      }),
    },
    'Requests do not reach it: gateway-1 cannot connect to http://10.0.0.7:80: connection refused.',
  ],
  [
    'suspected, stopped',
    { status: 'SUSPECT', ...reasonFields(stopped), next: { status: 'DOWN', atUnixMs: NOW + 8000 } },
    'Its process exists but is not responding. It will be marked down in 8 s unless it responds.',
  ],
  [
    'suspected, with a blocked event loop',
    { status: 'SUSPECT', ...reasonFields({ kind: 'blocked', forMs: 800 }) },
    'Its process exists but is not responding.',
  ],
  [
    'suspected, silent',
    { status: 'SUSPECT', ...reasonFields(silent) },
    'It has sent no heartbeat for 5 s, and is being probed.',
  ],
  [
    'suspected, with lossy ways',
    { status: 'SUSPECT', ...reasonFields({ kind: 'lossy', probes: 9, answered: 1 }) },
    'It responds, but most of its heartbeats are being lost.',
  ],
  [
    'down, ended',
    { status: 'DOWN', ...reasonFields(gone) },
    'Its process has ended: its host is up and refuses connections.',
  ],
  ['down, frozen', { status: 'DOWN', ...reasonFields(stopped) }, 'Its process was unresponsive for too long.'],
  ['down, silent', { status: 'DOWN', ...reasonFields(silent) }, 'It is unreachable.'],
  [
    'down without coordinators',
    { status: 'DOWN', ...reasonFields({ kind: 'silent', seenBy: [], hasHungUp: false, silenceMs: 30000 }) },
    'It is unreachable.',
  ],
  [
    'evicted',
    { status: 'DOWN', ...reasonFields({ kind: 'operator', action: 'evict', by: 'ada', comment: 'sick' }) },
    'Evicted by ada: sick.',
  ],
  [
    'down for a reason that is new to us',
    { status: 'DOWN', reason: 'a new rule', reasonFacts: { kind: 'of-a-later-release' } as never },
    'A new rule.',
  ],
  [
    'joining for the first time',
    {
      status: 'JOINING',
      ...reasonFields({ kind: 'first-heartbeat' }),
      next: { status: 'HEALTHY', atUnixMs: NOW + 20_000 },
    },
    'It is new. It gets its full share of requests in 20 s if its heartbeats stay steady.',
  ],
  [
    'joining again',
    { status: 'JOINING', ...reasonFields({ kind: 'returned', after: 'DOWN' }) },
    'It has restarted. It gets few requests until its heartbeats have been steady for a while.',
  ],
  [
    'leaving',
    { status: 'LEAVING', ...reasonFields({ kind: 'leaving' }) },
    'It is shutting down: it finishes its work and gets no new requests.',
  ],
  ['left', { status: 'LEFT', ...reasonFields({ kind: 'left' }) }, 'It shut down cleanly.'],
  [
    'drained, with who did it',
    {
      marks: ['draining'],
      marked: [
        { mark: 'draining', ...reasonFields({ kind: 'operator', action: 'drain', by: 'ada', comment: 'new kernel' }) },
      ],
    },
    'It was drained by ada: new kernel. It finishes its work and gets no new requests while others can take them.',
  ],
  [
    'cordoned',
    { marks: ['cordoned'] },
    'An operator cordoned it. It gets no requests while others can take them, also after a restart.',
  ],
  [
    'damped',
    { status: 'JOINING', marks: ['damped'] },
    'It is flapping: it failed several times in a short while. Until it has been steady for some time, it gets requests only if no other member can take them.',
  ],
];
test.each(cases)('%s', (_, more, sentence) => expect(briefly(member(more), NOW)).toBe(sentence));

test('each state has a word, and no sentence is empty', () => {
  expect(MEMBER_STATUSES.map((status) => stateOf({ status, marks: [] }))).toEqual([
    'joining',
    'healthy',
    'degraded',
    'suspected',
    'down',
    'leaving',
    'left',
  ]);
  for (const status of MEMBER_STATUSES)
    for (const marks of [[], ...MEMBER_MARKS.map((mark) => [mark])])
      expect(briefly(member({ status, marks, ...reasonFields({ kind: 'text', text: 'x' }) }), NOW)).toMatch(
        /^[A-Z].*\.$/,
      );
});

test('a mark is told of one that runs; a fault comes first', () => {
  expect(stateOf({ status: 'DEGRADED', marks: ['draining'] })).toBe('out of rotation');
  expect(stateOf({ status: 'DOWN', marks: ['damped'] })).toBe('down');
  expect(stateOf({ status: 'SUSPECT', marks: ['cordoned'] })).toBe('suspected');
});
