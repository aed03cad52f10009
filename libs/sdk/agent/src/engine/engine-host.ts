/**
 * Keeps an engine running: in a worker thread, in a new one when that dies, and in the main thread when workers keep
 * dying.
 *
 * The next engine continues the same incarnation, and takes the sequence number from the shared counters.
 */
import type { Worker } from 'node:worker_threads';
import { systemTimers, type Timers } from '@muster/base';
import { type Beat, LANE_LINE_BYTES_MAX, LANE_PATH, LANE_PROTOCOL, type Logger } from '@muster/contracts';
import { safely } from '../hooks/guards.js';
import type { SharedCounters } from '../runtime/shared-counters.js';
import { guardSampling, samplingNotice } from '../strain/sampling-guard.js';
import { Engine } from './engine.js';
import type { EngineSetup, FromEngine, ToEngine } from './messages.js';
import type { ExitDelivery, ExitJob } from './send-exit.js';
import { serveStack } from './main-stack.js';
import { missingPermissions } from './permissions.js';
import { startWorker } from './start-worker.js';
import { WorkerDeaths } from './worker-deaths.js';

export interface EngineHostOptions {
  readonly useWorker: boolean;
  /** With false, the process ends when nothing else is left to do. Default true. */
  readonly holdsProcess?: boolean;
  /** Custom timers cannot be passed to a worker, so with them the engine runs in the main thread. */
  readonly timers: Timers;
  readonly shared: SharedCounters;
  readonly logger: Logger;
  /** Called for each new engine. */
  readonly setup: () => Omit<EngineSetup, 'watchesMain' | 'shared' | 'wire'>;
  readonly onMessage: (message: FromEngine) => void;
  readonly onDeath: () => void;
}

const WIRE = { path: LANE_PATH, protocol: LANE_PROTOCOL, lineBytesMax: LANE_LINE_BYTES_MAX };
/** The longest delay of an exit, with the start of a thread on a busy machine. */
const EXIT_MS_MAX = 2000;
/** The longest delay of an exit by its final beat. */
const LEAVE_MS_MAX = 500;

/** The event loop of an exiting process runs no more, so a worker sends the report while this thread waits. */
export function sendExitAndWait(delivery: ExitDelivery, worker: Worker | null, waitMs = EXIT_MS_MAX): void {
  if (delivery.coordinators.length === 0 && delivery.seeds === undefined) return;
  if (worker === null && missingPermissions().length > 0) return;
  const job: ExitJob = { kind: 'exit', ...delivery, done: new Int32Array(new SharedArrayBuffer(4)) };
  if (worker === null)
    startWorker(job)
      .on('error', () => undefined)
      .unref();
  else worker.postMessage(job);
  Atomics.wait(job.done, 0, 0, waitMs);
}

export class EngineHost {
  private worker: Worker | null = null;
  private engine: Engine | null = null;
  private isStopped = false;
  private readonly deaths = new WorkerDeaths();

  constructor(private readonly options: EngineHostOptions) {}

  start(): void {
    const { useWorker, timers, holdsProcess, logger } = this.options;
    if (!useWorker || timers !== systemTimers) return this.startInThread();
    const missing = missingPermissions();
    if (missing.length > 0 && holdsProcess !== false) {
      logger.warn(
        { missing },
        `sending heartbeats from the main thread, where a frozen main loop looks like a dead node: start Node with ${missing.join(' and ')}`,
      );
      return this.startInThread();
    }
    this.startInWorker();
    const notice = samplingNotice();
    if (notice !== undefined) logger.info({}, notice);
  }

  post(message: ToEngine): void {
    this.engine?.receive(message);
    // If the worker is terminating or dead, the message is lost with it.
    this.worker?.postMessage(message);
  }

  sendExit(delivery: ExitDelivery): void {
    sendExitAndWait(delivery, this.worker);
  }

  sayAndWait(beat: Beat): void {
    if (this.worker === null || this.options.shared.get('lanesOpen') === 0) return;
    const done = new Int32Array(new SharedArrayBuffer(4));
    this.post({ kind: 'say', beat, done });
    Atomics.wait(done, 0, 0, LEAVE_MS_MAX);
  }

  /** Stops immediately, without notifying the cluster. */
  stop(): void {
    this.isStopped = true;
    this.engine?.stop();
    void this.worker?.terminate();
    this.worker = null;
  }

  private startInThread(): void {
    const { options } = this;
    this.engine = new Engine(
      { ...options.setup(), wire: WIRE, watchesMain: false, shared: options.shared.buffer },
      options.onMessage,
      options.timers,
    );
    void this.engine.start();
  }

  private startInWorker(): void {
    const { options } = this;
    const gate = guardSampling();
    const workerData: EngineSetup = {
      ...options.setup(),
      wire: WIRE,
      watchesMain: true,
      shared: options.shared.buffer,
      sessionGate: gate.buffer,
    };
    const worker = startWorker(workerData);
    if (gate.isOpen) serveStack(worker);
    let fault: unknown = 'it ended';
    worker.on('message', (message: FromEngine) => {
      if (!this.isStopped) safely(() => options.onMessage(message));
    });
    worker.on('error', (error) => (fault = error));
    // Starting the next thread throws if the process may have no more.
    worker.on('exit', () => safely(() => this.died(fault)));
    if (options.holdsProcess === false) worker.unref();
    this.worker = worker;
  }

  private died(fault: unknown): void {
    if (this.isStopped) return;
    const { logger, onDeath } = this.options;
    this.worker = null;
    // The worker's lanes closed with it, and its measurements are stale.
    for (const slot of ['lanesOpen', 'laneInUse', 'mainLagMs'] as const) this.options.shared.set(slot, 0);
    onDeath();
    switch (this.deaths.next(this.options.timers.nowMs())) {
      case 'worker':
        logger.warn({ err: fault }, 'the heartbeat thread died: starting it again');
        return this.startInWorker();
      case 'in-thread':
        // The sockets of an engine in this thread would keep the process alive.
        if (this.options.holdsProcess === false)
          return logger.error({ err: fault, lane: 'none' }, 'the heartbeat thread keeps dying');
        logger.error(
          { err: fault },
          'the heartbeat thread keeps dying: sending heartbeats from the main thread, where a frozen main loop looks like a dead node',
        );
        return this.startInThread();
    }
  }
}
