import { noteForwarded } from './spent-buffers.js';

const MIB = 2 ** 20;

test('forwarded buffers do not pile up', () => {
  const beforeBytes = process.memoryUsage().arrayBuffers;
  const heldBytes = Array.from({ length: 200 }, () => {
    noteForwarded(Buffer.allocUnsafeSlow(MIB));
    return process.memoryUsage().arrayBuffers - beforeBytes;
  });
  // A collection frees its buffers in the background, at the latest before the next one.
  expect(Math.max(...heldBytes)).toBeLessThan(20 * MIB);
});
