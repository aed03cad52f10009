/** One process of a service. It works on requests, and can be paused, stopped or killed. */
import type { VirtualClock } from '@muster/testing';
import type { Request } from './types.js';

export interface ProcessPlan {
  readonly nodeId: string;
  readonly service: string;
  readonly environment: string | undefined;
  readonly version: string;
  readonly zone: string;
  /** The `host:port` that it announces. */
  readonly address: string;
  readonly limit: number;
  /** It belongs to another environment, and must get no requests. */
  readonly isCopy?: boolean;
  /** It runs on another host, so that its address leads to somebody else. */
  readonly isUnreachable?: boolean;
}

/** The status of the answer, or null if the connection breaks. */
export type OnReply = (status: number | null) => void;

interface Work {
  readonly request: Request;
  readonly onReply: OnReply;
}

export interface Surroundings {
  readonly clock: VirtualClock;
  onChange(process: Process): void;
  /** A request has stalled or crashed the process. */
  onHarm(request: Request): void;
}

/** A process that is asked to stop listens this much longer, and is killed after the grace period. */
const LISTENS_ON_MS = 1000;
const GRACE_MS = 30_000;

export class Process {
  state: 'running' | 'leaving' | 'left' | 'dead' = 'running';
  pause: { readonly kind: 'frozen' | 'blocked'; readonly sinceMs: number } | null = null;
  isListening = true;
  /** The status with which it answers every request, 200 included. */
  fixedStatus: number | null = null;
  private readonly working = new Set<Work>();
  private waiting: Work[] = [];
  private waitingFrom = 0;
  /** What is due, and waits for the end of a pause. */
  private held: (() => void)[] = [];

  constructor(
    readonly plan: ProcessPlan,
    readonly incarnation: number,
    private readonly around: Surroundings,
  ) {}

  get isAlive(): boolean {
    return this.state === 'running' || this.state === 'leaving';
  }

  /** It works on a request even if its caller has left, as most servers do. */
  take(request: Request, onReply: OnReply): void {
    this.waiting.push({ request, onReply });
    this.beginWork();
  }

  pauseFor(kind: 'frozen' | 'blocked', forMs: number): void {
    if (!this.isAlive || this.pause !== null) return;
    this.pause = { kind, sinceMs: this.around.clock.nowMs() };
    this.around.clock.after(forMs, () => {
      this.pause = null;
      for (const run of this.held.splice(0)) this.whenRunning(run);
      this.beginWork();
    });
  }

  stop(): void {
    if (this.state !== 'running') return;
    this.become('leaving');
    this.around.clock.after(GRACE_MS, () => this.kill());
    this.around.clock.after(LISTENS_ON_MS, () =>
      this.whenRunning(() => {
        this.isListening = false;
        this.beginWork();
      }),
    );
  }

  kill(): void {
    if (!this.isAlive) return;
    const open = [...this.working, ...this.waiting.slice(this.waitingFrom)];
    this.working.clear();
    [this.waiting, this.waitingFrom, this.pause, this.isListening] = [[], 0, null, false];
    this.become('dead');
    for (const { onReply } of open) this.around.clock.after(1, () => onReply(null));
  }

  private beginWork(): void {
    while (this.isAlive && this.pause === null && this.working.size < this.plan.limit) {
      const work = this.waiting[this.waitingFrom];
      if (work === undefined) break;
      this.waitingFrom += 1;
      this.begin(work);
    }
    if (this.waitingFrom === this.waiting.length) [this.waiting, this.waitingFrom] = [[], 0];
    const isDone = !this.isListening && this.working.size + this.waiting.length === 0;
    if (this.state === 'leaving' && isDone) this.become('left');
  }

  private begin(work: Work): void {
    const { effect, workMs } = work.request;
    const status = this.fixedStatus ?? (effect === 'unauthorised' ? 401 : 200);
    this.working.add(work);
    if (status === 200 && (effect === 'blocks' || effect === 'crashes')) {
      this.around.onHarm(work.request);
      if (effect === 'crashes') return this.kill();
      this.pauseFor('blocked', workMs);
    }
    this.around.clock.after(status === 200 ? workMs : 1, () =>
      this.whenRunning(() => {
        this.working.delete(work);
        work.onReply(status);
        this.beginWork();
      }),
    );
  }

  private whenRunning(run: () => void): void {
    if (this.pause !== null) this.held.push(run);
    else if (this.isAlive) run();
  }

  private become(state: Process['state']): void {
    this.state = state;
    this.around.onChange(this);
  }
}
