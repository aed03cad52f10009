/**
 * The router against round robin, on virtual time: seeded mixes of members and requests, and the known hard cases.
 *
 * @slow
 */
import { listBreaches } from '../testing/mix-properties.js';
import { HEALTHY, type Mix } from '../testing/mix.js';
import { playMix } from '../testing/play-mix.js';

const SEEDS = [1, 2, 3, 4, 5];
const play = (seed: number, facts: Partial<Mix> & Pick<Mix, 'members'>) => {
  const usual = { perSecond: 20, requestCount: 1500, latencyMs: 20, badShare: 0, postShare: 0, retryOn: [] };
  return playMix({ seed, badKind: 'error', ...usual, ...facts }, 'router');
};
const shareOf = (index: number, { goodByMember, goodCount }: ReturnType<typeof play>) =>
  (goodByMember[index] ?? 0) / goodCount;

test('in 200 mixes, the router completes about as much as round robin or more, and loads equal members equally', () => {
  expect(Array.from({ length: 200 }, (_, index) => listBreaches(index + 1)).flat()).toEqual([]);
});

describe.each(SEEDS)('seed %d', (seed) => {
  test('a member that answers some requests with 429 gets fewer, but is neither named nor taken out', () => {
    const played = play(seed, { members: [{ behaviour: 'throttling', faultShare: 0.5 }, HEALTHY, HEALTHY] });
    expect(shareOf(0, played)).toBeGreaterThan(0.01);
    expect(shareOf(0, played)).toBeLessThan(0.2);
    expect(played.named.size).toBe(0);
  });

  test('a member that answers some requests with 429 loses none to a peer that answers all with 401', () => {
    const members = [
      { behaviour: 'throttling', faultShare: 0.3 },
      { behaviour: 'refusing', faultShare: 1 },
    ] as const;
    expect(shareOf(0, play(seed, { members }))).toBeGreaterThan(0.45);
  });

  test('a member that answers most requests with 429 loses none to a peer that drops all', () => {
    const members = [
      { behaviour: 'throttling', faultShare: 0.6 },
      { behaviour: 'dropping', faultShare: 1 },
    ] as const;
    expect(shareOf(0, play(seed, { members, badKind: 'drop', badShare: 0.6 }))).toBeGreaterThan(0.45);
  });

  test('a member that fails some requests is named, and loses none to a peer that answers all with 401', () => {
    const members = [
      { behaviour: 'failing', faultShare: 0.6 },
      { behaviour: 'refusing', faultShare: 1 },
    ] as const;
    const played = play(seed, { members });
    expect(shareOf(0, played)).toBeGreaterThan(0.45);
    expect([...played.named]).toEqual([0]);
  });

  test.each([
    { what: 'a GET that every member drops', badKind: 'drop', postShare: 0 },
    { what: 'a POST that every member drops', badKind: 'drop', postShare: 1 },
    { what: 'a request that is retried for its 500', badKind: 'error', postShare: 0 },
    { what: 'a throttled customer', badKind: 'throttled', postShare: 0 },
  ] as const)('$what moves no traffic', ({ badKind, postShare }) => {
    const played = play(seed, { members: [HEALTHY, HEALTHY], badKind, badShare: 0.15, postShare, retryOn: [429, 500] });
    expect(shareOf(0, played)).toBeGreaterThan(0.4);
    expect(shareOf(0, played)).toBeLessThan(0.6);
    expect(played.named.size).toBe(0);
  });

  test('if every member drops most requests, all are named, although each request is retried', () => {
    const facts = { members: [HEALTHY, HEALTHY], badKind: 'drop', badShare: 0.9, perSecond: 1 } as const;
    expect(play(seed, { ...facts, requestCount: 60 }).named.size).toBe(2);
  });
});
