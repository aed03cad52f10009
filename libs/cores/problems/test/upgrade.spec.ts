/**
 * Tests that an upgrade repeats no message and loses no baseline. Each release itself has written its data, in
 * `tools/stored-data/open-problems.mjs`.
 *
 * @slow
 */
import { readFileSync } from 'node:fs';
import { gunzipSync } from 'node:zlib';
import type { StoredBaselines } from '@muster/reports';
import { EMPTY_PROBLEM_STATE, type ProblemState } from '../src/state/problem-state.js';
import { LASTING_FAULTS, playUntilUpgrade } from '../testing/lasting-faults.js';
import type { World } from '../testing/world.js';

type Name = keyof typeof LASTING_FAULTS;

interface Stored {
  readonly nowUnixMs: number;
  readonly sent: readonly string[];
  readonly state: Pick<ProblemState, 'open' | 'closed' | 'mutes' | 'told'>;
  readonly baselines: readonly StoredBaselines[];
}

const COMMITS = ['6ed1d30e', 'a5598281', '97d81d15'];
const FAULTS = COMMITS.flatMap((commit) =>
  (Object.keys(LASTING_FAULTS) as Name[]).map((name) => [name, commit] as const),
);

function readStored(name: Name, commit: string): Stored {
  const text = readFileSync(new URL(`../testdata/open-in-${commit}.json`, import.meta.url), 'utf8');
  return (JSON.parse(text) as Record<Name, Stored>)[name];
}
const listOpen = ({ open }: Pick<ProblemState, 'open'>) =>
  open.map(({ key, openedAtUnixMs }) => ({ key, openedAtUnixMs }));

function expectQuietTakeover(world: World, { state, sent }: Stored): void {
  expect(sent.filter((message) => message.startsWith('opened'))).toEqual([`opened ${state.open[0]?.key}`]);
  expect(state.mutes).toEqual([]);
  world.state = { ...EMPTY_PROBLEM_STATE, ...state };
  world.messages.length = 0;
  world.elect();
  world.run(60);
  world.run(900, 5);
  expect(world.sent).toEqual([]);
  expect(listOpen(world.state)).toEqual(listOpen(state));
}

describe.each(FAULTS)('the problem of %s, which commit %s has sent,', (name, commit) => {
  test('stays open and is not sent again by a leader that has just started with the old baselines', () => {
    const { world, begin } = LASTING_FAULTS[name]();
    const old = readStored(name, commit);
    world.nowUnixMs = old.nowUnixMs;
    for (const stored of old.baselines) world.take({ kind: 'baselines', nowMs: world.nowUnixMs, stored });
    begin();
    expectQuietTakeover(world, old);
  });

  test('stays open and is not sent again by a leader that has seen it begin as a follower', () => {
    const fault = LASTING_FAULTS[name]();
    playUntilUpgrade(fault);
    expectQuietTakeover(fault.world, readStored(name, commit));
  });
});

describe.each(COMMITS)(
  'a service that refuses all requests from the first second after the upgrade from %s',
  (commit) => {
    const file = new URL(`../../../../integration-tests/testdata/${commit}/baselines.gz`, import.meta.url);
    const [, ...lines] = gunzipSync(readFileSync(file)).toString('utf8').split('\n');

    function refuseWith(baselines: readonly string[]): string[] {
      const { world, begin } = LASTING_FAULTS['a service that refuses all requests']();
      for (const line of baselines) world.take({ kind: 'baselines', nowMs: world.nowUnixMs, stored: JSON.parse(line) });
      begin();
      world.run(30);
      return world.open.map(({ severity, title }) => `${severity}: ${title}`);
    }

    test('pages with the stored baselines, also with those of release 1.4, which have no steadiness', () => {
      expect(lines.join().includes('steadiness')).toBe(commit !== '6ed1d30e');
      expect(refuseWith(lines)).toEqual(['critical: shop returns 403 for all requests']);
    });

    test('is not found without them', () => {
      expect(refuseWith([])).toEqual([]);
    });
  },
);
