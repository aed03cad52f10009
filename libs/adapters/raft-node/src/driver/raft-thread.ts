/** The thread that runs the Raft loop, as the main thread sees it. */
import { Worker } from 'node:worker_threads';
import { systemTimers } from '@muster/base';
import { NO_PULSE, type Pulse } from '@muster/raft-group';
import type { FromLoop, LoopSetup, ToLoop } from './messages.js';
import { PulseBoard } from './pulse-board.js';

export interface RaftThread {
  /** The state that the loop reported last. */
  readonly pulse: Pulse;
  /** The clock of the times in a pulse. A real thread runs on real time, whatever timers the main thread has. */
  nowMs(): number;
  post(message: ToLoop): void;
  /** Asks the loop to close its store and its port, and resolves when the thread has ended. */
  stop(): Promise<void>;
  terminate(): Promise<unknown>;
}

/** The end of the thread is reported as `failed`. */
export type ThreadListener = (message: Exclude<FromLoop, { readonly kind: 'pulse' }>) => void;

const WORKER_ENTRY = new URL(
  import.meta.url.endsWith('.ts') ? '../../dist/driver/worker-entry.js' : './worker-entry.js',
  import.meta.url,
);
/**
 * Size of V8's young generation. The loop's objects are short-lived: more would waste memory, and half of it would
 * double the number of collections.
 */
const YOUNG_MB = 8;

export class WorkerThread implements RaftThread {
  private latest = NO_PULSE;
  private readonly board = new PulseBoard();
  private readonly worker: Worker;
  /** Sent as one message at the end of the current turn. */
  private outgoing: ToLoop[] = [];

  constructor(setup: LoopSetup, listener: ThreadListener) {
    this.worker = new Worker(WORKER_ENTRY, {
      workerData: { setup, memory: this.board.memory },
      name: 'muster-raft',
      execArgv: [],
      resourceLimits: { maxYoungGenerationSizeMb: YOUNG_MB },
    });
    this.worker.on('message', (messages: readonly FromLoop[]) => {
      // Read the board first: once this post is counted, an earlier pulse can no longer be read.
      this.takePulse();
      for (const message of messages) {
        if (message.kind === 'pulse') this.latest = message.pulse;
        else listener(message);
      }
      this.board.countPost();
    });
    this.worker.on('error', (error) => listener({ kind: 'failed', text: `its thread ended: ${error.message}` }));
    this.worker.on('exit', () => listener({ kind: 'failed', text: 'its thread ended' }));
  }

  get pulse(): Pulse {
    this.takePulse();
    return this.latest;
  }

  nowMs(): number {
    return systemTimers.nowMs();
  }

  private takePulse(): void {
    this.latest = this.board.take() ?? this.latest;
  }

  post(message: ToLoop): void {
    if (this.outgoing.push(message) > 1) return;
    process.nextTick(() => {
      const messages = this.outgoing;
      this.outgoing = [];
      this.worker.postMessage(messages);
    });
  }

  async stop(): Promise<void> {
    const ended = new Promise((done) => this.worker.once('exit', done));
    this.post({ kind: 'stop' });
    await ended;
  }

  terminate(): Promise<unknown> {
    return this.worker.terminate();
  }
}
