import { acquire, Ledger, release, renew } from '../testing/ledger.js';
import { type HolderStep, WITNESSES_FROM } from './lease.js';
import { LeaseTable } from './lease-table.js';
import { stepsOf } from './lessor.js';

const lifeline = 'host.first';
const report = (seen = lifeline): HolderStep => ({
  kind: 'witness',
  service: 'billing',
  name: 'nightly',
  nodeId: 'b',
  incarnation: 1,
  lifeline: seen,
});

describe('the report of a witness', () => {
  test.each([
    ['frees the lease at once, without a verdict', { lifeline }, 5000, 'crashed'],
    ['frees it after the time that a job asks for', { lifeline, afterCrashMs: 1000 }, 6000, 'crashed'],
    ['never frees a lease that no crash frees', { lifeline, afterCrashMs: null }, 30_000, 'expired'],
    ['does not free the lease of a restarted process', { lifeline: 'host.second' }, 30_000, 'expired'],
    ['does not free that of a holder without a lifeline', {}, 30_000, 'expired'],
  ] as const)('%s', (_, terms, endMs, cause) => {
    const it = new Ledger();
    it.apply([acquire('a', terms)]);
    it.nowMs = 5000;
    expect(it.kindsOf(report())).toEqual(['noted']);
    expect([it.holderAt(endMs - 1), it.holderAt(endMs), it.lease?.last?.cause]).toEqual(['a', null, cause]);
  });

  test('takes an entry of the log only once', () => {
    const it = new Ledger();
    it.apply([acquire('a', { lifeline, afterCrashMs: 1000 })]);
    expect(it.lessor.screen(report(), 0)).toBeNull();
    it.apply([report()]);
    expect(it.lessor.screen(report(), 0)).toEqual({ kind: 'noted' });
  });

  test('is refuted by a renewal, after which a verdict alone frees nothing', () => {
    const it = new Ledger();
    it.apply([acquire('a', { lifeline, afterCrashMs: 1000 }), report(), renew('a', { lifeline })]);
    it.crash('a');
    expect(it.holderAt(29_999)).toBe('a');
  });

  test.each([{ lifeline: 'host.second' }, {}])('is void once another process renews as the owner: %j', (caller) => {
    const it = new Ledger();
    it.apply([acquire('a', { lifeline }), renew('a', caller), report()]);
    expect(it.holderAt(29_999)).toBe('a');
  });

  test('does not shorten the time for which a released lease is kept', () => {
    const it = new Ledger();
    it.apply([acquire('a', { lifeline }), release('a', { keepMs: 60_000 }), report()]);
    expect(it.holderAt(59_999)).toBe('a');
  });
});

describe('a fenced lease', () => {
  const [fenced, job] = [{ isFenced: true }, { use: 'job' }] as const;

  function afterVerdict(): Ledger {
    const it = new Ledger();
    it.apply([acquire('a', fenced)]);
    it.nowMs = 5000;
    it.crash('a');
    expect(it.holderAt(5000)).toBeNull();
    return it;
  }

  test('passes to a fenced caller on the verdict `crashed` alone', () => {
    expect(afterVerdict().kindsOf(acquire('b', fenced))).toEqual(['granted']);
  });

  test('passes to any other caller only when it would have expired, whoever has held it since', () => {
    const it = afterVerdict();
    it.apply([acquire('b', fenced), release('b')]);
    it.holderAt(29_999);
    expect(it.kindsOf(acquire('c'), acquire('c', job))).toEqual(['later', 'held']);
    expect(it.kindsOf(acquire('c', { name: 'other' }), acquire('c', { service: 'shop' }))).toEqual([
      'granted',
      'granted',
    ]);
    it.holderAt(30_000);
    expect([it.kindsOf(acquire('c')), 'fences' in it.table.snapshot()]).toEqual([['granted'], false]);
  });

  test('keeps other callers off across a snapshot', () => {
    const it = afterVerdict();
    it.table = new LeaseTable(JSON.parse(JSON.stringify(it.table.snapshot())));
    expect(it.kindsOf(acquire('c'))).toEqual(['later']);
  });

  test('passes to anybody once its exit is proven', () => {
    const it = new Ledger();
    it.apply([acquire('a', { ...fenced, lifeline }), report()]);
    expect([it.holderAt(0), ...it.kindsOf(acquire('c'))]).toEqual([null, 'granted']);
  });
});

test('until the state version is raised, the log gets neither lifelines nor fencing', () => {
  const request = { service: 'billing', nodeId: 'a', lifeline, steps: [acquire('a', { isFenced: true })] };
  expect(stepsOf(request, WITNESSES_FROM)).toMatchObject([{ lifeline, isFenced: true }]);
  expect(JSON.stringify(stepsOf(request, WITNESSES_FROM - 1))).not.toMatch(/lifeline|isFenced/);
});
