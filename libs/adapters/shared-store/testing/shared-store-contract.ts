/** What every backend promises. Two stores are opened on one URL, as several processes do. */
import { eventually, failureOf } from '@muster/testing';
import {
  KEY_BYTES_MAX,
  openStore,
  type SharedStore,
  StoreError,
  type StoredEntry,
  VALUE_BYTES_MAX,
} from '../src/index.js';

/**
 * Opens a store for a test that is not about time limits. A first command includes the connection, which to a Redis
 * Cluster is six TLS handshakes. On a busy machine they take longer than the default limit.
 */
export const openTestStore = (url: string, namespace: string): Promise<SharedStore> =>
  openStore({ url, namespace, timeoutMs: 15_000 });

/** Texts that mean something to a path, a pattern, a database or a protocol. */
const AWKWARD = [
  '../../etc/passwd',
  '/',
  '.',
  'a*',
  'a?[b]',
  '%_',
  "'; drop table entry; --",
  '{x}',
  'line\r\nbreak',
  'nul\0after',
  'Ünïcode ✓ 🦆',
  'ÄA',
  'äa',
  ' blank ',
  '__proto__',
  'x'.repeat(KEY_BYTES_MAX),
];

export async function allOf(store: SharedStore, prefix: string, limit = 3): Promise<StoredEntry[]> {
  const found: StoredEntry[] = [];
  let after: string | undefined;
  do {
    const page = await store.list(prefix, { limit, ...(after === undefined ? {} : { after }) });
    found.push(...page.entries);
    after = page.next;
  } while (after !== undefined);
  return found;
}

export function sharedStoreContract(name: string, urlOf: () => string): void {
  describe(`a shared store on ${name}`, () => {
    let one: SharedStore;
    let two: SharedStore;
    beforeEach(async () => {
      const namespace = `contract-${process.pid}-${Math.random()}`;
      [one, two] = await Promise.all([openTestStore(urlOf(), namespace), openTestStore(urlOf(), namespace)]);
    });
    afterEach(async () => {
      await Promise.all([one.close(), two.close()]);
    });

    valuesContract(() => ({ one, two }));
    timesContract(() => ({ one, two }));

    test('namespaces keep their keys apart', async () => {
      const other = await openTestStore(urlOf(), 'another/{of}..them');
      await one.put('a', 'of one');
      expect(await other.get('a')).toBeUndefined();
      expect(await allOf(other, '')).toEqual([]);
      await other.close();
    });
  });
}

type Both = () => { readonly one: SharedStore; readonly two: SharedStore };

function valuesContract(both: Both): void {
  test('what one puts, the other gets, with the same version and no end', async () => {
    const { one, two } = both();
    const version = await one.put('a', 'value');
    expect(await two.get('a')).toEqual({ value: 'value', version, ageMs: expect.any(Number), ttlMs: null });
    expect(await two.get('b')).toBeUndefined();
  });

  test('a version alone tells whether a value is still the one', async () => {
    const { one, two } = both();
    expect(await two.versionOf('a')).toBeUndefined();
    expect(await one.put('a', '1')).toBe(await two.versionOf('a'));
    await one.delete('a', { tombstoneMs: 1000 });
    expect(await two.versionOf('a')).toBeUndefined();
  });

  test('a store that was closed does nothing more', async () => {
    const { one } = both();
    await one.put('a', '1');
    await one.close();
    expect(await failureOf(one.get('a'))).toMatchObject({ code: 'STORE_UNAVAILABLE' });
    expect(await failureOf(one.put('a', '2'))).toMatchObject({ code: 'STORE_UNAVAILABLE' });
  });

  test('keys and values are data, whatever they are made of', async () => {
    const { one, two } = both();
    for (const text of AWKWARD) await one.put(text, `${text}!`);
    for (const text of AWKWARD) expect((await two.get(text))?.value).toBe(`${text}!`);
    expect((await allOf(two, '')).map(({ key }) => key).toSorted()).toEqual(AWKWARD.toSorted());
    expect((await allOf(two, 'a*')).map(({ key }) => key)).toEqual(['a*']);
  });

  test('a value is replaced only while it is the expected one', async () => {
    const { one, two } = both();
    const first = await one.put('a', '1', { expected: null });
    expect(await two.put('a', '2', { expected: null })).toBeUndefined();
    const second = await two.put('a', '2', { expected: first ?? '' });
    expect(second).toBeDefined();
    expect(await one.put('a', '3', { expected: first ?? '' })).toBeUndefined();
    expect(await one.put('b', '3', { expected: second ?? '' })).toBeUndefined();
    expect((await one.get('a'))?.value).toBe('2');
  });

  test('writers at the same time lose no update', async () => {
    const { one, two } = both();
    await one.put('sum', '0');
    const addTo = async (store: SharedStore): Promise<void> => {
      for (;;) {
        const held = await store.get('sum');
        if (held === undefined) throw new Error('the sum is gone');
        const sum = String(Number(held.value) + 1);
        if ((await store.put('sum', sum, { expected: held.version })) !== undefined) return;
      }
    };
    await Promise.all(Array.from({ length: 10 }, (_, i) => addTo(i % 2 === 0 ? one : two)));
    expect((await one.get('sum'))?.value).toBe('10');
  });

  test('what is deleted is gone, and only the expected version is deleted', async () => {
    const { one, two } = both();
    const version = await one.put('a', '1');
    expect(await two.delete('a', { expected: 'another' })).toBe(false);
    expect(await two.delete('a', { expected: version ?? '' })).toBe(true);
    expect(await one.delete('a')).toBe(false);
    expect(await one.get('a')).toBeUndefined();
    expect(await allOf(one, '')).toEqual([]);
    expect(await one.put('a', '2', { expected: null })).toBeDefined();
  });

  test('a list has every entry with the prefix once, in pages of the asked size', async () => {
    const { one, two } = both();
    const keys = Array.from({ length: 7 }, (_, i) => `user/${i}`);
    await Promise.all([...keys, 'user', 'user0', 'other'].map((key) => one.put(key, `of ${key}`)));
    const found = await allOf(two, 'user/', 3);
    expect(found.map(({ key, value }) => `${key} ${value}`).toSorted()).toEqual(keys.map((key) => `${key} of ${key}`));
    expect((await two.list('', { limit: 4 })).entries).toHaveLength(4);
  });

  test('what no backend could hold is refused with the limit', async () => {
    const { one } = both();
    const refusals: ReadonlyArray<readonly [Promise<unknown>, string]> = [
      [one.put('', 'x'), 'must not be empty'],
      [one.get('x'.repeat(KEY_BYTES_MAX + 1)), `has ${KEY_BYTES_MAX + 1} bytes, and may have ${KEY_BYTES_MAX}`],
      [one.put('a', 'é'.repeat(VALUE_BYTES_MAX / 2 + 1)), `may have ${VALUE_BYTES_MAX}`],
      [one.put('a\uD800', 'x'), 'lone surrogate'],
      [one.put('a', 'x', { ttlMs: 0.5 }), 'whole number of milliseconds'],
      [one.list('', { limit: 0 }), 'limit must be'],
    ];
    for (const [refusal, reason] of refusals) {
      const error = await failureOf(refusal);
      expect(error).toBeInstanceOf(StoreError);
      expect(error).toMatchObject({ code: 'STORE_REFUSED', message: expect.stringContaining(reason) });
    }
  });
}

function timesContract(both: Both): void {
  test('a value expires, and is then neither got, listed, touched nor expected', async () => {
    const { one, two } = both();
    const version = await one.put('a', '1', { ttlMs: 60 });
    await eventually(
      'it expires',
      () => two.get('a'),
      (held) => held === undefined,
    );
    expect(await allOf(two, '')).toEqual([]);
    expect(await two.touch('a', 1000)).toBe(false);
    expect(await two.put('a', '2', { expected: version ?? '' })).toBeUndefined();
    expect(await two.put('a', '2', { expected: null })).toBeDefined();
  });

  test('a touch makes a value live longer and leaves its version', async () => {
    const { one, two } = both();
    const version = await one.put('a', '1', { ttlMs: 5000 });
    expect(await two.touch('a', 60_000)).toBe(true);
    const held = await one.get('a');
    expect(held).toMatchObject({ value: '1', version });
    expect(held?.ttlMs).toBeGreaterThan(50_000);
    expect(held?.ttlMs).toBeLessThanOrEqual(60_000);
  });

  test('a tombstone keeps a key from coming back for its time, whoever tries', async () => {
    const { one, two } = both();
    const version = await one.put('a', '1');
    expect(await two.delete('a', { tombstoneMs: 300 })).toBe(true);
    expect(await one.get('a')).toBeUndefined();
    expect(await one.touch('a', 1000)).toBe(false);
    expect(await one.put('a', '2')).toBeUndefined();
    expect(await one.put('a', '2', { expected: null })).toBeUndefined();
    expect(await one.put('a', '2', { expected: version ?? '' })).toBeUndefined();
    expect(await allOf(one, '')).toEqual([]);
    await eventually(
      'the tombstone is over',
      () => one.put('a', '3'),
      (put) => put !== undefined,
    );
  });

  test('a tombstone can be set for a key that is not there, and a shorter one leaves it as it is', async () => {
    const { one, two } = both();
    expect(await one.delete('a', { tombstoneMs: 60_000 })).toBe(false);
    expect(await one.delete('a', { tombstoneMs: 1 })).toBe(false);
    expect(await one.delete('a')).toBe(false);
    expect(await two.put('a', '1')).toBeUndefined();
  });

  test('tries are counted by all together, from the first one until its time is over', async () => {
    const { one, two } = both();
    // Connecting must not use up the time of the count.
    await Promise.all([one.ping(), two.ping()]);
    const counts = await Promise.all(
      Array.from({ length: 8 }, (_, i) => (i % 2 === 0 ? one : two).increment('tries', 1500)),
    );
    expect(counts.map(({ count }) => count).toSorted((a, b) => a - b)).toEqual([1, 2, 3, 4, 5, 6, 7, 8]);
    expect(Math.max(...counts.map(({ ttlMs }) => ttlMs))).toBeLessThanOrEqual(1500);
    await eventually(
      'the count begins anew',
      () => one.increment('tries', 1500),
      ({ count }) => count === 1,
    );
    await one.put('text', 'x');
    await expect(one.increment('text', 1000)).rejects.toThrow('holds something else than a count');
  });

  test('the age of a value is the time since it was put', async () => {
    const { one, two } = both();
    await one.put('a', '1', { ttlMs: 60_000 });
    await eventually(
      'it grows older',
      () => two.get('a'),
      (held) => (held?.ageMs ?? 0) >= 30,
    );
    await one.touch('a', 60_000);
    expect((await two.get('a'))?.ageMs).toBeGreaterThanOrEqual(30);
    await one.put('a', '2');
    expect((await two.get('a'))?.ageMs).toBeLessThan(5000);
  });

  test('it answers a ping', async () => {
    await expect(both().one.ping()).resolves.toBeUndefined();
  });
}
