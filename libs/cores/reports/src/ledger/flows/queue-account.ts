/**
 * This file is the account of one queue or message pattern. It compares the jobs that are sent with those that are
 * taken. A job is lost once it has waited far longer than jobs do here, while no job at all was taken. Workers that only
 * take fewer prove nothing, because a queue may merge jobs, delay them, or have further workers without an agent.
 */
import type { Beat } from '@muster/contracts';
import { computeKeptShare } from '../../learning/fading-sum.js';
import { HALF_LIFE_MS, LAST_FAILURE_MS, QUEUE, STOPPED } from '../../policy/index.js';
import { FailedWork } from '../failed-work.js';
import { findLeast } from '../table.js';
import { WINDOW_MS } from '../window.js';

/** A process that subscribes to queues or patterns. */
export interface Worker extends Pick<Beat, 'service' | 'nodeId' | 'incarnation' | 'tags' | 'httpUrl'> {
  readonly subscriptions: string;
  /** It is taken to run until this time. */
  freshUntilMs: number;
}

/** Describes the jobs that have been sent since a job was last taken. */
export interface Untaken {
  readonly url: string;
  /** It is undefined unless a handler has shown that the destination is a job queue. */
  readonly name: string | undefined;
  /** This process subscribes, or was the last that did. */
  readonly worker: Worker;
  readonly isSubscribed: boolean;
  readonly senders: readonly string[];
  readonly count: number;
  readonly sinceMs: number;
  /** True if the queue's own history shows that its jobs used to be taken promptly. */
  readonly isWidespread: boolean;
}

interface Backlog {
  readonly firstAtMs: number;
  lastAtMs: number;
  count: number;
  /** This many of the jobs are booked as lost. */
  booked: number;
  /** No worker has run for this part of the wait. */
  unattendedMs: number;
  wasLoss: boolean;
  readonly senders: Set<string>;
}

const LOST_MIN = findLeast('failed', 'hurt').count;
const SENDERS_MAX = 8;

export class QueueAccount {
  name: string | undefined;
  private readonly account = new FailedWork('failed');
  private worker: Worker | undefined;
  /** A worker that has taken jobs before runs until this time. Its pause may be intended, and a hang shows otherwise. */
  private takerUntilMs = -Infinity;
  private takenAtMs = -Infinity;
  private sentAtMs = -Infinity;
  private backlog: Backlog | undefined;
  /** Counts the jobs that were taken in time, and are not booked yet. */
  private good = 0;
  private bookedAtMs: number;
  /** These are the longest recent waits that were no loss: in all, and without a worker. */
  private readonly longest = { ms: 0, unattendedMs: 0, atMs: 0 };

  constructor(
    readonly url: string,
    public usedAtMs: number,
  ) {
    this.bookedAtMs = usedAtMs;
  }

  noteSent(count: number, sender: string, nowMs: number): void {
    const isContinued = nowMs - this.sentAtMs < WINDOW_MS / 2;
    this.usedAtMs = this.sentAtMs = nowMs;
    // A sender goes on reporting a job for a whole window, also after the job was taken.
    if (nowMs - this.takenAtMs <= WINDOW_MS) return void (this.good += count);
    // If the worker has left within that window, jobs have waited since then.
    const leftAtMs = Math.max(this.takenAtMs, this.worker?.freshUntilMs ?? nowMs);
    const backlog = (this.backlog ??= {
      firstAtMs: isContinued ? Math.min(nowMs, leftAtMs) : nowMs,
      lastAtMs: nowMs,
      count: 0,
      booked: 0,
      unattendedMs: 0,
      wasLoss: false,
      senders: new Set(),
    });
    backlog.count += count;
    backlog.lastAtMs = nowMs;
    if (backlog.senders.size < SENDERS_MAX) backlog.senders.add(sender);
  }

  /** The handler of a pattern is not known, so its messages count as taken while a subscriber runs. */
  noteWorker(worker: Worker, hasTaken: boolean, nowMs: number): void {
    this.usedAtMs = nowMs;
    if (!this.isSubscribed(nowMs) || this.worker?.nodeId === worker.nodeId) this.worker = worker;
    if (hasTaken) this.takerUntilMs = Math.max(this.takerUntilMs, worker.freshUntilMs);
    if (this.name === undefined && worker.freshUntilMs > nowMs) this.endBacklog(nowMs);
  }

  noteTaken(nowMs: number): void {
    this.takenAtMs = nowMs;
    this.endBacklog(nowMs);
  }

  /** Books what has become of the jobs, and returns those that are lost. */
  review(nowMs: number): Untaken | undefined {
    const { backlog, worker, account, url, name } = this;
    if (backlog === undefined) {
      this.book(0, nowMs);
      return undefined;
    }
    const [sinceMs, isSubscribed] = [nowMs - backlog.firstAtMs, this.isSubscribed(nowMs)];
    if (!isSubscribed) backlog.unattendedMs = sinceMs;
    const usualMs = this.recall(isSubscribed ? 'ms' : 'unattendedMs', backlog.firstAtMs);
    const isOverdue = backlog.wasLoss || sinceMs >= Math.max(QUEUE.waitMs, QUEUE.timesLongestWait * usualMs);
    this.book(isOverdue ? backlog.count - backlog.booked : 0, nowMs);
    if (isOverdue) backlog.booked = backlog.count;
    const count = Math.round(backlog.count);
    if (!isOverdue || count < LOST_MIN || worker === undefined || nowMs < this.takerUntilMs) return undefined;
    const { isWidespread } = account;
    // A busy queue without any worker needs no history.
    const isObvious = !isSubscribed && (backlog.wasLoss || count * WINDOW_MS >= sinceMs);
    if (!isWidespread && !isObvious) return undefined;
    backlog.wasLoss = true;
    const senders = [...backlog.senders].sort();
    return hasSendingEnded(backlog, nowMs)
      ? undefined
      : { url, name, worker, isSubscribed, senders, count, sinceMs, isWidespread };
  }

  private isSubscribed(nowMs: number): boolean {
    return nowMs < (this.worker?.freshUntilMs ?? -Infinity);
  }

  private book(lost: number, nowMs: number): void {
    if (this.good + lost === 0) return;
    this.account.advance({ count: this.good + lost, failed: lost, ms: nowMs - this.bookedAtMs });
    [this.good, this.bookedAtMs] = [0, nowMs];
  }

  private recall(wait: 'ms' | 'unattendedMs', nowMs: number): number {
    return this.longest[wait] * computeKeptShare(nowMs - this.longest.atMs, HALF_LIFE_MS.durations);
  }

  /** Only a wait of many jobs is learned, because a few jobs may have waited through an outage that nobody was told of. */
  private endBacklog(nowMs: number): void {
    const { backlog } = this;
    if (backlog === undefined) return;
    this.backlog = undefined;
    this.good += backlog.count - backlog.booked;
    if (backlog.wasLoss || backlog.count < LOST_MIN) return;
    Object.assign(this.longest, {
      ms: Math.max(this.recall('ms', nowMs), nowMs - backlog.firstAtMs),
      unattendedMs: Math.max(this.recall('unattendedMs', nowMs), backlog.unattendedMs),
      atMs: nowMs,
    });
  }
}

/** The senders have given the queue up once several more jobs would have come. */
const hasSendingEnded = ({ firstAtMs, lastAtMs, count }: Backlog, nowMs: number): boolean =>
  nowMs - lastAtMs > Math.max(LAST_FAILURE_MS.until, (STOPPED.missing * (lastAtMs - firstAtMs)) / count);
