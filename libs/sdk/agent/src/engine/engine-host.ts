/**
 * Keeps an engine running. The engine runs in a worker thread, is restarted if that thread dies, and moves to the main
 * thread if workers keep dying.
 *
 * A restarted engine keeps the same incarnation, and takes the sequence number from the shared counters.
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
  /** If this is false, the engine does not keep the process alive. Default: true. */
  readonly holdsProcess?: boolean;
  /** With custom timers the engine runs in the main thread, because timers cannot be passed to a worker. */
  readonly timers: Timers;
  readonly shared: SharedCounters;
  readonly logger: Logger;
  /** Returns the setup for an engine. It is called again for each new engine. */
  readonly setup: () => Omit<EngineSetup, 'watchesMain' | 'shared' | 'wire'>;
  readonly onMessage: (message: FromEngine) => void;
  readonly onDeath: () => void;
}

const WIRE = { path: LANE_PATH, protocol: LANE_PROTOCOL, lineBytesMax: LANE_LINE_BYTES_MAX };
/** An exit report delays the exit by at most this time, which allows for starting a thread on a busy machine. */
const EXIT_MS_MAX = 2000;
/** The final heartbeat delays an exit by at most this time. */
const LEAVE_MS_MAX = 500;

/**
 * Has a worker send the exit report while this thread blocks, because an exiting process no longer runs its event loop.
 */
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
    // The message is lost if the worker is terminating or dead.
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

  /** Stops the engine immediately, without telling the cluster. */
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
    // The restart is guarded, because starting a thread throws if the process has reached its limit of threads.
    worker.on('exit', () => safely(() => this.died(fault)));
    if (options.holdsProcess === false) worker.unref();
    this.worker = worker;
  }

  private died(fault: unknown): void {
    if (this.isStopped) return;
    const { logger, onDeath } = this.options;
    this.worker = null;
    // These counters are reset, because the dead worker's lanes are closed and its measurements are stale.
    for (const slot of ['lanesOpen', 'isDirect', 'laneInUse', 'mainLagMs'] as const) this.options.shared.set(slot, 0);
    onDeath();
    switch (this.deaths.next(this.options.timers.nowMs())) {
      case 'worker':
        logger.warn({ err: fault }, 'the heartbeat thread died: starting it again');
        return this.startInWorker();
      case 'in-thread':
        // An agent that must not keep the process alive gives up here, because sockets in the main thread would keep it
        // alive.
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
