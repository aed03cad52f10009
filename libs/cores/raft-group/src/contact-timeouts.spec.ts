/** A long heartbeat interval must not make a running member look gone. */
import fc from 'fast-check';
import { contactTimeouts } from './contact-timeouts.js';

test('with any heartbeat that may be set, a member that answers every other one counts as heard and in touch', () => {
  fc.assert(
    fc.property(fc.integer({ min: 10, max: 5000 }), fc.integer({ min: 5, max: 20 }), (heartbeatMs, heartbeats) => {
      const { responseMs, touchMs } = contactTimeouts({ heartbeatMs, electionTimeoutMs: heartbeats * heartbeatMs });
      expect(Math.min(responseMs, touchMs)).toBeGreaterThan(2 * heartbeatMs);
      expect(touchMs).toBeGreaterThanOrEqual(heartbeats * heartbeatMs);
    }),
  );
});

test('with the heartbeats that are shipped an operator waits for a third of a second', () => {
  expect(contactTimeouts({ heartbeatMs: 50, electionTimeoutMs: 500 })).toEqual({ responseMs: 300, touchMs: 1000 });
});
