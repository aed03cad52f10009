/** Lets a test pass over the seconds of a shutdown, whose timers are those of Node. */
import { turns } from '@muster/testing';

const STEP_MS = 100;

export interface JumpingClock {
  /** Timers that are set from now on can be passed over. Their time also goes on by itself. */
  begin(): void;
  /** Moves time on in steps, between which sockets and immediates have their turn. */
  pass(ms: number): Promise<void>;
}

/** `meta` is the `import.meta` of the spec. Real time returns after each test. */
export function jumpingClock(meta: ImportMeta): JumpingClock {
  const { jest } = meta as unknown as { jest: typeof globalThis.jest };
  afterEach(() => void jest.useRealTimers());
  return {
    begin: () =>
      void jest.useFakeTimers({ advanceTimers: true, doNotFake: ['nextTick', 'queueMicrotask', 'setImmediate'] }),
    async pass(ms) {
      for (let passedMs = 0; passedMs < ms; passedMs += STEP_MS) {
        await turns();
        jest.advanceTimersByTime(STEP_MS);
      }
      await turns();
    },
  };
}
