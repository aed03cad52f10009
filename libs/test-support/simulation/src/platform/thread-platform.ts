/** The platform of the real `RaftNode` for one run of a simulated process. */
import type { Timers } from '@muster/base';
import type { Logger } from '@muster/contracts';
import type { FromLoop, LoopSetup } from './ports.js';
import { SimulatedThread, type ThreadOptions } from './simulated-thread.js';

const ignore = (): void => undefined;
export const NO_LOG: Logger = { debug: ignore, info: ignore, warn: ignore, error: ignore };

export class ThreadPlatform {
  readonly timers: Timers;
  /** Null until the store belongs to a group. */
  thread: SimulatedThread | null = null;
  isEnded = false;

  constructor(private readonly options: ThreadOptions) {
    this.timers = options.timers;
  }

  startThread(setup: LoopSetup, listener: (message: FromLoop) => void): SimulatedThread {
    this.thread = new SimulatedThread(this.options, setup, listener);
    if (!this.isEnded) this.thread.start();
    return this.thread;
  }

  /** The process is killed. */
  end(): void {
    this.isEnded = true;
    void this.thread?.terminate();
  }
}
