/**
 * Tests overlapping silences of one subject, the limit of silences, and servers with several names.
 *
 * @slow
 */
import type { MuteResult, SilenceRequest, SilenceResult } from '@muster/contracts';
import { changeMute, edited, endSilence, listedSilences } from '../src/index.js';
import { putSilence } from '../src/state/problem-state.js';
import { type Call, failures, NetworkedWorld } from '../testing/networked-world.js';
import { CRASH } from '../testing/world.js';

const [WEB, DB, OTHER_NAME] = ['service/web', 'dependency/db:5432', 'dependency/pg.corp.example:5432'];
const [MINUTE_MS, HOUR_MS] = [60_000, 3_600_000];

let world: NetworkedWorld;
beforeEach(() => {
  world = new NetworkedWorld();
  for (const service of ['web', 'stock']) world.start(service);
});

const silence = (request: SilenceRequest): SilenceResult => world.silence({ by: 'ada', ...request }, world.nowUnixMs);
const listIds = (): string[] => listedSilences(world.state, world.nowUnixMs).map(({ id }) => id);

function end({ silence: { id } }: SilenceResult): SilenceResult {
  const outcome = endSilence(world.current, id, world.nowUnixMs);
  if ('refused' in outcome) throw new Error(outcome.message);
  world.state = edited(world.state, outcome.edits);
  return outcome.result;
}

function crash(): void {
  world.set('web-1', 'DOWN', CRASH);
  world.run(20);
}

describe('two maintenances of one key', () => {
  const LONG = { kind: 'maintenance', key: WEB, forMs: 4 * HOUR_MS } as const;
  const SHORT = { ...LONG, forMs: MINUTE_MS };

  test('two maintenances of one key both hold, and the answer says until when the key is covered', () => {
    const long = silence(LONG).silence;
    expect(silence(SHORT)).toMatchObject({ overlapping: [long], coveredUntilUnixMs: long.untilUnixMs });
    crash();
    world.run(200);
    expect([world.sent, listIds()]).toEqual([[], [long.id]]);
    expect(world.open[0]?.timeline?.map(({ kind }) => kind)).not.toContain('outlasting');
  });

  test.each([
    ['length', SHORT],
    ['author', { ...LONG, by: 'bob' }],
    ['reason', { ...LONG, reason: 'deploy' }],
  ])('two maintenances of one key that differ in their %s end separately', (_, request) => {
    const first = silence(LONG).silence;
    expect(end(silence(request))).toMatchObject({ overlapping: [first], coveredUntilUnixMs: first.untilUnixMs });
    expect(listIds()).toEqual([first.id]);
  });

  test('a repeated request for a maintenance extends that maintenance', () => {
    const { id } = silence(SHORT).silence;
    world.run(10);
    const again = silence(SHORT);
    expect([listIds(), again.overlapping]).toEqual([[id], undefined]);
    expect(again.silence.untilUnixMs).toBe(world.nowUnixMs + MINUTE_MS);
  });

  test('several maintenances cover their key up to the first gap', () => {
    for (const minutes of [4, 2, 1]) silence({ ...SHORT, fromUnixMs: world.nowUnixMs + minutes * MINUTE_MS });
    expect(silence(SHORT).coveredUntilUnixMs).toBe(world.nowUnixMs + 3 * MINUTE_MS);
  });

  test('two maintenances on one schedule are merged only if they have the same length, whatever the id of the first', () => {
    const nightly = { ...LONG, schedule: { time: '02:30', timeZone: 'UTC' } };
    const stored = { ...silence(nightly).silence, id: 'older' };
    world.state = edited({ ...world.state, silences: [] }, [putSilence(stored)]);
    expect(silence(nightly).silence.id).toBe('older');
    expect(silence({ ...nightly, forMs: MINUTE_MS }).overlapping).toEqual([stored]);
  });
});

test.each([{ key: WEB }, { hosts: '*.example.com' }])(
  'expecting %j for a minute shortens no other silence',
  (subject) => {
    crash();
    const lasting = silence({ kind: 'expected', ...subject }).silence;
    const brief = { kind: 'expected', ...subject, forMs: MINUTE_MS } as const;
    silence(brief);
    const { overlapping, coveredUntilUnixMs } = silence(brief);
    expect([overlapping, coveredUntilUnixMs, listIds().length]).toEqual([[lasting], undefined, 2]);
    world.run(70);
    expect(listIds()).toEqual([lasting.id]);
  },
);

test('a mute can be extended and ended, but is not shortened', () => {
  function mute(forMs: number): MuteResult {
    const outcome = changeMute(world.state, { key: WEB, forMs, reason: `for ${forMs}` }, world.nowUnixMs);
    if ('refused' in outcome) throw new Error(outcome.message);
    world.state = edited(world.state, outcome.edits);
    return outcome.result;
  }
  mute(MINUTE_MS);
  const longer = mute(HOUR_MS).mute;
  expect(mute(MINUTE_MS)).toMatchObject({ mute: longer, wasMutedForLonger: true });
  expect(world.state.mutes).toMatchObject([{ untilUnixMs: world.nowUnixMs + HOUR_MS }]);
  expect([mute(0).mute, world.state.mutes]).toEqual([null, []]);
});

test('an acknowledgement works while the table is full, takes no place in it, and names who got the problem', () => {
  crash();
  const fill = (): SilenceResult[] =>
    Array.from({ length: 100 }, (_, at) => silence({ kind: 'expected', hosts: `host-${at}` }));
  const [first] = fill();
  expect(silence({ kind: 'acknowledged', key: WEB })).toMatchObject({ keys: [WEB], notifiedReceivers: ['r'] });
  end(first!);
  fill();
  expect(listIds()).toHaveLength(101);
  expect(() => silence({ kind: 'maintenance', key: WEB, forMs: HOUR_MS })).toThrow('100 silences');
});

test('a schedule in an ambiguous zone is refused with a suggestion', () => {
  const schedule = { time: '02:30', timeZone: 'BST' };
  expect(() => silence({ kind: 'maintenance', key: DB, forMs: HOUR_MS, schedule })).toThrow('Europe/London');
});

describe('a database with two names', () => {
  /** Makes `web` call the database by these host names. `web` has a fallback unless `isNeeded`, so the problem is a warning. */
  function call(hosts: readonly string[], state: 'up' | 'down', seconds: number): void {
    const calls = hosts.map((host): Call => ({
      to: `postgres://${host}:5432`,
      ips: [host === 'reports' ? '10.2.0.2' : '10.2.0.1'],
      ...(state === 'down' && { failures: failures('ECONNREFUSED') }),
    }));
    world.change('web-1', { calls, failure: failures('500', { failed: 0, streak: 0, lastMs: 60_000 }) });
    world.run(seconds);
  }
  const [BOTH, SECOND] = [['db', 'pg.corp.example'], ['pg.corp.example']];
  const listOpenings = (): string[] => world.sent.filter((line) => line.includes('opened'));

  test.each(['acknowledged', 'expected'] as const)('a database with two names can be %s by either name', (kind) => {
    call(BOTH, 'down', 30);
    expect(silence({ kind, key: OTHER_NAME })).toMatchObject({ silence: { key: DB }, keys: [DB] });
  });

  test('a database with two names stays expected when only its other name is called, and hides no other server', () => {
    call(BOTH, 'down', 30);
    silence({ kind: 'expected', key: DB });
    call(BOTH, 'up', 120);
    call(SECOND, 'down', 500);
    expect([world.open.map(({ key }) => key), listOpenings()]).toEqual([[OTHER_NAME], [`opened ${DB}`]]);
    call([...SECOND, 'reports'], 'down', 30);
    expect(listOpenings().at(-1)).toBe('opened dependency/reports:5432');
  });

  test('a database with two names stays expected when a name that is preferred as its key comes into use', () => {
    call(SECOND, 'down', 30);
    silence({ kind: 'expected', key: OTHER_NAME });
    call(SECOND, 'up', 120);
    call(BOTH, 'down', 500);
    expect([world.open.map(({ key }) => key), listOpenings()]).toEqual([[DB], [`opened ${OTHER_NAME}`]]);
  });

  test('a database with two names matches a pattern of hosts by either name', () => {
    silence({ kind: 'expected', hosts: '*.corp.example' });
    call(BOTH, 'down', 60);
    expect([world.open.map(({ key }) => key), world.sent]).toEqual([[DB], []]);
  });

  test('a database with two names is a recurring warning under its other name', () => {
    call(BOTH, 'down', 60);
    call(BOTH, 'up', 400);
    world.nowUnixMs += 2 * HOUR_MS;
    call(SECOND, 'down', 60);
    expect([world.open.map(({ key }) => key), listOpenings()]).toEqual([[OTHER_NAME], [`opened ${DB}`]]);
  });

  test('a database with two names stays in maintenance when the announced name is no longer called', () => {
    silence({ kind: 'maintenance', key: DB, forMs: HOUR_MS });
    call(BOTH, 'down', 30);
    call(BOTH, 'up', 400);
    call(SECOND, 'down', 60);
    expect([world.open.map(({ key }) => key), world.sent]).toEqual([[OTHER_NAME], []]);
  });

  test('a database with two names stays acknowledged when the name in its key is no longer called', () => {
    call(BOTH, 'down', 30);
    silence({ kind: 'acknowledged', key: DB });
    call(SECOND, 'down', 400);
    expect(world.open).toMatchObject([{ key: DB, aliases: [OTHER_NAME] }]);
    expect([listOpenings(), listIds().length]).toEqual([[`opened ${DB}`], 1]);
    call(SECOND, 'up', 120);
    expect(world.sent.at(-1)).toBe(`closed ${DB}`);
  });
});
