/**
 * Short runs of group formation. For longer ones: `npm run simulate -- group --seeds N`.
 *
 * @slow
 */
import { SeededRandom } from '../seeded-random.js';
import { GROUP_CORPUS } from './corpus.js';
import { GroupFaults } from './group-faults.js';
import { drawGroupSettings, type GroupSettings } from './group-settings.js';
import { GroupWorld } from './group-world.js';
import { sendJoin } from './simulated-peer-client.js';
import { type GroupRun, type GroupRunResult, simulateGroup } from './simulate-group.js';
import type { GroupFault } from './types.js';

async function runs(count: number, run: Omit<GroupRun, 'seed'>): Promise<GroupRunResult[]> {
  const results = [];
  for (let seed = 1; seed <= count; seed++) results.push(await simulateGroup({ ...run, seed }));
  return results;
}
const broken = (results: readonly GroupRunResult[]) =>
  results.filter(({ violations }) => violations.length > 0).map(({ violations, rerun }) => ({ violations, rerun }));
const sum = (results: readonly GroupRunResult[], what: string): number =>
  results.reduce((total, { counts }) => total + (counts[what] ?? 0), 0);

/** Nothing that takes long: what matters happens while the group is founded. */
const QUIET: Partial<GroupSettings> = {
  crashEveryMs: Infinity,
  pauseEveryMs: Infinity,
  cutEveryMs: Infinity,
  wipeEveryMs: Infinity,
  moveEveryMs: Infinity,
  removeEveryMs: Infinity,
  replaceEveryMs: Infinity,
  handOverEveryMs: Infinity,
  replayEveryMs: Infinity,
  crashInStepRate: 0,
  crashInTurnRate: 0,
  crashAfterVoteRate: 0,
  lossRate: 0,
  delayMsTail: 1,
};

test('under every mix of faults coordinators come to one group, and all that should belong to it do in the end', async () => {
  const results = await runs(16, { minutes: 1 });
  expect(broken(results)).toEqual([]);
  expect(sum(results, 'founded')).toBeGreaterThan(16);
  const expected = ['joined', 'wipes', 'moves', 'removals', 'replacements', 'replays', 'elections'];
  // The state is raised, and builds that do not read it end.
  expect([...expected, 'raises', 'turnedAway'].filter((what) => sum(results, what) === 0)).toEqual([]);
});

test('four candidates for three seats, who start, crash at every step and see only some of the others, found one group', async () => {
  const settings = {
    ...QUIET,
    expect: 3,
    candidates: 4,
    crashInStepRate: 0.3,
    awayMsMean: 300,
    discoverRate: 0.6,
    startSpreadMs: 2000,
    cutEveryMs: 1500,
    cutMsMean: 1000,
  };
  const results = await runs(10, { minutes: 1, settings });
  expect(broken(results)).toEqual([]);
  expect(sum(results, 'founded')).toBe(30);
});

test('a leader that has moved corrects its own address, also if discovery does not list it', async () => {
  const random = new SeededRandom(1);
  const world = new GroupWorld({ ...drawGroupSettings(random.fork('settings'), 1), ...QUIET }, random, null);
  const site = world.sites[0]!;
  site.start();
  await world.clock.settleUntil(30_000);
  expect(world.leader()).toBe(site);
  const before = site.httpUrl;
  world.discover = () => [];
  world.move(site);
  site.start();
  await world.clock.settleUntil(60_000);
  expect(site.httpUrl).not.toBe(before);
  expect(site.directory.peers).toMatchObject([{ httpUrl: site.httpUrl }]);
});

test.each(GROUP_CORPUS)('seed $seed, which once failed, does not: $why', async (run) => {
  expect(broken([await simulateGroup(run)])).toEqual([]);
});

test('the same seed is the same run, and another seed is another one', async () => {
  const { hash, counts } = await simulateGroup({ seed: 3, minutes: 1 });
  expect(await simulateGroup({ seed: 3, minutes: 1 })).toMatchObject({ hash, counts });
  expect((await simulateGroup({ seed: 4, minutes: 1 })).hash).not.toBe(hash);
});

/** Settings that expose planted defects. */
const HARSH: Partial<GroupSettings> = {
  ...QUIET,
  expect: 3,
  candidates: 5,
  crashInStepRate: 0.3,
  awayMsMean: 500,
  discoverRate: 0.6,
  startSpreadMs: 2000,
  cutEveryMs: 2000,
  cutMsMean: 3000,
  crashEveryMs: 3000,
  olderRate: 0.6,
  raiseEveryMs: 3000,
};
test.each<{ fault: GroupFault; message: RegExp }>([
  { fault: 'forgets its promise', message: /goes back from/ },
  { fault: 'tells before it writes', message: /never promised it|goes back from/ },
  { fault: 'founds alone', message: /there are \d groups/ },
  { fault: 'raises unasked', message: /the state has version 2, and n\d \(.*\) never ran a release that reads it/ },
])('that a coordinator $fault is noticed', async ({ fault, message }) => {
  let found = '';
  for (let seed = 1; seed <= 25 && !message.test(found); seed++)
    found = (await simulateGroup({ seed, minutes: 1, settings: HARSH, fault })).violations.join('\n');
  expect(found).toMatch(message);
});

test.each<{ fault: GroupFault | null; expected: readonly string[] }>([
  { fault: null, expected: [] },
  {
    fault: 'accepts a nonce twice',
    expected: [expect.stringContaining('is put out of the group, and nobody ordered it')],
  },
])(
  'a replayed join request does not remove a member that is down; where it does ($fault), that is noticed',
  async ({ fault, expected }) => {
    const random = new SeededRandom(1);
    const settings = { ...drawGroupSettings(random.fork('settings'), 3), ...QUIET, candidates: 3, discoverRate: 1 };
    const world = new GroupWorld(settings, random, fault);
    const faults = new GroupFaults(world, random.fork('faults'));
    faults.begin();
    await world.clock.settleUntil(60_000);
    faults.end();
    const leader = world.leader();
    const victim = world.sites.find((site) => site !== leader);
    if (leader?.group === null || leader === null || victim === undefined) throw new Error('nobody leads');
    // Refused while the member is responsive. The same request would remove the member once it is silent.
    const captured = { request: { ...victim.self, storeId: 'another' }, nonce: await leader.group.joinNonce() };
    void sendJoin(leader, leader.httpUrl, captured);
    await world.clock.settleUntil(62_000);
    victim.crash();
    await world.clock.settleUntil(65_000);
    void sendJoin(leader, leader.httpUrl, captured);
    await world.clock.settleUntil(66_000);
    expect(world.monitors.violations.slice(0, 1)).toEqual(expected);
  },
);
