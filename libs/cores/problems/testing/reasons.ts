/** The reasons for which members are lost in the tests. */
import type { Exit, Reason } from '@muster/contracts';

export const crashed = (exit?: Exit): Reason => ({
  kind: 'crashed',
  seenBy: [],
  hasHungUp: false,
  silenceMs: 0,
  ...(exit && { exit }),
});

export const silent = (silenceMs: number, exit?: Exit): Reason => ({
  kind: 'silent',
  seenBy: [],
  hasHungUp: false,
  silenceMs,
  ...(exit && { exit }),
});

export const stalled = (): Reason => ({ kind: 'stalled', seenBy: [], silenceMs: 0 });
