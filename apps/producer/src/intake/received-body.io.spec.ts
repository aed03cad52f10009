import { createHook } from 'node:async_hooks';
import { brotliCompressSync, zstdCompressSync } from 'node:zlib';
import { UNPACKERS } from './received-body.js';

test.each([
  ['br', brotliCompressSync],
  ['zstd', zstdCompressSync],
])('of many bodies in %s only one has a decoder at a time, and a refused one stops no other', async (name, pack) => {
  const bodies = [2000, 10, 2000, 20].map((bytes) => pack(Buffer.alloc(bytes)));
  let decoders = 0;
  const hook = createHook({ init: (_, type) => void (type === 'ZLIB' && decoders++) }).enable();
  const outcomes = bodies.map(async (body) => {
    const size = await UNPACKERS[name]?.(body, { maxOutputLength: 1000 }).then(
      ({ length }) => length,
      () => 'refused',
    );
    return { size, decoders };
  });
  const seen = await Promise.all(outcomes);
  hook.disable();
  expect(seen.map(({ size }) => size)).toEqual(['refused', 10, 'refused', 20]);
  // The next decoder may have begun when a result is handed over.
  expect(seen[0]?.decoders).toBeLessThanOrEqual(2);
  expect(decoders).toBe(bodies.length);
});
