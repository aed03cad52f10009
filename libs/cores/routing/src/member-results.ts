/** What the results of one member's requests say about it, in comparison to its peers. */
import { AnswerShares, isSuccessStatus } from './answer-shares.js';
import type { RoutingConfig } from './config.js';
import { ErrorWatch } from './error-watch.js';
import type { ServiceResults } from './service-results.js';
import { SlowWatch } from './slow-watch.js';
import { emptyTally, type Figures, type Tally } from './tally.js';
import { TestRequest } from './test-request.js';

/** A member that the router holds to be failing or slow, with the figures since that began. */
export interface Finding {
  readonly nodeId: string;
  readonly incarnation: number;
  readonly why: 'errors' | 'slow';
  /** Time that the figures cover, at most 30 s. Milliseconds. */
  readonly windowMs: number;
  readonly count: number;
  readonly failed: number;
  /** The status of its latest failure; absent if that request got no response. */
  readonly status?: number;
  /** Mean of the successful answers; 0 without any. Milliseconds. */
  readonly latencyMs: number;
  readonly peers: {
    readonly members: number;
    readonly count: number;
    readonly failed: number;
    readonly latencyMs: number;
  };
}

/** A refusal (4xx) alone is no failure of the member, because the caller may be at fault. See `outliers`. */
export const isFailureStatus = (status: number): boolean => status >= 500;

/** The time at which a request was sent is computed from its latency, and may be off by this much. Milliseconds. */
const SENT_TOGETHER_MS = 1;

export class MemberResults {
  readonly errors: ErrorWatch;
  readonly slowness: SlowWatch;
  readonly answers = new AnswerShares();
  private status: number | null = null;
  private readonly test = new TestRequest();

  constructor(service: ServiceResults, config: RoutingConfig) {
    const tally = emptyTally();
    this.errors = new ErrorWatch(tally, service, config);
    this.slowness = new SlowWatch(tally, service, config);
  }

  get isQuiet(): boolean {
    return this.errors.isQuiet && this.slowness.isQuiet;
  }

  /** `status` is null if there was no whole answer. */
  note(status: number | null, nowMs: number, caller: string | null): void {
    const isFailure = status === null || isFailureStatus(status);
    if (isFailure) this.status = status;
    if (isFailure || this.errors.isOut) this.test.end();
    this.errors.note(isFailure ? 'failure' : isSuccessStatus(status) ? 'success' : 'refusal', nowMs, caller);
    // A bound caller stays at one member, so its refusals would make that member look worse than its peers.
    if (caller === null) this.answers.note(status, nowMs);
  }

  /**
   * An answer to an earlier request does not end the test. Otherwise each request that was under way when the member
   * became slow would start a series of test requests of its own.
   */
  noteResponse(latencyMs: number, nowMs: number): void {
    const wasSentEarlier = nowMs - latencyMs < this.test.sentAtMs - SENT_TOGETHER_MS;
    if (!wasSentEarlier && !this.errors.isOut) this.test.end();
  }

  expire(nowMs: number): void {
    this.errors.expire(nowMs);
    this.slowness.expire(nowMs);
  }

  /** True if the member is due for a test request, which then counts as sent. */
  takeTestRequest(nowMs: number): boolean {
    const isDue = this.errors.isOut ? this.errors.isHalfOpen(nowMs) : this.slowness.wantsTestRequest(nowMs);
    return isDue && this.test.take(nowMs);
  }

  /** Share of its usual requests that it gets, apart from test requests, while others have room. 0..1. */
  share(nowMs: number): number {
    return this.slowness.finding() === null ? this.errors.share(nowMs) : 0;
  }

  finding(nodeId: string, incarnation: number, members: number): Finding | null {
    const errors = this.errors.finding();
    const figures: Figures | null = errors ?? this.slowness.finding();
    if (figures === null) return null;
    const status = errors === null || this.status === null ? {} : { status: this.status };
    return findingOf({ nodeId, incarnation, why: errors === null ? 'slow' : 'errors', ...status }, figures, members);
  }
}

/** `members` is the number of its peers. */
export function findingOf(
  subject: Pick<Finding, 'nodeId' | 'incarnation' | 'why' | 'status'>,
  { windowMs, own, peers }: Figures,
  members: number,
): Finding {
  return {
    ...subject,
    windowMs: Math.max(1, Math.round(windowMs)),
    // An answer is timed when it begins, and counted when it ends.
    count: Math.max(own.count, own.timed),
    failed: own.failed,
    latencyMs: meanMs(own),
    peers: { members, count: peers.count, failed: peers.failed, latencyMs: meanMs(peers) },
  };
}

const meanMs = ({ timed, latencySumMs }: Tally): number =>
  timed === 0 ? 0 : Math.round((10 * latencySumMs) / timed) / 10;
