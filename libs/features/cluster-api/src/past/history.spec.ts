import type { MemberStatus } from '@muster/contracts';
import { historyOf, minutesOf, type Turn } from './history.js';

const MINUTE = 60_000;
/** Half past a whole minute. */
const NOW = 1_766_028_000_000 + MINUTE / 2;
const turn = (
  minutesAgo: number,
  nodeId: string,
  from: MemberStatus | null | undefined,
  to: MemberStatus | null,
): Turn => ({
  nodeId,
  atUnixMs: NOW - minutesAgo * MINUTE,
  ...(from === undefined ? {} : { from }),
  to,
});
const history = (minutes: number, turns: readonly Turn[], now: Readonly<Record<string, MemberStatus>>) =>
  historyOf({
    turns,
    now: Object.entries(now).map(([nodeId, status]) => ({ nodeId, status })),
    nowUnixMs: NOW,
    minutes,
  });

test('each minute shows the most members at once that were not well in it, the running one last', () => {
  const turns = [
    turn(9, 'a', null, 'HEALTHY'),
    turn(4, 'a', 'HEALTHY', 'SUSPECT'),
    turn(3.9, 'b', 'HEALTHY', 'DEGRADED'),
    turn(3, 'a', 'SUSPECT', 'DOWN'),
    turn(1, 'b', 'DEGRADED', 'HEALTHY'),
  ];
  expect(history(6, turns, { a: 'DOWN', b: 'HEALTHY' })).toEqual({
    fromUnixMs: NOW - MINUTE / 2 - 5 * MINUTE,
    stepMs: MINUTE,
    notWell: [0, 2, 2, 2, 2, 1],
    down: [0, 0, 1, 1, 1, 1],
  });
});

test('a member that is forgotten meanwhile counts for as long as it was DOWN', () => {
  const turns = [turn(5, 'a', 'HEALTHY', 'DOWN'), turn(2, 'a', undefined, null), turn(1, 'b', undefined, null)];
  expect(history(5, turns, {}).down).toEqual([1, 1, 1, 0, 0]);
});

test('of what is forgotten nothing is said, and with no changes at all only what is so now', () => {
  expect(history(4, [turn(2, 'a', 'HEALTHY', 'DOWN')], { a: 'DOWN' }).down).toEqual([null, 1, 1, 1]);
  expect(history(3, [], { a: 'DOWN' }).notWell).toEqual([null, null, 1]);
});

test('a long time is told in at most sixty steps, all of one length', () => {
  const { stepMs, notWell, fromUnixMs } = history(1440, [turn(2000, 'a', null, 'HEALTHY')], { a: 'HEALTHY' });
  expect([stepMs, notWell.length, fromUnixMs % stepMs]).toEqual([24 * MINUTE, 60, 0]);
});

test('an hour is told unless another time is asked for; what makes no sense is refused', () => {
  expect([minutesOf('/cluster/history'), minutesOf('/cluster/history?minutes=5')]).toEqual([60, 5]);
  for (const minutes of ['0', '-5', '1441', 'ten', '1.5'])
    expect(() => minutesOf(`/?minutes=${minutes}`)).toThrow(
      `minutes is '${minutes}': give a whole number from 1 to 1440`,
    );
});
