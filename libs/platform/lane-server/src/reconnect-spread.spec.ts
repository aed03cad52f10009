import { reconnectSpread } from './reconnect-spread.js';

test('only large clusters spread their reconnects, in proportion to their size', () => {
  expect([500, 1000, 10_000].map(reconnectSpread)).toEqual([
    {},
    { reconnectSpreadMs: 1000 },
    { reconnectSpreadMs: 19_000 },
  ]);
});
