/**
 * Stops kafkajs from polling empty request queues. It arms a timer with a negative delay after every queue check, so
 * each open connection wakes the process every millisecond, and Node prints a warning.
 */

interface RequestQueue {
  readonly pending: readonly unknown[];
  scheduleCheckPendingRequests: (this: RequestQueue) => void;
}

let patched: Promise<void> | undefined;

/** To be awaited before the library is used. A request that has to wait arms the timer itself. */
export const restIdleQueues = (): Promise<void> => (patched ??= patch());

async function patch(): Promise<void> {
  // @ts-expect-error The library has no types for its inner modules.
  const module: unknown = await import('kafkajs/src/network/requestQueue/index.js');
  const { prototype } = (module as { default: { prototype: RequestQueue } }).default;
  const schedule = prototype.scheduleCheckPendingRequests;
  prototype.scheduleCheckPendingRequests = function scheduleUnlessIdle() {
    if (this.pending.length > 0) schedule.call(this);
  };
}
