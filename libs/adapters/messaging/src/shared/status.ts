/** The status of a connection to the bus, from one state to the next. */
import type { BusStatus } from '@muster/contracts';

export function statusAfter(before: BusStatus, state: BusStatus['state'], detail: string): BusStatus {
  if (before.state === state) return before.detail === detail ? before : { ...before, detail };
  return { state, detail, sinceUnixMs: Date.now(), wasUp: before.state === 'up' || before.wasUp === true };
}
