import { acquire, Ledger, release, renew } from '../testing/ledger.js';
import { SHORTEN_AFTER_MS } from './deadlines.js';
import { Lessor } from './lessor.js';
import { LeaseTable } from './lease-table.js';
import { HEAD_START_MS } from './turns.js';

describe('the end of a lease', () => {
  test('is its time to live after the last renewal, which may shorten it', () => {
    const it = new Ledger();
    it.apply([acquire('a')]);
    it.nowMs = 10_000;
    it.apply([renew('a')]);
    expect(it.holderAt(39_999)).toBe('a');
    it.apply([renew('a', { ttlMs: 100 })]);
    expect([it.holderAt(40_098), it.holderAt(40_099), it.lease?.last?.cause]).toEqual(['a', null, 'expired']);
  });

  test.each([
    ['at once if the holder has reported its exit', {}, ['a', 1], 0, 5000],
    ['after the time that a job asks for', {}, ['a', 1], 1000, 6000],
    ['no earlier if the holder has turned that off', {}, ['a', 1], null, 30_000],
    ['no earlier if another node has reported its exit', {}, ['b', 1], 0, 30_000],
    ['no earlier if another process of its node has', {}, ['a', 2], 0, 30_000],
    ['at once without its report if the cluster has turned that on', { freeOnCrash: true }, ['b', 1], 0, 5000],
  ] as const)('after the verdict `crashed` comes %s', (_, rules, [nodeId, incarnation], afterCrashMs, endMs) => {
    const it = new Ledger(rules);
    it.apply([acquire('a', { afterCrashMs })]);
    it.lessor.exitReported({ nodeId, incarnation }, 0);
    expect(it.holderAt(5000)).toBe('a');
    it.crash('a');
    expect([it.lessor.due(endMs - 1), it.holderAt(endMs), it.lease?.last?.cause]).toEqual([[], null, 'crashed']);
  });

  test('is not moved by the crash of another process, nor by one that a renewal refutes', () => {
    const it = new Ledger({ freeOnCrash: true });
    it.apply([acquire('a', { afterCrashMs: 1000 })]);
    it.crash('a', 2);
    it.crash('b');
    expect(it.holderAt(2000)).toBe('a');
    it.crash('a');
    it.apply([renew('a')]);
    expect(it.holderAt(31_999)).toBe('a');
  });

  test('comes keepMs after a release, and the owner cannot renew meanwhile', () => {
    const it = new Ledger();
    expect(it.kindsOf(acquire('a'), release('a', { keepMs: 60_000 }), renew('a'), acquire('b'))).toEqual([
      'granted',
      'released',
      'lost',
      'held',
    ]);
    it.crash('a');
    expect([it.holderAt(59_999), it.holderAt(60_000), it.lease?.last?.cause]).toEqual(['a', null, 'released']);
  });

  test('stays where it is when a snapshot arrives', () => {
    const it = new Ledger();
    it.apply([acquire('a')]);
    it.table = new LeaseTable(it.table.snapshot());
    it.lessor.follow(null, 20_000);
    expect(it.holderAt(30_000)).toBeNull();
  });

  test('of a long lease is recorded, so that a restarted coordinator does not begin it anew', () => {
    const it = new Ledger();
    it.apply([acquire('a', { ttlMs: 10 * SHORTEN_AFTER_MS })]);
    it.holderAt(9 * SHORTEN_AFTER_MS);
    const restarted = new Lessor(() => it.table, { freeOnCrash: true, pauseMs: 0 }, 0);
    expect(restarted.deadlines.endMsOf(it.table.lastToken)).toBe(SHORTEN_AFTER_MS);
  });
});

describe('waiters', () => {
  const queued = () => {
    const it = new Ledger();
    it.apply([acquire('a')]);
    const ask = (owner: string, nowMs = 0) => it.lessor.screen(acquire(owner), nowMs)?.kind ?? 'log';
    expect([ask('b'), ask('c'), ask('a')]).toEqual(['held', 'held', 'log']);
    it.apply([release('a')]);
    return { it, ask };
  };

  test('take their turns in order', () => {
    const { it, ask } = queued();
    expect([ask('a2'), ask('c'), ask('b')]).toEqual(['later', 'later', 'log']);
    it.apply([acquire('b'), release('b')]);
    expect([ask('a2'), ask('c')]).toEqual(['later', 'log']);
  });

  test('wait only briefly for one that does not come', () => {
    const { it, ask } = queued();
    expect([ask('c', 1000), ask('c', 1000 + HEAD_START_MS)]).toEqual(['later', 'log']);
    it.apply([acquire('c'), release('c')]);
    expect(ask('d', 2000)).toBe('log');
  });

  test('do not hold up a caller that does not wait', () => {
    expect(queued().it.lessor.screen(acquire('x', { use: 'job' }), 0)).toBeNull();
  });
});

test('a caller from another group pauses grants only while this group is young', () => {
  const [young, old] = [new Ledger(), new Ledger()];
  young.lessor.noteAnotherGroup(29_999);
  old.lessor.noteAnotherGroup(30_000);
  expect(young.apply([acquire('a')], young.lessor.due(29_999))).toMatchObject([
    { kind: 'later', reason: expect.stringContaining('founded anew') },
  ]);
  expect([young.lessor.due(29_999), old.lessor.due(30_000)]).toEqual([[], []]);
});

test('only renewals wait for others, by a share of their time to live, and briefly at a new leader', () => {
  const { lessor } = new Ledger();
  const requests = [[renew('a')], [renew('a', { ttlMs: 2000 })], [renew('a'), release('b')]];
  expect(requests.map((steps) => lessor.gatherMs(steps, 5000))).toEqual([1000, 66, 0]);
  expect(lessor.gatherMs([renew('a')], 5000, true)).toBe(40);
  lessor.elected(5000);
  expect(lessor.gatherMs([renew('a')], 5100)).toBe(40);
});

test('a view shows no owner, by which a reader could release the lease', () => {
  const it = new Ledger();
  it.apply([acquire('a', { owner: 'secret', requestId: 'secret' })]);
  const views = it.lessor.views(() => true, { ms: 1000, unixMs: 501 });
  expect(views).toMatchObject([{ holder: { nodeId: 'a', ageMs: 500, freeInMs: 29_000 }, last: null }]);
  expect(JSON.stringify(views)).not.toContain('secret');
});
