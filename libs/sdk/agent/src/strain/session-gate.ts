/**
 * Lets the main thread forbid the inspector sessions of the agent's thread, at once and for good. The gate is in shared
 * memory, because the main thread is usually blocked when a session is wanted, and a heap snapshot itself blocks it.
 */
const IS_CLOSED = 0;
const SESSIONS = 1;
/** A session lasts a millisecond, unless its thread has died in it or gets no processor. */
const SESSION_MS_MAX = 1000;

export class SessionGate {
  private readonly cells: Int32Array;

  constructor(readonly buffer = new SharedArrayBuffer(2 * Int32Array.BYTES_PER_ELEMENT)) {
    this.cells = new Int32Array(buffer);
  }

  get isOpen(): boolean {
    return Atomics.load(this.cells, IS_CLOSED) === 0;
  }

  /** Runs `session` unless the gate is closed. It is counted first, so that `close` cannot miss it. */
  pass(session: () => void): void {
    Atomics.add(this.cells, SESSIONS, 1);
    try {
      if (this.isOpen) session();
    } finally {
      Atomics.sub(this.cells, SESSIONS, 1);
    }
  }

  /**
   * Returns when no session is left. The main thread ends a session in an interrupt, which it takes only while it runs
   * JavaScript. So this spins, and the caller's next function call takes an interrupt that is still due.
   */
  close(): void {
    if (Atomics.exchange(this.cells, IS_CLOSED, 1) === 1) return;
    const untilMs = performance.now() + SESSION_MS_MAX;
    while (Atomics.load(this.cells, SESSIONS) > 0 && performance.now() < untilMs);
  }
}
