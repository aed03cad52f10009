/**
 * Ends the jobs of Bull and BullMQ by the state that their queue stores. A job whose handler has returned can still
 * fail, as when its result cannot be encoded, and a job whose worker was killed fails without any handler.
 */
import { followedPromise, type Method, safely, wrap } from '../hooks/guards.js';
import type { Task } from '../observe/tasks.js';

/** Makes a task unknown if the library's promise for its job settles, and no state has ended the task. */
export function unknownUnlessStored(processing: unknown, findTask: () => Task | undefined): unknown {
  const end = (): void => findTask()?.unknown();
  return followedPromise(processing, { succeeded: end, failed: end });
}

/** Calls `take` when the library announces that a job has the state `completed` or `failed`. */
export function onFinalState(
  prototype: unknown,
  take: (emitter: never, state: 'completed' | 'failed', job: never, error: unknown) => void,
): void {
  wrap(
    prototype,
    'emit',
    (emit): Method =>
      function (...args) {
        const [event, job, error] = args;
        if ((event === 'completed' || event === 'failed') && typeof job === 'object' && job !== null)
          safely(() => take(this as never, event, job as never, error));
        return emit.apply(this, args);
      },
  );
}
