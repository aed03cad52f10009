/** After a coordinator's restart, a member without a bus sends nothing until its agent has reconnected. */
import type { ProbeResult } from '@muster/contracts';
import { beatOf, profile, T0 } from '../testing/fixtures.js';
import { restarted } from '../testing/restarted.js';
import { ObserverRunner } from './observer-runner.js';
import { TICK_MS } from './policy.js';

/**
 * When the first verdict on a member that only the log knows is proposed. It answers its first probe, and later ones
 * have the result `later`. The bus delivers every 2 s, so it is behind when the member becomes late.
 */
function verdictAtMs(later: ProbeResult): number {
  const { observer } = restarted({ ...profile, probeUrl: 'tcp://10.0.0.1:9000' }, () => 0);
  let [ms, alarmMs, proposedMs] = [0, Infinity, Infinity];
  const runner = new ObserverRunner(observer, {
    now: () => ({ ms, unixMs: T0 + ms }),
    arm: (atMs) => void (alarmMs = atMs ?? Infinity),
    probe: (_, answer) => answer({ result: ms === 0 ? 'answered' : later, mainLagMs: 0, lateMs: 0 }),
    propose: ({ command }) => {
      if (command.kind === 'suspect' || command.kind === 'down') proposedMs = Math.min(proposedMs, ms);
    },
  });
  runner.give({ kind: 'role', isLeader: true, term: 2 });
  for (; ms < 20_000; ms += 10) {
    const beat = beatOf({ nodeId: 'self', seq: 1 + ms / 2000, sentMonoMs: ms, intervalMs: 1000 });
    if (ms % 2000 === 0) runner.give({ kind: 'beats', beats: [{ beat, count: 1 }], lane: 'bus', partition: 0 });
    if (ms >= alarmMs) {
      alarmMs = Infinity;
      runner.give({ kind: 'alarm' });
    }
    if (ms % TICK_MS === 0) runner.give({ kind: 'tick' });
  }
  return proposedMs;
}

test('a member that answers probes is not suspected', () => {
  expect(verdictAtMs('answered')).toBe(Infinity);
});

test.each(['refused', 'accepted', 'silent'] as const)('a member whose probes are %s is judged within 5 s', (result) => {
  expect(verdictAtMs(result)).toBeLessThanOrEqual(5000);
});
