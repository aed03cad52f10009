/** The one timer of a member. Work that is due every second shares the wake-ups of the probes, which come as often. */

/** The tick runs with any alarm in this range after the last tick, and by itself at the end of the range. */
const TICK_MS_MIN = 900;
const TICK_MS_MAX = 1100;

export class Alarm {
  private timer: NodeJS.Timeout | undefined;
  private tickedAtMs = performance.now();

  /** `onAlarm` may be called before the armed time, and has to arm the alarm again. */
  constructor(
    private readonly onAlarm: () => void,
    private readonly onTick?: () => void,
  ) {}

  arm(atMs: number): void {
    this.cancel();
    const dueMs = this.onTick === undefined ? atMs : Math.min(atMs, this.tickedAtMs + TICK_MS_MAX);
    // Node's timers count whole milliseconds and may fire one early, which would cost a second wake-up.
    const delayMs = Math.max(0, Math.ceil(dueMs - performance.now())) + 1;
    // Read pending packets before the alarm, since one may be an awaited ack.
    this.timer = setTimeout(() => setImmediate(() => this.ring()), delayMs);
  }

  cancel(): void {
    clearTimeout(this.timer);
  }

  private ring(): void {
    const nowMs = performance.now();
    if (nowMs - this.tickedAtMs >= TICK_MS_MIN) {
      this.tickedAtMs = nowMs;
      this.onTick?.();
    }
    this.onAlarm();
  }
}
