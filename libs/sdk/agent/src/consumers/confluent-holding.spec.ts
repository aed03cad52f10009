import { EventEmitter } from 'node:events';
import { followHolding } from './confluent-holding.js';

const REVOKE = { code: -174 };

test.each([
  ['consumer', [true, false, true, false]],
  ['classic', [true, true, true, true]],
])('under the protocol %s, a consumer without an assignment is joining at these times: %j', (protocol, expected) => {
  const client = Object.assign(new EventEmitter(), {
    globalConfig: { 'group.protocol': protocol },
    subscription: () => ['orders'],
  });
  let nowMs = 0;
  const read = followHolding(
    client,
    () => [],
    () => nowMs,
  );
  const readAfter = (ms: number): boolean => ((nowMs += ms), read().isJoining);
  const atStart = [readAfter(5000), readAfter(15_000)];
  client.emit('rebalance', REVOKE);
  expect([...atStart, readAfter(5000), readAfter(15_000)]).toEqual(expected);
});
