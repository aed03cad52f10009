import { systemTimers } from './timers.js';

test('a delay that is too long for Node does not fire at once', async () => {
  let isWoken = false;
  const timer = systemTimers.wakeAfter(2 ** 32, () => (isWoken = true));
  // Node would fire it after 1 ms, and so before this one.
  await systemTimers.sleep(2);
  timer.cancel();
  expect(isWoken).toBe(false);
});
