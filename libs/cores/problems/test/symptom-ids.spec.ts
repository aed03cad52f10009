/**
 * Tests which errors count as the same bug, across releases of the application and of Muster.
 *
 * @slow
 */
import type { Failures, RouteReport } from '@muster/contracts';
import { fnv1a } from '@muster/membership';
import { listedSilences } from '../src/index.js';
import { World } from '../testing/world.js';

const SHOP = 'service/shop';
const [OPENED, WORSENED, CLOSED] = ['opened', 'worsened', 'closed'].map((change) => `${change} ${SHOP}`);
const [BEFORE, MOVED] = ['exportAll (export.ts:7)', 'exportAll (export.ts:8)'];
/** The symptom id that release 1.3 computes for the bug at `BEFORE`. */
const LEGACY_ID = fnv1a(`bug,${BEFORE}`).toString(36);

type Bug = Partial<Failures> & { route?: string };

let world: World;
beforeEach(() => {
  world = new World();
  world.add('shop', 1);
});

function fail(bugs: Bug[], seconds = 100): void {
  const usual = { failed: 16, streak: 0, streakMs: 0, lastMs: 0, code: '500', via: '', class: 'bug' };
  const routes = bugs.map(({ route = 'GET /export', ...more }): RouteReport => ({
    route,
    n: 72,
    failures: { ...usual, error: 'TypeError: x', at: BEFORE, ...more },
  }));
  world.report('shop-1', { results: { count: 0, failed: 0, routes } });
  world.run(seconds);
}

const markExpected = (symptom?: string) => world.silence({ kind: 'expected', key: SHOP, symptom }, world.nowUnixMs);
const catchAt = (at: string, error = 'TypeError: x'): Bug => ({
  class: 'other',
  error: undefined,
  at: undefined,
  handled: { source: 'log', error, at },
});

/** Leaves in the state only what release 1.3 would have written. */
function storeAsOlderRelease(): void {
  const text = JSON.stringify(world.state, (name, value) => {
    if (name === 'symptoms' && typeof value[0] === 'string') return [LEGACY_ID];
    return value?.legacyId ? { ...value, id: value.legacyId, legacyId: undefined } : value;
  });
  world.state = JSON.parse(text);
  world.elect();
}

test.each<[string, Bug, Bug]>([
  ['a named function', {}, { at: MOVED }],
  ['an anonymous function', { at: 'export.ts:7' }, { at: 'export.ts:90' }],
  ['a frame with a column', { at: 'run (a.js:1:70)' }, { at: 'run (a.js:1:95)' }],
  ['a bundle of webpack', { at: 'run (main.3f2a1b9c.js:1)' }, { at: 'run (main.77e0c4d1.js:1)' }],
  ['a minified chunk', { at: 'Ke (chunk-BxK_afQz.mjs:1)' }, { at: 't (chunk-7HQ2LM4P.mjs:2)' }],
  ['a caught error', catchAt(BEFORE), catchAt(MOVED)],
  ['an error of an agent that sends no class', { class: undefined }, { class: undefined, at: MOVED }],
  ['an error with a changing message', {}, { at: MOVED, error: 'TypeError: y' }],
])('a release that moves %s causes no message, and ends no silence', (_, before, after) => {
  fail([before]);
  const { id } = world.open[0]!.symptoms![0]!;
  fail([after]);
  expect(world.open[0]?.symptoms).toMatchObject([{ id }]);
  fail([before]);
  markExpected();
  fail([after], 400);
  expect([world.sent, world.silence({ kind: 'expected', key: SHOP }, world.nowUnixMs).keys]).toEqual([
    [OPENED],
    [SHOP],
  ]);
  expect(listedSilences(world.state, world.nowUnixMs)).toMatchObject([{ symptom: { id } }]);
});

test.each<[string, Bug, Bug]>([
  ['route', {}, { at: MOVED, route: 'GET /cart' }],
  ['class of error on the same line', {}, { error: 'RangeError: x' }],
  ['class of a caught error', catchAt(BEFORE), catchAt(BEFORE, 'RangeError: x')],
  ['function', {}, { at: 'exportOne (export.ts:7)' }],
  ['file', { at: 'order-handlers.js:7' }, { at: 'order-payments.js:7' }],
])('an expected bug hides no bug with another %s', (_, known, other) => {
  fail([known]);
  markExpected();
  fail([other]);
  expect(world.sent).toEqual([OPENED, WORSENED]);
});

test('a bug that two routes share stays one expected symptom when its line moves', () => {
  fail([{}, { route: 'GET /cart' }]);
  markExpected();
  fail([], 200);
  fail([{ at: MOVED, route: 'GET /cart' }]);
  fail([{ at: MOVED }]);
  expect(world.sent).toEqual([OPENED, CLOSED]);
});

test('a recurring warning stays quiet when its line moves', () => {
  for (const at of [BEFORE, MOVED]) {
    fail([{ at }]);
    fail([], 400);
    world.nowUnixMs += 86_400_000;
  }
  expect(world.sent).toEqual([OPENED, CLOSED]);
});

test('the log and a silence hold the id that depends on the line', () => {
  fail([{}]);
  markExpected(LEGACY_ID);
  expect(world.state.told[0]?.extent?.symptoms).toContain(LEGACY_ID);
  expect(world.state.silences).toMatchObject([{ symptom: { legacyId: LEGACY_ID } }]);
});

test('a bug that release 1.3 has sent is neither sent nor listed again', () => {
  fail([{}]);
  storeAsOlderRelease();
  fail([{}]);
  expect([world.sent, world.state.open[0]?.symptoms?.length]).toEqual([[OPENED], 1]);
});

test('a silence of release 1.3 applies to the line that it names', () => {
  fail([{}]);
  markExpected();
  fail([], 200);
  storeAsOlderRelease();
  fail([{}]);
  expect([world.sent, world.open.length]).toEqual([[OPENED, CLOSED], 1]);
});
