import { noteForwarded } from './spent-buffers.js';

const MIB = 2 ** 20;

test('forwarded buffers do not pile up', () => {
  const beforeBytes = process.memoryUsage().arrayBuffers;
  const heldBytes = Array.from({ length: 200 }, () => {
    noteForwarded(Buffer.allocUnsafeSlow(MIB));
    return process.memoryUsage().arrayBuffers - beforeBytes;
  });
  // The median counts, because V8 frees buffers in the background, so a single peak depends on the machine's load.
  // It is about 5 MiB with the collections, and 37 MiB without them.
  expect(heldBytes.toSorted((a, b) => a - b)[100]).toBeLessThan(16 * MIB);
});
