import { Rig } from '../../testing/rig.js';
import { lockStoreOf, runCoordinatorOf } from './adapters.js';
import { type Lease, LeaseError } from './lease.js';

const down = (): never => {
  throw new Error('connection refused');
};
let rig: Rig;
beforeEach(() => (rig = new Rig()));

test.each([
  [0, true],
  [1, false],
])('a lock that is shortened to 1 ms, with %i lost answers, counts as renewed: %s', async (lostCount, isRenewed) => {
  const store = lockStoreOf(rig.holder('a'));
  await rig.result(store.acquire('x', 'me', 600_000));
  let count = 0;
  rig.onAnswer = () => count++ < lostCount && rig.timers.sleep(1000).then(down);
  expect(await rig.result(store.renew('x', 'me', 1))).toBe(isRenewed);
});

describe('a holder', () => {
  test('that is cut off stops by its own clock before another one begins', async () => {
    const first = await rig.result(rig.holder('a').lease('x'));
    let stoppedMs = Infinity;
    first.signal.addEventListener('abort', () => (stoppedMs = rig.nowMs));
    rig.onRequest = ({ nodeId }) => nodeId === 'a' && down();
    await rig.result(rig.holder('b').lease('x'));
    expect([stoppedMs, rig.nowMs >= 30_000]).toEqual([27_000, true]);
    expect(first.signal.reason).toMatchObject({
      code: 'LEASE_LOST',
      message: expect.stringContaining('connection refused'),
    });
  });

  test('sees the loss as soon as it reads the signal, before any timer has run', async () => {
    const holder = rig.holder('a');
    const [one, other] = await rig.result(Promise.all([holder.lease('x'), holder.lease('y')]));
    rig.timers.pause(30_000);
    await rig.pass(27_000 - rig.nowMs);
    expect(one.signal.aborted).toBe(true);
    expect(() => other.signal.throwIfAborted()).toThrow(/event loop stood still/);
  });

  test('counts from its request, not from the answer', async () => {
    rig.onAnswer = () => rig.timers.sleep(5000);
    const lease = await rig.result(rig.holder('a').lease('x'));
    rig.onRequest = down;
    await rig.pass(27_000 - rig.nowMs);
    expect(lease.signal.aborted).toBe(true);
  });

  test('renews through errors and refusals until its deadline', async () => {
    const lease = await rig.result(rig.holder('a').lease('x'));
    // The leader may hold a renewal for a second, and the holder stops at 27 s.
    rig.onRequest = () => rig.nowMs < 25_000 && Promise.reject(new LeaseError('LEASE_REFUSED', 'unknown token'));
    await rig.pass(100_000);
    expect([lease.signal.aborted, rig.holderOf('x')]).toEqual([false, 'a']);
  });

  test('keeps its lease while every answer is late, and renews at the usual rate afterwards', async () => {
    const lease = await rig.result(rig.holder('a').lease('x', { ttlMs: 6000 }));
    rig.lateByMs = 400;
    await rig.pass(60_000);
    rig.lateByMs = null;
    await rig.pass(5000);
    rig.requests.length = 0;
    await rig.pass(20_000);
    expect([lease.signal.aborted, rig.requests.length]).toEqual([false, 10]);
  });

  test('counts a late answer from its own request, not from a later attempt', async () => {
    const lease = await rig.result(rig.holder('a').lease('x'));
    rig.lateByMs = 5000;
    rig.onRequest = () => rig.nowMs > 10_000 && down();
    await rig.pass(36_999 - rig.nowMs);
    expect(lease.signal.aborted).toBe(false);
    await rig.pass(1);
    expect(lease.signal.aborted).toBe(true);
  });

  test('renews many leases in one request', async () => {
    const holder = rig.holder('a');
    for (const name of ['x', 'y', 'z']) await rig.result(holder.lease(name));
    rig.requests.length = 0;
    await rig.pass(25_000);
    expect(rig.requests.map(({ steps }) => steps.length)).toEqual([3, 3]);
  });

  test('that was wrongly taken for crashed keeps its lease', async () => {
    const lease = await rig.result(rig.holder('a').lease('x'));
    rig.declareCrashed('a');
    await rig.pass(60_000);
    expect([lease.signal.aborted, rig.holderOf('x')]).toEqual([false, 'a']);
  });

  test('whose exit was wrongly reported learns it at its next renewal', async () => {
    const lease = await rig.result(rig.holder('a').lease('x'));
    rig.exit('a');
    await rig.pass(11_000);
    expect(lease.signal.reason.message).toMatch(/took this process for crashed/);
  });

  test('is logged without its owner', async () => {
    expect(JSON.stringify(await rig.result(rig.holder('a').lease('x')))).toBe(
      '{"name":"x","token":1,"signal":{},"stopping":{}}',
    );
  });
});

describe('an acquisition', () => {
  test('whose answer was lost finds its own grant', async () => {
    rig.onAnswer = () => rig.requests.length === 1 && down();
    expect(await rig.result(rig.holder('a').tryLease('x'))).toMatchObject({ token: 1 });
  });

  test('that arrives too late is made again before any work begins', async () => {
    rig.onAnswer = () => rig.requests.length === 1 && rig.timers.sleep(40_000);
    const lease = await rig.result(rig.holder('a').lease('x'));
    expect([lease.signal.aborted, lease.token > 1, rig.holderOf('x')]).toEqual([false, true, 'a']);
  });

  test('that is given up while its answer is under way rejects at once, and gives the grant back', async () => {
    const giveUp = new AbortController();
    rig.onAnswer = () => (giveUp.abort(new Error('enough')), rig.timers.sleep(1000));
    await expect(rig.result(rig.holder('a').lease('x', { signal: giveUp.signal }))).rejects.toThrow('enough');
    expect(rig.holderOf('x')).toBe('a');
    await rig.pass(1000);
    expect(rig.holderOf('x')).toBeNull();
  });

  test('without coordinators fails after 10 s if it does not wait, and else warns once and goes on', async () => {
    rig.onRequest = () => rig.nowMs < 60_000 && down();
    const holder = rig.holder('a');
    await expect(rig.result(holder.tryLease('x'))).rejects.toMatchObject({ code: 'LEASE_UNAVAILABLE' });
    expect(rig.nowMs).toBeLessThanOrEqual(10_050);
    await rig.result(holder.lease('x'));
    expect(rig.lines).toEqual(["the lease 'x' cannot be taken at present: connection refused"]);
  });

  test.each([
    ['', {}, /name of a lease/],
    ['x', { ttlMs: 30 }, /ttlMs is 30/],
    ['x', { keepMs: '1s' as never }, /keepMs is '1s'/],
    ['x', { ttl: 5000 } as never, /'ttl' is no option here: there are ttlMs/],
    ['x', { freeOnCrash: 'false' as never }, /give true or false/],
    ['x', { signal: new AbortController() as never }, /no AbortSignal/],
    ['x', down as never, /`lead\(name, work\)` runs one/],
    ['x', null as never, /the options are null/],
  ])('of %j with %j is refused by name', async (name, options, message) => {
    await expect(rig.holder('a').lease(name, options)).rejects.toThrow(message);
  });

  test('ends when the instance leaves, and a lease that it holds lasts', async () => {
    const holder = rig.holder('a');
    const lease = await rig.result(holder.lease('x'));
    const waiting = holder.lease('x');
    holder.leave();
    await expect(rig.result(waiting)).rejects.toMatchObject({ code: 'LEASE_STOPPED' });
    await rig.pass(60_000);
    expect([lease.signal.aborted, lease.stopping.aborted, await holder.tryLease('y')]).toEqual([false, true, null]);
  });
});

describe('lead', () => {
  test('goes on when the function returns, and calls it again after a loss', async () => {
    const tokens: number[] = [];
    const leadership = rig.holder('a').lead('x', ({ token }) => tokens.push(token));
    await rig.pass(60_000);
    expect([tokens, leadership.lease?.token]).toEqual([[1], 1]);
    rig.onRequest = () => rig.nowMs < 100_000 && down();
    await rig.pass(35_000);
    expect(leadership.lease).toBeNull();
    await rig.pass(10_000);
    expect(tokens).toEqual([1, leadership.lease?.token]);
  });

  test('refuses options in the place of the function', () => {
    expect(() => rig.holder('a').lead('x', { ttlMs: 5000 } as never)).toThrow(/work is no function/);
  });

  test('says so when its function outlasts the leave', async () => {
    const holder = rig.holder('a');
    holder.lead('x', () => rig.timers.sleep(60_000));
    await rig.pass(10);
    holder.leave();
    await rig.result(holder.stoppedLeading(5000));
    expect(rig.lines).toEqual([expect.stringMatching(/^the lease 'x' is not released after 5 s/)]);
  });

  test.each([
    ['at once without graceMs', undefined, 8000, 0],
    ['when the function has finished', 20_000, 8000, 8000],
    ['at the end of graceMs', 20_000, 50_000, 20_000],
  ])(
    'at a leave, aborts the signal %s, and holds the lease until the function ends',
    async (_, graceMs, workMs, ms) => {
      const holder = rig.holder('a');
      const leadership = holder.lead('x', () => rig.timers.sleep(workMs), { graceMs });
      await rig.pass(10);
      const { signal, stopping } = leadership.lease as Lease;
      rig.holder('b').lead('x');
      let finishedMs = Infinity;
      holder.leave();
      void holder.finished().then(() => (finishedMs = rig.nowMs));
      expect([stopping.aborted, signal.aborted, leadership.lease]).toEqual([true, ms === 0, null]);
      await rig.pass(workMs - 100);
      expect(rig.holderOf('x')).toBe('a');
      await rig.pass(1000);
      expect([Math.round(finishedMs / 1000) * 1000, signal.aborted, rig.holderOf('x')]).toEqual([ms, true, 'b']);
    },
  );

  test('aborts the signal at a loss, also within graceMs', async () => {
    const leadership = rig.holder('a').lead('x', () => rig.timers.sleep(90_000), { graceMs: 60_000 });
    await rig.pass(10);
    const { signal } = leadership.lease as Lease;
    rig.onRequest = down;
    void leadership.stop();
    await rig.pass(27_100);
    expect(signal.reason).toMatchObject({ code: 'LEASE_LOST' });
  });

  test('hands over when the function throws', async () => {
    rig.holder('a').lead('x', () => rig.timers.sleep(1000).then(down));
    await rig.pass(10);
    rig.holder('b').lead('x');
    await rig.pass(1100);
    expect([rig.holderOf('x'), rig.lines]).toEqual(['b', ["the function that leads 'x' threw: the lease is released"]]);
  });

  test('renews while a stopped function is still ending', async () => {
    let lease: Lease | undefined;
    const leadership = rig.holder('a').lead('x', (given) => ((lease = given), rig.timers.sleep(90_000)));
    await rig.pass(10);
    const stopped = leadership.stop();
    await rig.pass(80_000);
    expect([lease?.signal.aborted, rig.holderOf('x')]).toEqual([true, 'a']);
    await rig.result(stopped);
    expect(rig.holderOf('x')).toBeNull();
  });
});

test('a tick runs once, also if its runner crashes', async () => {
  const shouldRun = (nodeId: string) => rig.result(runCoordinatorOf(rig.holder(nodeId)).shouldRun('job:03:00', 30_000));
  expect(await shouldRun('a')).toBe(true);
  rig.exit('a');
  await rig.pass(20_000);
  expect(await shouldRun('b')).toBe(false);
  await rig.pass(10_000);
  expect([...rig.state.table.all()]).toEqual([]);
});
