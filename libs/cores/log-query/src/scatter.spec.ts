import fc from 'fast-check';
import { ALL_PARTS, holdersOf, partsOf } from './placement.js';
import { type PartQuery, type Holder, partsByHolders, Scatter } from './scatter.js';

const holder = (database: string, facts: Partial<Holder> = {}): Holder => ({
  database,
  complete: ALL_PARTS,
  filling: [],
  healthScore: 100,
  isCurrent: true,
  ...facts,
});
const BEHIND = { isCurrent: false };
const FILLING = { complete: [], filling: ALL_PARTS };

/** Runs a query in which the databases in `dead` fail and those in `slow` answer after everything else. */
function run(holders: readonly Holder[], { needed = 1, dead = '', slow = '', parts = ALL_PARTS } = {}) {
  const scatter = new Scatter(holders, parts, needed);
  const asks = scatter.next();
  const late: PartQuery<Holder>[] = [];
  for (let at = 0; !scatter.isDone(); asks.push(...scatter.next())) {
    const isNew = at < asks.length;
    const ask = isNew ? asks[at++] : late.shift();
    if (ask === undefined) throw new Error('the query waits for nothing');
    const isLate = isNew && slow.includes(ask.holder.database);
    if (isLate) late.push(ask);
    scatter.note(ask, isLate ? 'late' : dead.includes(ask.holder.database) ? 'failed' : 'answered');
  }
  const missing = scatter.missing(holders.map(({ database }) => database));
  return { asks, asked: asks.map((ask) => ask.holder.database).join(''), missing, unawaited: late.length };
}

test.each([
  ['the healthiest holder is asked alone', [holder('a', { healthScore: 70 }), holder('b')], {}, 'b', []],
  ['a few points do not change the order', [holder('a', { healthScore: 96 }), holder('b')], {}, 'a', []],
  ['being up to date counts more than health', [holder('a', BEHIND), holder('b', { healthScore: 9 })], {}, 'b', []],
  [
    'a quorum is two different databases',
    [holder('a'), holder('a'), holder('b'), holder('c')],
    { needed: 2 },
    'ab',
    [],
  ],
  ['a failure leads to another database first', [holder('a'), holder('a'), holder('b')], { dead: 'a' }, 'ab', []],
  ['a holder that is behind is no hedge', [holder('a'), holder('b', BEHIND)], { slow: 'a' }, 'a', []],
  ['an old answer is marked', [holder('a'), holder('b', BEHIND)], { dead: 'a' }, 'ab', ['behind']],
  ['a partial answer is marked', [holder('a', FILLING), holder('b')], { dead: 'b' }, 'ba', ['filling']],
  ['half a quorum is marked', [holder('a'), holder('b')], { needed: 2, dead: 'a' }, 'ab', ['no-quorum']],
])('%s', (_, holders, faults, queried, reasons) => {
  const result = run(holders, faults);
  expect([result.asked, result.missing.map(({ reason }) => reason)]).toEqual([queried, reasons]);
});

test('a late holder is not waited for once another has answered', () => {
  expect(run([holder('a'), holder('b'), holder('c')], { slow: 'a' })).toMatchObject({ asked: 'ab', unawaited: 1 });
});

const SIX = ['a', 'b', 'c', 'd', 'e', 'f'];
const PLACED = SIX.map((name) => holder(name, { complete: partsOf(name, SIX) }));
const some = fc.subarray(SIX).map((names) => names.join(''));
const faults = fc.record({ dead: some, slow: some, needed: fc.constantFrom(1, 2) });

test('exactly the parts with too few living holders are named', () => {
  fc.assert(
    fc.property(faults, (given) => {
      const living = (part: number) => holdersOf(part, SIX).filter((name) => !given.dead.includes(name));
      const named = run(PLACED, given).missing.flatMap(({ parts }) => parts);
      expect(named.toSorted((a, b) => a - b)).toEqual(ALL_PARTS.filter((part) => living(part).length < given.needed));
    }),
    { numRuns: 30 },
  );
});

test('parts with the same holders are always asked for together', () => {
  fc.assert(
    fc.property(faults, fc.constantFrom(...partsByHolders(PLACED)), (given, parts) => {
      for (const ask of run(PLACED, { ...given, parts }).asks) expect(ask.parts).toEqual(parts);
    }),
  );
});

test('an answer is complete whenever enough complete holders live and one of them is up to date', () => {
  const facts = fc.constantFrom<Partial<Holder>>({}, BEHIND, FILLING);
  const fleets = fc.array(fc.tuple(facts, fc.integer({ min: 1, max: 2 })), { maxLength: 5 });
  fc.assert(
    fc.property(faults, fleets, (given, fleet) => {
      const holders = fleet.flatMap(([state, length], at) =>
        Array.from({ length }, () => holder(SIX[at] ?? '', state)),
      );
      const usable = holders.filter(({ database, complete }) => !given.dead.includes(database) && complete.length > 0);
      const isPossible =
        new Set(usable.map(({ database }) => database)).size >= given.needed &&
        usable.some(({ isCurrent }) => isCurrent);
      expect(run(holders, { ...given, parts: [0] }).missing.length === 0).toBe(isPossible);
    }),
    { numRuns: 300 },
  );
});
