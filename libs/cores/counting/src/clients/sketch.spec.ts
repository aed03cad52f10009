import fc from 'fast-check';
import { CREDENTIAL_LENGTH_MAX, identifyClient } from './client-key.js';
import { HurtTable } from './hurt-table.js';
import { RecentClients } from './recent-clients.js';
import { ClientSketch, deriveClientKey } from './sketch.js';

const address = (at: number): string => `10.${at >> 16}.${(at >> 8) & 255}.${at & 255}`;
function sketchOf(from: number, count: number): ClientSketch {
  const sketch = new ClientSketch();
  for (let at = from; at < from + count; at++) sketch.add(deriveClientKey(address(at)));
  return sketch;
}

test.each([1, 2, 8, 60, 300, 5000, 100_000])(
  '%d clients are counted without bias, and within a tenth as a rule',
  (count) => {
    const errors = Array.from({ length: 20 }, (_, run) => sketchOf(run * count, count).count / count - 1);
    expect(Math.abs(errors.reduce((sum, error) => sum + error) / errors.length)).toBeLessThan(0.06);
    expect(errors.filter((error) => Math.abs(error) <= 0.13).length).toBeGreaterThanOrEqual(14);
  },
);

test('sketches of several members count a shared client once, also after they were encoded', () => {
  const merged = new ClientSketch();
  for (const from of [0, 20, 40]) merged.merge(ClientSketch.decode(sketchOf(from, 50).encode()));
  expect(merged.encode()).toBe(sketchOf(0, 90).encode());
});

test('one client takes two digits, which thousands of other clients share', () => {
  const text = sketchOf(7, 1).encode();
  const alike = Array.from({ length: 50_000 }, (_, at) => sketchOf(at, 1).encode()).filter((other) => other === text);
  expect(text).toHaveLength(2);
  expect(alike.length).toBeGreaterThan(10);
});

test.each(['', 'A', '\u{0}\u{FFFF}', '__'.repeat(200), '{"a":1}'])('the text %j gives a finite count', (text) => {
  expect(Number.isFinite(ClientSketch.decode(text).count)).toBe(true);
});

test('a route forgets the clients that have stayed away for two turns', () => {
  const clients = new RecentClients(0);
  for (let at = 0; at < 5; at++) clients.add(deriveClientKey(address(at)), 0);
  clients.add(deriveClientKey(address(0)), 900_000);
  expect(clients.count).toBe(5);
  clients.add(deriveClientKey(address(0)), 1_800_000);
  expect(clients.count).toBe(1);
});

test('failures leave first, nothing is lost by waiting, and work without a client is not counted', () => {
  const table = new HurtTable();
  for (let at = 0; at < 10; at++) table.add(`GET /${at}`, 'refused', at);
  table.add('GET /cart', 'failed', 1);
  table.add('GET /cart', 'failed', undefined);
  const [first, second] = [table.take(String), table.take(String)];
  expect(first[0]).toMatchObject({ of: 'GET /cart', outcome: 'failed', n: 1 });
  expect([first.length, second.length, table.take(String).length]).toEqual([8, 3, 0]);
});

test('a sketch shows only the register and the leading zeros of a key, whatever its other bits are', () => {
  const show = (keys: readonly number[]): unknown => {
    const table = new HurtTable();
    for (const key of keys) table.add('GET /cart', 'failed', key);
    return table.take(String);
  };
  const keepShownBits = (key: number): number => (key & 127) | ((1 << (31 - Math.clz32(key | 127))) & ~127);
  fc.assert(
    fc.property(fc.array(fc.integer()), (keys) => void expect(show(keys.map(keepShownBits))).toEqual(show(keys))),
  );
});

test('a key in bytes stands for the same client as its text, of which only the end counts', () => {
  fc.assert(
    fc.property(fc.uint8Array({ maxLength: 2 * CREDENTIAL_LENGTH_MAX, size: 'max' }), (bytes) => {
      const end = String.fromCharCode(...bytes).slice(-CREDENTIAL_LENGTH_MAX);
      expect(identifyClient({ user: bytes })).toBe(end === '' ? undefined : deriveClientKey(end));
    }),
  );
});
