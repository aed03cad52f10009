/**
 * Checks what is told about a called service that declares that it sees less than the Node agent.
 *
 * @slow
 */
import type { EvidenceKind } from '@muster/contracts';
import fc from 'fast-check';
import { blindTo, EVIDENCE_KINDS, NOT_IN_SPANS } from '../testing/blindness.js';
import { CallingWorld, type Outcome } from '../testing/calling-world.js';

const ORDERS = 'http://orders:80';
const DB = 'postgres://db:5432';
const TIMEOUT = { class: 'timeout', code: 'timeout' };
const ERROR_STATUS = { class: 'remote', code: '500' };
const FOR_EVER_MS = 3_600_000;

/** `web` calls `orders`, which calls a database. Only `orders` lacks the given kinds of evidence. */
function startShop(lacking: readonly EvidenceKind[], seed = 1, runtime = 'python'): CallingWorld {
  const world = new CallingWorld(seed);
  const blind = blindTo(lacking, runtime);
  world.alter = (beat) => (beat.service === 'orders' ? blind(beat) : beat);
  for (const service of ['web', 'orders']) world.deploy(service, '1.0.0');
  setCalls(world, { ms: 30 }, { ms: 20 });
  world.run(150);
  return world;
}

function setCalls(world: CallingWorld, ofWeb: Omit<Outcome, 'to'>, ofOrders: Omit<Outcome, 'to'>): void {
  world.change('web', { calls: () => [{ to: ORDERS, ...ofWeb }] });
  world.change('orders', { calls: () => [{ to: DB, ...ofOrders }] });
}

const lockTable = (world: CallingWorld): void => setCalls(world, { ms: 3000, failure: TIMEOUT }, { ms: FOR_EVER_MS });

/** Each fault comes with the names that its message may blame. */
const FAULTS: Record<string, readonly [guilty: RegExp, inject: (world: CallingWorld) => void]> = {
  'locked table': [/^PostgreSQL/, lockTable],
  'slow database': [/^PostgreSQL/, (world) => setCalls(world, { ms: 1510 }, { ms: 1500 })],
  // A service whose work Muster does not see at all is named for the error statuses that it returns.
  'stopped database': [
    /^PostgreSQL|^orders$/,
    (world) =>
      setCalls(world, { ms: 5, failure: ERROR_STATUS }, { ms: 1, failure: { class: 'connect', code: 'ECONNREFUSED' } }),
  ],
  bug: [
    /^orders$/,
    (world) => {
      setCalls(world, { ms: 30, failure: ERROR_STATUS }, { ms: 20 });
      world.change('orders', { ownFailure: () => ({ class: 'bug', via: '', error: 'KeyError: …', at: 'app.py:41' }) });
    },
  ],
};

test('whatever a called service cannot see, its fault is told, no healthy party is blamed, and it is not called well', () => {
  const lackedKinds = fc.oneof(fc.constant(NOT_IN_SPANS), fc.subarray([...EVIDENCE_KINDS], { minLength: 1 }));
  const faults = fc.constantFrom(...Object.keys(FAULTS));
  const property = fc.property(faults, lackedKinds, fc.integer({ min: 1, max: 2 ** 30 }), (fault, lacking, seed) => {
    const [guilty, inject] = FAULTS[fault]!;
    const world = startShop(lacking, seed);
    inject(world);
    world.run(100);
    expect(world.told).not.toEqual([]);
    const blamed = world.told.flatMap(({ cause, title }) => (cause?.kind === 'unknown' ? [] : { ...cause, title }));
    expect(blamed.filter(({ name = '' }) => !guilty.test(name))).toEqual([]);
    expect(JSON.stringify(world.told)).not.toMatch(/no such failures|no harm|time is not spent|network between/);
  });
  fc.assert(property, { numRuns: Number(process.env['MUSTER_RUNS'] ?? 30) });
});

test.each([
  ['python', 'py-spy dump'],
  ['java', 'jcmd PID Thread.print'],
  ['go', '/debug/pprof/goroutine'],
])('a %s service whose work hangs unseen is named from the view of its callers', (runtime, tool) => {
  const world = startShop(NOT_IN_SPANS, 1, runtime);
  lockTable(world);
  world.run(40);
  expect(world.open).toMatchObject([{ key: 'service/orders', severity: 'critical' }]);
  expect(world.open[0]?.title).toMatch(/^orders /);
  expect(world.open[0]?.reason).toContain('may be hanging');
  expect(world.open[0]?.advice).toContain(tool);
});

test('a service that sees all its work answer is not blamed for the timeouts of its caller', () => {
  const world = startShop([]);
  setCalls(world, { ms: 3000, failure: TIMEOUT }, { ms: 20 });
  world.run(40);
  expect(world.open).toMatchObject([{ key: 'service/web', reason: expect.stringContaining('no such failures') }]);
});

test('a bug in a service with spans is named in the first message, although its reports come late', () => {
  const world = startShop(NOT_IN_SPANS);
  FAULTS['bug']![1](world);
  world.run(40);
  expect(world.told[0]).toMatchObject({ key: 'service/orders', advice: expect.stringContaining('app.py:41') });
});

test.each(['bug', 'stopped database'])('the message about a %s says so only if its counts are of a sample', (fault) => {
  const tell = (lacking: readonly EvidenceKind[]): string | undefined => {
    const world = startShop(lacking);
    FAULTS[fault]![1](world);
    world.run(40);
    return world.open[0]?.reason;
  };
  expect(tell([...NOT_IN_SPANS, 'full-counts'])).toContain('The counts from orders may cover only a sample.');
  expect(tell(NOT_IN_SPANS)).not.toContain('sample');
});

test('a service with spans causes no message while all is well', () => {
  const world = startShop(NOT_IN_SPANS);
  world.run(300);
  expect(world.told).toEqual([]);
});

test('a route that computes for long is no long poll, if its member does not measure its own time', () => {
  const world = new CallingWorld();
  const blind = blindTo(NOT_IN_SPANS);
  // The calls stand for computing: they take time, and the heartbeats leave them out.
  world.alter = (beat) => {
    const durations = beat.results?.durations?.filter(({ of }) => of !== DB);
    return blind({ ...beat, results: { ...beat.results!, durations, calls: [] } });
  };
  world.deploy('orders', '1.0.0');
  world.change('orders', { calls: () => [{ to: DB, ms: 300 }] });
  world.run(300);
  world.change('orders', { calls: () => [{ to: DB, ms: 2500 }] });
  world.run(150);
  expect(world.open).toMatchObject([{ title: 'orders is slow', advice: expect.stringContaining('py-spy top') }]);
});
