import { RemedyTurns } from './remedy-turns.js';

test('turns of a group come after pauses that double up to half an hour, and begin anew after a quiet hour', () => {
  const turns = new RemedyTurns(0);
  const grantedAtS = Array.from({ length: 6000 }, (_, s) => s).filter((s) => turns.ask('billing', s * 1000).granted);
  expect(grantedAtS.map((s, at) => s - (grantedAtS[at - 1] ?? 0))).toEqual([
    30, 30, 60, 120, 240, 480, 960, 1800, 1800,
  ]);
  expect(turns.ask('mail', 6_000_000).granted).toBe(true);
  expect(turns.ask('billing', 12_000_000)).toEqual({ granted: true, waitMs: 30_000 });
});
