import { LoneMember } from '../testing/lone-member.js';
import { type Coordinate, ORIGIN } from './coordinates.js';

/** A member whose only peer answers each ping after `rttMs`, with this coordinate. */
function afterProbes(coordinate: Coordinate | null, rttMs: (probe: number) => number): LoneMember {
  const payload = Uint8Array.of(1);
  const member = new LoneMember(['b'], { coordinates: { encode: () => payload, decode: () => coordinate } });
  member.run(60_000, ({ messages: [ping] }) => {
    if (ping?.kind !== 'ping') return;
    member.nowMs += rttMs(ping.seq);
    member.receiveFrom('b', { kind: 'ack', seq: ping.seq, payload });
  });
  return member;
}

test('the estimate approaches the round-trip time, although every other ack is delayed', () => {
  const member = afterProbes({ ...ORIGIN, error: 0 }, (probe) => (probe % 2 === 0 ? 90 : 20));
  expect(member.core.member('b')?.rttMs).toBeCloseTo(20, 0);
});

test('an ack that may have come through a helper is no measurement', () => {
  expect(afterProbes(ORIGIN, () => 600).core.member('b')?.rttMs).toBeNull();
});

test.each<[string, Coordinate | null]>([
  ['cannot be decoded', null],
  ['has other dimensions', { ...ORIGIN, positionMs: [1, 2] }],
  ['holds NaN', { ...ORIGIN, adjustmentMs: Number.NaN }],
  ['lies an hour away', { ...ORIGIN, heightMs: 3_600_000 }],
  ['has a negative error', { ...ORIGIN, error: -1.5 }],
])('a coordinate that %s is reported and ignored, and its ack counts', (_, coordinate) => {
  const member = afterProbes(coordinate, () => 1);
  expect(member.core.member('b')).toMatchObject({ condition: 'alive', rttMs: null });
  expect(member.reports).toContainEqual({ kind: 'bad-coordinate', name: 'b' });
});
