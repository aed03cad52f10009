import { MEMBER_MARKS, MEMBER_STATUSES, type MemberStatusView } from '@muster/contracts';
import { briefly, type Listed, stateOf } from './brief.js';

const NOW = 1_795_218_053_000;
const member = (more: Partial<Listed>): Listed => ({
  status: 'HEALTHY',
  reason: '3 beats in a row',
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
const score = 'health score 55';
const silent = 'no heartbeat for 2.5 s (phi 8.0), no answer to coordinator-1';
const stopped =
  'process does not run: connection accepted and not answered, as a saw, no heartbeat for 2.5 s (phi 7.4)';
const gone = 'process is gone: its lane was closed, connection refused, as a, b saw, no heartbeat for 0.4 s (phi 0.1)';

const cases: ReadonlyArray<readonly [string, Partial<Listed>, string]> = [
  ['healthy', {}, 'Its heartbeats arrive on time.'],
  [
    'degraded by a failing check',
    {
      status: 'DEGRADED',
      reason: score,
      vitals: vitals({ checks: [{ name: 'database', ok: false, detail: 'timeout' }] }),
    },
    'The check "database" fails: timeout. It gets fewer requests.',
  ],
  [
    'degraded by a busy CPU',
    { status: 'DEGRADED', reason: score, vitals: vitals({ cpuHost: 0.97 }), healthTerms: [term('cpu', 0.04)] },
    'The CPU of its host is 97% busy. It gets fewer requests.',
  ],
  [
    'degraded by its event loop',
    {
      status: 'DEGRADED',
      reason: score,
      vitals: vitals({ eventLoopDelayMs: 310 }),
      healthTerms: [term('eventLoop', 0.4)],
    },
    'Its event loop lags by 310 ms. It gets fewer requests.',
  ],
  [
    'degraded by memory',
    { status: 'DEGRADED', reason: score, vitals: vitals({ memory: 0.98 }), healthTerms: [term('memory', 0.1)] },
    'It uses 98% of its memory. It gets fewer requests.',
  ],
  [
    'degraded by errors, which weigh more than load',
    {
      status: 'DEGRADED',
      reason: score,
      vitals: vitals({ errorRate: 0.12 }),
      healthTerms: [term('cpu', 0.2), term('errors', 0.4)],
      healthGate: { factor: 0.7, by: 'errors' },
    },
    '12% of its operations fail. It gets fewer requests.',
  ],
  [
    'degraded, where only terms are known',
    { status: 'DEGRADED', reason: score, healthTerms: [term('heartbeat', 0.2)] },
    'Its heartbeats are irregular. It gets fewer requests.',
  ],
  [
    'degraded, where only the score is known',
    { status: 'DEGRADED', reason: score },
    'Its health score is 55 of 100. It gets fewer requests.',
  ],
  [
    'degraded, with what was agreed on',
    { status: 'DEGRADED', reason: 'health score 55: the check "disk" fails: full!' },
    'The check "disk" fails: full! It gets fewer requests.',
  ],
  [
    'degraded, where a slim stream names the check and the reason what it says',
    {
      status: 'DEGRADED',
      reason: 'health score 55: the check "disk" fails: full',
      worst: { term: 'checks', check: 'disk' },
    },
    'The check "disk" fails: full. It gets fewer requests.',
  ],
  [
    'degraded, where another check fails by now',
    {
      status: 'DEGRADED',
      reason: 'health score 55: the check "disk" fails: full',
      worst: { term: 'checks', check: 'data\nbase' },
    },
    'The check "data base" fails. It gets fewer requests.',
  ],
  [
    'degraded, where a slim stream names the reading',
    { status: 'DEGRADED', reason: score, worst: { term: 'eventLoop' } },
    'Its event loop is lagging. It gets fewer requests.',
  ],
  [
    'degraded, not reached by requests',
    { status: 'DEGRADED', reason: 'gateway-1 cannot connect to http://10.0.0.7:80: nobody listens there' },
    'Requests do not reach it: gateway-1 cannot connect to http://10.0.0.7:80: connection refused.',
  ],
  [
    'suspected, stopped',
    { status: 'SUSPECT', reason: stopped, next: { status: 'DOWN', atUnixMs: NOW + 8000 } },
    'Its process exists but is not responding. It will be marked down in 8 s unless it responds.',
  ],
  [
    'suspected, with a blocked event loop',
    { status: 'SUSPECT', reason: 'its main loop has not moved for 0.8 s' },
    'Its process exists but is not responding.',
  ],
  [
    'suspected, silent',
    { status: 'SUSPECT', reason: silent },
    'It has sent no heartbeat for 5 s, and is being probed.',
  ],
  [
    'suspected, with lossy ways',
    { status: 'SUSPECT', reason: 'its beats are lost again and again, and 1 of 9 probes were answered' },
    'It responds, but most of its heartbeats are being lost.',
  ],
  ['down, ended', { status: 'DOWN', reason: gone }, 'Its process has ended: its host is up and refuses connections.'],
  ['down, frozen', { status: 'DOWN', reason: stopped }, 'Its process was unresponsive for too long.'],
  ['down, silent', { status: 'DOWN', reason: silent }, 'It is unreachable.'],
  ['down without coordinators', { status: 'DOWN', reason: 'no beat for 30.0 s' }, 'It is unreachable.'],
  ['evicted', { status: 'DOWN', reason: 'evicted by ada: sick' }, 'Evicted by ada: sick.'],
  ['down for a reason that is new to us', { status: 'DOWN', reason: 'a new rule' }, 'A new rule.'],
  [
    'joining for the first time',
    { status: 'JOINING', reason: 'first beat', next: { status: 'HEALTHY', atUnixMs: NOW + 20_000 } },
    'It is new. It gets its full share of requests in 20 s if its heartbeats stay steady.',
  ],
  [
    'joining again',
    { status: 'JOINING', reason: 'back after DOWN' },
    'It has restarted. It gets few requests until its heartbeats have been steady for a while.',
  ],
  [
    'leaving',
    { status: 'LEAVING', reason: 'announced that it leaves' },
    'It is shutting down: it finishes its work and gets no new requests.',
  ],
  ['left', { status: 'LEFT', reason: 'left' }, 'It shut down cleanly.'],
  [
    'drained, with who did it',
    { marks: ['draining'], marked: [{ mark: 'draining', reason: 'drained by ada: new kernel' }] },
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
  expect(MEMBER_STATUSES.map((status) => stateOf({ status }))).toEqual([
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
      expect(briefly(member({ status, marks, reason: 'x' }), NOW)).toMatch(/^[A-Z].*\.$/);
});

test('a mark is told of one that runs; a fault comes first', () => {
  expect(stateOf({ status: 'DEGRADED', marks: ['draining'] })).toBe('out of rotation');
  expect(stateOf({ status: 'DOWN', marks: ['damped'] })).toBe('down');
  expect(stateOf({ status: 'SUSPECT', marks: ['cordoned'] })).toBe('suspected');
});
