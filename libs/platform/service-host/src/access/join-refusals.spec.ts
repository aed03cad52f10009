import { TURNED_AWAY_GAP_MS, turnedAwaySchema } from '@muster/contracts';
import { JoinRefusals } from './join-refusals.js';

test('a flood from many addresses makes one entry for each reason, which ends after a pause', () => {
  let nowMs = 0;
  const refusals = new JoinRefusals(() => nowMs);
  for (; nowMs < 5000; nowMs++)
    refusals.note({
      code: 'UNAUTHENTICATED',
      hasToken: nowMs % 2 === 0,
      address: `::ffff:10.0.${nowMs >> 8}.${nowMs & 255}`,
    });
  expect(refusals.reports().map((report) => turnedAwaySchema.parse(report))).toMatchObject([
    { reason: 'unknown-token', streak: 2500, streakMs: 5000, addresses: ['10.0.19.130', '10.0.19.132', '10.0.19.134'] },
    { reason: 'no-token', streak: 2500, lastMs: 1 },
  ]);
  nowMs += TURNED_AWAY_GAP_MS;
  expect(refusals.reports()).toEqual([]);
});

test('a server that starts or stops refuses nobody for good', () => {
  const refusals = new JoinRefusals();
  for (const code of ['STARTING', 'COORDINATOR_ENDING']) refusals.note({ code, hasToken: true, address: '10.0.0.1' });
  expect(refusals.reports()).toEqual([]);
});
