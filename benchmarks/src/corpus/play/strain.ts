/** How busy the machine is while a fault is played. */
import { loadavg } from 'node:os';
import { monitorEventLoopDelay } from 'node:perf_hooks';

/** If this process waits so long for a core, so does the application, and that is a second fault. */
const STALL_MS_MAX = 2000;

/** Measures from its creation until it is disposed of. */
export class Strain implements Disposable {
  /** The highest load average. */
  load = 0;
  private readonly stalls = monitorEventLoopDelay({ resolution: 100 });
  private readonly timer = setInterval(() => (this.load = Math.max(this.load, Number(loadavg()[0]?.toFixed(1)))), 1000);

  constructor() {
    this.stalls.enable();
  }

  /** The longest time for which this process did not run. */
  get stallMs(): number {
    return Math.round(this.stalls.max / 1e6);
  }

  [Symbol.dispose](): void {
    this.stalls.disable();
    clearInterval(this.timer);
  }
}

/** Null if the run counts. */
export const whyStalled = (stallMs: number): string | null =>
  stallMs > STALL_MS_MAX ? `the machine stalled for ${stallMs} ms: close other programs, or use fewer --jobs` : null;
