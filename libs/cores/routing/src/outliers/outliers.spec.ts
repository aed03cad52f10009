/**
 * Members that refuse what their peers serve, and the harmless situations that look like that.
 *
 * @slow
 */
import { type Outcome, playRefusals, type Scene, type Visit } from '../../testing/refusals.js';

const FAULT_AT_MS = 3000;
const FOUR = { memberCount: 4, perSecond: 100, seconds: 33 };
const isFaulty = ({ atMs }: Visit): boolean => atMs >= FAULT_AT_MS;
const firstAnswers =
  (status: number, count = 1): Scene['statusOf'] =>
  (member, visit) =>
    member < count && isFaulty(visit) ? status : 200;

const countRefused = ({ answers }: Outcome): number => answers.filter(({ status }) => status >= 400).length;
function shareOf(member: number, { answers }: Outcome, isCounted: (visit: Visit) => boolean = isFaulty): number {
  const counted = answers.filter(({ visit }) => isCounted(visit));
  return counted.filter((answer) => answer.member === member).length / counted.length;
}

describe.each([1, 2, 3])('seed %d', (seed) => {
  const play = (scene: Partial<Scene> & Pick<Scene, 'statusOf'>): Outcome => playRefusals({ ...FOUR, ...scene }, seed);

  test.each([401, 403, 404, 429, 500])(
    'one of four that answers %d costs at most 15 of 3,000, and is named',
    (status) => {
      const outcome = play({ statusOf: firstAnswers(status) });
      expect(countRefused(outcome)).toBeLessThanOrEqual(15);
      expect([...outcome.named]).toEqual([0]);
    },
  );

  test.each<[string, Partial<Scene>]>([
    ['has one peer', { memberCount: 2 }],
    ["is alone in the caller's zone", { isZoned: true }],
    ['has callers bound to it', { callerOf: ({ index }) => `caller-${index % 200}` }],
    ['has refused since the router began', { statusOf: (member) => (member === 0 ? 401 : 200) }],
    [
      'refuses a third',
      { statusOf: (member, visit) => (member === 0 && isFaulty(visit) && visit.chance < 0.33 ? 404 : 200) },
    ],
  ])('a member that %s loses its traffic, and is named', (_, scene) => {
    const outcome = play({ statusOf: firstAnswers(401), ...scene });
    expect(countRefused(outcome)).toBeLessThan(40);
    expect([...outcome.named]).toEqual([0]);
  });

  test('a member that goes on refusing after all have refused for a while is an outlier', () => {
    const statusOf: Scene['statusOf'] = (member, { atMs }) =>
      atMs > 5000 && (member === 0 || atMs < 15_000) ? 401 : 200;
    const outcome = play({ memberCount: 2, statusOf });
    expect(shareOf(0, outcome, ({ atMs }) => atMs > 15_000)).toBeLessThan(0.05);
    expect([...outcome.named]).toEqual([0]);
  });

  test("a member that is alone in the caller's zone is compared again, although its peers refused when they were last asked", () => {
    const statusOf: Scene['statusOf'] = (member, { atMs }) =>
      atMs > 5000 && (member === 0 || atMs < 15_000) ? 401 : 200;
    expect(shareOf(0, play({ isZoned: true, statusOf }), ({ atMs }) => atMs > 20_000)).toBeLessThan(0.05);
  });

  test('an outlier keeps the routes that it serves', () => {
    const routeOf = ({ index }: Visit): string => (index % 2 === 0 ? '/private' : '/public');
    const statusOf: Scene['statusOf'] = (member, visit) =>
      routeOf(visit) === '/private' ? firstAnswers(401)(member, visit) : 200;
    const outcome = play({ routeOf, statusOf });
    expect(countRefused(outcome)).toBeLessThan(20);
    expect(shareOf(0, outcome, (visit) => routeOf(visit) === '/public')).toBeGreaterThan(0.2);
  });

  test.each([0, 0.4])('an outlier that recovers gets its share back, where all refuse a share of %d', (usualShare) => {
    const statusOf: Scene['statusOf'] = (member, visit) =>
      visit.chance < usualShare ? 404 : visit.atMs < 30_000 ? firstAnswers(401)(member, visit) : 200;
    const outcome = play({ perSecond: 40, seconds: 120, statusOf });
    expect([[...outcome.named], outcome.stillNamed]).toEqual([[0], []]);
    expect(shareOf(0, outcome, ({ atMs }) => atMs > 90_000)).toBeGreaterThan(0.2);
  });

  test.each([2, 3, 4])('if %d of four refuse, at most two are ejected', (count) => {
    expect(play({ seconds: 15, statusOf: firstAnswers(401, count) }).ejectedCountMax).toBeLessThanOrEqual(2);
  });

  test('an ejection is undone, and nobody is named, if the refusals follow the bound callers', () => {
    const callers = Array.from({ length: 400 }, (_, index) => `caller-${index}`);
    const bound = playRefusals(
      { ...FOUR, seconds: 5, callerOf: ({ index }) => callers[index % 400] ?? '', statusOf: () => 200 },
      seed,
    );
    const unlucky = new Set(bound.answers.filter(({ member }) => member === 0).map(({ visit }) => visit.index % 400));
    const chosen = [...unlucky].slice(0, 60);
    const indexOf = (visit: Visit): number =>
      isFaulty(visit) && visit.chance < 0.4 ? (chosen[visit.index % 60] ?? 0) : visit.index % 400;
    const outcome = play({
      callerOf: (visit) => callers[indexOf(visit)] ?? '',
      statusOf: (_, visit) => (isFaulty(visit) && chosen.includes(indexOf(visit)) ? 401 : 200),
    });
    expect(outcome.ejectedCountMax).toBe(1);
    expect(outcome.named.size).toBe(0);
    expect(shareOf(0, outcome, ({ atMs }) => atMs > 20_000)).toBeGreaterThan(0.4);
  });

  test.each<[string, Partial<Scene> & Pick<Scene, 'statusOf'>]>([
    ['a scanner that comes in bursts', { statusOf: (_, { index }) => (index % 200 > 170 ? 404 : 200) }],
    ['a scanner that reaches one zone', { isZoned: true, statusOf: (_, { index }) => (index % 200 > 170 ? 404 : 200) }],
    [
      'a client with bad credentials on a sticky route',
      {
        callerOf: ({ chance, index }) => (chance < 0.6 ? 'bad' : `caller-${index % 20}`),
        statusOf: (_, visit) => (isFaulty(visit) && visit.chance < 0.6 ? 401 : 200),
      },
    ],
    [
      'a flood that one of two members wrongly accepts',
      {
        memberCount: 2,
        seconds: 16,
        perSecond: (atMs) => (atMs < 10_000 ? 20 : 400),
        statusOf: (member, { atMs, chance }) => (member > 0 && atMs >= 10_000 && chance < 0.95 ? 401 : 200),
      },
    ],
  ])('%s ejects nobody', (_, scene) => {
    const { named, ejectedCountMax } = play(scene);
    expect([named.size, ejectedCountMax]).toEqual([0, 0]);
  });

  test.each([
    [2, 0.3],
    [2, 0.7],
    [3, 0.3],
    [3, 0.95],
    [4, 0.7],
  ])(
    'if one of %d accepts everybody, and a share of %d should be refused, its peers keep their traffic',
    (memberCount, badShare) => {
      const statusOf: Scene['statusOf'] = (member, visit) =>
        member > 0 && isFaulty(visit) && visit.chance < badShare ? 401 : 200;
      const outcome = play({ memberCount, latencyMs: 50, statusOf });
      expect([outcome.named.size, outcome.ejectedCountMax]).toEqual([0, 0]);
      expect(shareOf(0, outcome)).toBeLessThan(1.2 / memberCount);
    },
  );
});
