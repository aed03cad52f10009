import { Rig } from '../../testing/rig.js';
import { LeaseWaits } from './lease-waits.js';

test('a grant that is still unknown when the wait is over counts as ended, since a recovery may have dropped it', async () => {
  const rig = new Rig();
  const { token } = await rig.result(rig.holder('a').lease('x'));
  const waits = new LeaseWaits(rig.state, rig.timers);
  const beganMs = rig.nowMs;
  expect(await rig.result(waits.ended({ tokens: [token, token + 1], waitMs: 5000 }))).toEqual([token + 1]);
  expect(rig.nowMs - beganMs).toBeGreaterThanOrEqual(5000);
});
