import { type Evidence, MEMBER_STATUSES } from '@muster/contracts';
import { curveOf } from './curve.js';
import { withStateLabels } from './state-labels.js';
import { actionsFor } from './actions-of.js';
import { gateSentence, termRows } from './terms.js';

describe('the curve of suspicion', () => {
  const trace = (untilMs: number) => [0, 1, 2, 3, 4].map((at) => ({ silenceMs: (untilMs * at) / 4, phi: at * 2 }));
  const evidence = (more: Partial<Evidence>) =>
    ({
      silenceMs: 500,
      phi: 1,
      suspectAfterMs: 2000,
      givenUpAfterMs: 8000,
      phiTrace: trace(2000),
      ...more,
    }) as Evidence;

  test('goes from no silence to the time at which nothing is waited for, and past the last point upwards', () => {
    expect(curveOf(evidence({}), [])).toEqual({
      path: 'M0 100L5.4 87.5L10.9 75L16.3 62.5L21.7 50L43.5 0L100 0',
      now: { x: 5.4, y: 93.8 },
      suspectX: 21.7,
      givenUpX: 87,
    });
  });

  test('of one that is silent for long stays within the drawing', () => {
    const curve = curveOf(evidence({ silenceMs: 90_000, phi: 300, phiTrace: trace(90_000) }), trace(2000));
    expect(curve?.now).toEqual({ x: 100, y: 0 });
    expect(curve?.path.match(/L/g)?.length).toBeGreaterThan(4);
  });

  test('is not drawn before the rhythm is known', () => {
    expect(curveOf(evidence({ phiTrace: [] }), [])).toBeNull();
    expect(curveOf(evidence({ suspectAfterMs: 0 }), [])).toBeNull();
  });
});

test('each state has the orders that can be carried out, and a mark can be taken back', () => {
  const words = (status: (typeof MEMBER_STATUSES)[number], ...marks: ('cordoned' | 'draining' | 'damped')[]): string =>
    actionsFor({ status, marks })
      .map(({ action }) => action)
      .join(' ');
  expect(MEMBER_STATUSES.map((status) => `${status} ${words(status)}`)).toEqual([
    'JOINING drain cordon evict',
    'HEALTHY drain cordon evict',
    'DEGRADED drain cordon evict',
    'SUSPECT drain cordon evict',
    'DOWN cordon forget',
    'LEAVING cordon evict',
    'LEFT cordon forget',
  ]);
  expect(words('HEALTHY', 'cordoned')).toBe('evict');
  expect(words('HEALTHY', 'draining')).toBe('cordon evict');
  expect(words('DOWN', 'cordoned')).toBe('forget');
  expect(words('HEALTHY', 'damped')).toBe('drain cordon evict');
});

test('the score is told in points with what was measured, without terms that have no share', () => {
  const vitals = {
    cpuProcess: 0.2,
    cpuHost: 0.97,
    memory: 0.5,
    eventLoopDelayMs: 310,
    errorRate: 0,
    checks: [{ name: 'database', ok: false }],
  };
  const healthTerms = [
    { name: 'heartbeat', value: 1, weight: 0.25 },
    { name: 'cpu', value: 0.04, weight: 0.15 },
    { name: 'memory', value: 1, weight: 0.15 },
    { name: 'eventLoop', value: 0.4, weight: 0.15 },
    { name: 'errors', value: 1, weight: 0.15 },
    { name: 'checks', value: 0, weight: 0.15 },
    { name: 'served', value: 0, weight: 0 },
  ];
  expect(
    termRows({ healthTerms, vitals }).map((row) => `${row.name} ${row.reading} ${row.points}/${row.pointsMax}`),
  ).toEqual([
    'Heartbeats  25/25',
    'CPU 97% busy 1/15',
    'Memory 50% used 15/15',
    'Event loop 310 ms late 6/15',
    'Errors none seen 15/15',
    'Checks 1 of 1 fail 0/15',
  ]);
  expect(termRows({ healthTerms: [{ name: 'errors', value: 0, weight: 0.15 }], vitals })[0]?.reading).toBe('');
});

test.each([
  [null, ''],
  [{ factor: 1, by: 'checks' }, ''],
  [{ factor: 0.5, by: 'moving' }, 'The sum is halved, because its event loop is blocked.'],
  [{ factor: 0.75, by: 'checks' }, 'The sum is lowered by 25%, because a check fails.'],
  [{ factor: 0.75, by: 'new' }, 'The sum is lowered by 25%, because of new.'],
])('the gate %j is told as: %s', (gate, sentence) => expect(gateSentence(gate)).toBe(sentence));

test('states are told in the words of the page, and names that look like them stay', () => {
  expect(
    [
      'It becomes SUSPECT after 2.7 s without a heartbeat, and DOWN at once if its process ends.',
      'or sooner when its service has 15 HEALTHY members again (now 14).',
      'An operator drained it: DOWN for repair.',
    ].map(withStateLabels),
  ).toEqual([
    'It becomes suspected after 2.7 s without a heartbeat, and down at once if its process ends.',
    'or sooner when its service has 15 healthy members again (now 14).',
    'An operator drained it: DOWN for repair.',
  ]);
});
