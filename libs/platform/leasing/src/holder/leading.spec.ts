import { Rig } from '../../testing/rig.js';
import { runCoordinatorOf } from './adapters.js';
import type { Leadership, LeadFunction, LeadOptions, Lease } from './lease.js';

let rig: Rig;
/** The node of each grant, in order. */
let holders: string[];
beforeEach(() => {
  rig = new Rig();
  holders = [];
  rig.state.listen((changes) => {
    for (const { before, lease } of changes ?? []) if (before === null) holders.push(lease.holding?.nodeId ?? '');
  });
});

const diskFull = (): never => {
  throw new Error('disk full');
};

async function lead(nodeId: string, work?: LeadFunction, options?: LeadOptions): Promise<Leadership> {
  const leadership = rig.holder(nodeId).lead('x', work, options);
  await rig.pass(100);
  return leadership;
}

/** The guide's recipe for a scheduler. */
async function schedule(nodeId: string, everyMs: number, job: () => unknown, options?: LeadOptions): Promise<void> {
  const leadership = await lead(nodeId, undefined, { keepMs: 1000, ...options });
  rig.timers.every(everyMs, () => void leadership.run(job).catch(() => undefined));
}

describe('an impaired holder', () => {
  test.each([
    ['check', 'fails a critical check'],
    ['drain', 'is drained'],
  ] as const)('(%s) gives way, and the lease does not return when it recovers', async (impairment, words) => {
    await lead('a');
    await lead('b');
    await rig.pass(60_000);
    rig.impair('a', impairment);
    await rig.pass(9000);
    expect(holders).toEqual(['a', 'b']);
    expect(rig.lines).toEqual([`this instance ${words}, and gives up the lease 'x' because b can take it`]);
    rig.impair('a', null);
    await rig.pass(120_000);
    expect(holders).toEqual(['a', 'b']);
  });

  test.each<[string, (other: Leadership) => unknown]>([
    ['fails a check too', () => rig.impair('b', 'check')],
    ['is drained', () => rig.impair('b', 'drain')],
    ['does not serve', () => rig.outOfService.add('b')],
    ['has stopped waiting', (other) => other.stop()],
  ])('keeps the lease if the other one %s, until a fit one comes', async (_, harm) => {
    const { lease } = await lead('a');
    await harm(await lead('b'));
    await rig.pass(30_000);
    rig.impair('a', 'check');
    await rig.pass(120_000);
    expect([holders, lease?.stopping.aborted]).toEqual([['a'], false]);
    await lead('c');
    await rig.pass(9000);
    expect(holders).toEqual(['a', 'c']);
  });

  test('keeps the lease through an outage that all members notice a second apart', async () => {
    await lead('a');
    await lead('b');
    for (const [nodeId, impairment, thenMs] of [
      ['a', 'check', 1000],
      ['b', 'check', 60_000],
      ['b', null, 1000],
      ['a', null, 60_000],
    ] as const) {
      rig.impair(nodeId, impairment);
      await rig.pass(thenMs);
    }
    expect(holders).toEqual(['a']);
  });

  test('gives way ever more rarely if holding the lease is what impairs it', async () => {
    for (const nodeId of ['a', 'b'])
      await lead(nodeId, ({ stopping }) => {
        rig.impair(nodeId, 'check');
        stopping.addEventListener('abort', () => rig.impair(nodeId, null));
      });
    await rig.pass(600_000);
    expect(holders).toHaveLength(7);
  });

  test('gives way also after a change of the leading coordinator', async () => {
    await lead('a');
    await lead('b');
    rig.keeper.lessor.elected(rig.nowMs);
    rig.impair('a', 'check');
    await rig.pass(20_000);
    expect(holders).toEqual(['a', 'b']);
  });

  test.each([
    [20_000, false],
    [0, true],
  ])('with a graceMs of %d holds the lease until its run has ended', async (graceMs, isAborted) => {
    const leadership = await lead('a', undefined, { graceMs });
    const { signal, stopping } = leadership.lease as Lease;
    const run = leadership.run(() => rig.timers.sleep(20_000).then(() => 'sent'));
    await lead('b');
    rig.impair('a', 'drain');
    await rig.pass(19_000);
    expect([stopping.aborted, signal.aborted, holders]).toEqual([true, isAborted, ['a']]);
    expect(rig.lines.some((line) => line.includes('cannot move'))).toBe(isAborted);
    expect([await leadership.run(diskFull), await rig.result(run)]).toEqual([undefined, 'sent']);
    await rig.pass(500);
    expect(holders).toEqual(['a', 'b']);
  });

  test('whose work only follows the signal has a tenth of the time to live to end it, as after a loss', async () => {
    let abortedMs = NaN;
    let takenMs = NaN;
    await lead('a', ({ signal }) => signal.addEventListener('abort', () => (abortedMs = rig.nowMs)));
    await lead('b', () => (takenMs = rig.nowMs));
    rig.impair('a', 'check');
    await rig.pass(20_000);
    expect(takenMs - abortedMs).toBeGreaterThanOrEqual(3000);
  });

  test('leaves a tick to another instance, and runs it if none asks', async () => {
    const [a, b] = [runCoordinatorOf(rig.holder('a')), runCoordinatorOf(rig.holder('b'))];
    rig.impair('a', 'check');
    const asked = [a.shouldRun('03:00', 30_000), b.shouldRun('03:00', 30_000), a.shouldRun('04:00', 30_000)];
    expect(await rig.result(Promise.all(asked))).toEqual([false, true, true]);
  });
});

describe('a job whose runs keep failing', () => {
  test('moves, and is failing until a run has succeeded', async () => {
    await schedule('a', 2000, diskFull);
    await schedule('b', 30_000, () => undefined);
    await rig.pass(5000);
    expect(rig.jobs).toMatchObject([{ failure: null }]);
    await rig.pass(15_000);
    expect(rig.jobs).toMatchObject([{ holder: 'b', isWell: false, failure: { nodeId: 'a', error: 'disk full' } }]);
    await rig.pass(15_000);
    expect([holders, rig.jobs]).toMatchObject([['a', 'b'], [{ isWell: true, failure: null }]]);
  });

  test('everywhere stays with one holder, and tries the other after 5 minutes', async () => {
    await schedule('a', 2000, diskFull);
    await schedule('b', 2000, diskFull);
    await rig.pass(300_000);
    expect([holders, rig.jobs]).toMatchObject([['a', 'b'], [{ hasFitCandidate: false, failure: { nodeId: 'b' } }]]);
    await rig.pass(280_000);
    expect(holders).toEqual(['a', 'b', 'a']);
  });

  test('is not one that fails now and then', async () => {
    let count = 0;
    await schedule('a', 2000, () => ++count % 3 !== 0 && diskFull());
    await lead('b');
    await rig.pass(60_000);
    expect([holders, rig.jobs]).toMatchObject([['a'], [{ failure: null }]]);
  });

  test('moves after one failure with a failureThreshold of 1', async () => {
    await schedule('a', 60_000, diskFull, { failureThreshold: 1 });
    await lead('b');
    await rig.pass(70_000);
    expect([holders, rig.jobs]).toMatchObject([['a', 'b'], [{ failure: { count: 1 } }]]);
  });

  test('reports only the class of its error with errorMessages: false', async () => {
    rig.errorMessages = false;
    await lead('a', diskFull);
    await rig.pass(20_000);
    expect(rig.jobs).toMatchObject([{ failure: { error: 'Error' } }]);
  });

  test('may be a function of lead that keeps throwing, until it has run for a minute', async () => {
    await lead('a', () => rig.nowMs < 12_000 && diskFull());
    await rig.pass(20_000);
    expect(rig.jobs).toMatchObject([{ failure: { count: 3, error: 'disk full' } }]);
    await rig.pass(60_000);
    expect(rig.jobs).toMatchObject([{ isWell: true, failure: null }]);
  });

  test('is forgotten a minute after its last instance, and never reaches the log', async () => {
    const leadership = await lead('a', undefined, { failureThreshold: 1 });
    await expect(leadership.run(diskFull)).rejects.toThrow('disk full');
    await rig.result(leadership.stop());
    expect(rig.jobs).toMatchObject([{ holder: null, failure: { count: 1 } }]);
    await rig.pass(61_000);
    expect([rig.jobs, rig.commands.flatMap(({ steps }) => steps).filter((step) => 'status' in step)]).toEqual([[], []]);
  });
});

describe('a job that runs rarely', () => {
  const HOUR_MS = 3_600_000;

  test('is reported at its first failure, and moves at its third', async () => {
    await schedule('a', HOUR_MS / 10, diskFull);
    await lead('b');
    await rig.pass(HOUR_MS / 10 + 3000);
    expect(rig.jobs).toMatchObject([{ failure: { count: 1, error: 'disk full' }, isHolderStaying: true }]);
    await rig.pass(HOUR_MS / 10 + 20_000);
    expect([holders, rig.jobs]).toMatchObject([['a'], [{ failure: { count: 2 } }]]);
    await rig.pass(HOUR_MS / 10);
    expect(holders).toEqual(['a', 'b']);
  });

  test('is reported also if it fails just after another run, until a run succeeds', async () => {
    const leadership = await lead('a');
    await leadership.run(() => undefined);
    await expect(leadership.run(diskFull)).rejects.toThrow('disk full');
    await rig.pass(102_000);
    expect(rig.jobs).toMatchObject([{ failure: { count: 1 } }]);
    await leadership.run(() => undefined);
    await rig.pass(12_000);
    expect(rig.jobs).toMatchObject([{ failure: null, isWell: true }]);
  });

  test.each([
    ['runs every minute, and fails every other time', 60_000, {}],
    ['has a threshold of its own', 120_000, { failureThreshold: 2 }],
  ])('is not one that %s', async (_, everyMs, options) => {
    let count = 0;
    await schedule('a', everyMs, () => ++count % 2 === 1 && diskFull(), options);
    await rig.pass(5 * everyMs);
    const statuses = rig.requests.flatMap(({ steps }) =>
      steps.map((step) => ('status' in step ? step.status : undefined)),
    );
    expect([count, statuses.filter((status) => status?.failure)]).toEqual([5, []]);
  });
});

describe('a script whose runs are processes of their own', () => {
  /** As `muster lease --no-wait` does. False if the lease was taken. */
  async function runOn(nodeId: string, error: string | null, reportsRareFailure = false): Promise<boolean> {
    const client = rig.holder(nodeId);
    const lease = await client.tryLease('x');
    if (lease !== null) await client.releaseAfter(lease, { error, failureThreshold: 2, reportsRareFailure });
    return lease !== null;
  }
  const scripts = (): unknown => rig.keeper.lessor.sweepScripts(rig.nowMs);

  test('fails after runs in a row on any nodes, until one succeeds, and no result reaches the log', async () => {
    await rig.result(runOn('a', 'exit code 1'));
    expect(scripts()).toMatchObject([{ failure: null, isWell: false }]);
    await rig.result(runOn('b', 'exit code 2'));
    expect(scripts()).toMatchObject([{ failure: { count: 2, nodeId: 'b', error: 'exit code 2' } }]);
    await rig.result(runOn('a', null));
    expect(scripts()).toMatchObject([{ failure: null, isWell: true }]);
    expect(rig.commands.flatMap(({ steps }) => steps).filter((step) => 'run' in step)).toEqual([]);
  });

  test.each([
    ['at once after a long pause', 100_000, [1, 1]],
    ['after a short pause only if no success follows', 60_000, [undefined, 1]],
  ])('reports its first failure %s', async (_, pauseMs, counts) => {
    await rig.result(runOn('a', null, true));
    await rig.pass(pauseMs);
    await rig.result(runOn('a', 'exit code 1', true));
    const countAfter = (ms: number): unknown => rig.keeper.lessor.sweepScripts(rig.nowMs + ms)[0]?.failure?.count;
    expect([countAfter(0), countAfter(90_000)]).toEqual(counts);
  });

  test('is left to another node by one on which it keeps failing, which runs it if no other asks', async () => {
    for (const _ of [1, 2]) await rig.result(runOn('a', 'exit code 1'));
    const late = rig.timers.sleep(1100).then(() => runOn('b', null));
    expect(await rig.result(Promise.all([runOn('a', 'exit code 1'), late]))).toEqual([false, true]);
    await rig.pass(60_000);
    expect(await rig.result(runOn('a', null))).toBe(true);
  });

  test.each([
    [null, 90_000],
    ['exit code 1', 8 * 86_400_000],
  ])('that ends with %s is forgotten after %d ms', async (error, keptMs) => {
    await rig.result(runOn('a', error));
    const counts = [-1000, 1000].map((ms) => rig.keeper.lessor.sweepScripts(rig.nowMs + keptMs + ms).length);
    expect(counts).toEqual([1, 0]);
  });
});

test.each([0, 1.5, '3'])('a failureThreshold of %j is refused', (failureThreshold) => {
  expect(() => rig.holder('a').lead('x', undefined, { failureThreshold } as never)).toThrow(/whole number from 1/);
});
