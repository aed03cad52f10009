/**
 * The caller's own observations of one member: requests in flight, latency, failed connections. Decides when the member
 * should be ejected and for how long; the router limits how many are ejected at once.
 */
import type { RoutingConfig } from './config.js';
import { ConfirmedLatency, Latency, QuickestLatency } from './latency.js';
import type { MemberResults } from './member-results.js';

export type Outcome =
  /** The member responded, with any status. */
  | 'answered'
  /** No connection, or the member stands still. */
  | 'unreachable'
  /** It took the request, and broke off or timed out. */
  | 'broken'
  /** The caller gave up, which says nothing about the member. */
  | 'abandoned';

/** Latency differences below this are noise. Milliseconds. */
const LATENCY_MS_MIN = 1;
/** A slow member counts as stalled only after this multiple of its latency. */
const STALL_LATENCIES = 10;

export class MemberRecord {
  inflight = 0;
  /** Connections that stay open for long, such as WebSockets. Count. */
  lasting = 0;
  readonly quickest = new QuickestLatency();
  private readonly latency = new Latency();
  private readonly confirmed = new ConfirmedLatency();
  private failuresInARow = 0;
  /** Of the failures in a row, those in which the member took a request and broke off. */
  private breaksInARow = 0;
  private failedAtMs = Number.NEGATIVE_INFINITY;
  private failingSinceMs = Number.NEGATIVE_INFINITY;
  /** It could not be reached, while another member answered. So the caller's own network is not the cause. */
  private isUnreachableAlone = false;
  private ejections = 0;
  private ejectedUntilMs = Number.NEGATIVE_INFINITY;
  /** Requests in flight that were sent since the last response, and the time of the first. */
  private unanswered = 0;
  private unansweredSinceMs = Number.POSITIVE_INFINITY;

  /** `sinceMs`: when the member was first seen; -Infinity if it was present when the caller started. */
  constructor(
    readonly incarnation: number,
    readonly results: MemberResults,
    private readonly sinceMs = Number.NEGATIVE_INFINITY,
  ) {}

  started(nowMs: number): void {
    this.inflight += 1;
    if (this.unanswered === 0) this.unansweredSinceMs = nowMs;
    this.unanswered += 1;
  }

  /**
   * The response headers arrived, `latencyMs` after the request was sent. A quick error or refusal does not lower the
   * latency, because it does not show how fast the member does its work.
   */
  responded(latencyMs: number, nowMs: number, config: RoutingConfig, isUnsuccessful: boolean): void {
    this.unanswered = 0;
    if (!isUnsuccessful) this.quickest.observe(latencyMs, nowMs);
    if (isUnsuccessful && latencyMs <= this.latencyMs(nowMs, config)) return;
    this.latency.observe(latencyMs, nowMs, config.latencyMemoryMs);
    this.confirmed.observe(latencyMs, nowMs, config.latencyMemoryMs);
  }

  /** `anyResponseMs`: when any member of the service last began a response. */
  finished(outcome: Outcome, nowMs: number, anyResponseMs: number, config: RoutingConfig): void {
    this.inflight = Math.max(0, this.inflight - 1);
    this.unanswered = Math.min(this.unanswered, this.inflight);
    switch (outcome) {
      case 'answered':
        this.forgetFailures();
        break;
      case 'unreachable':
      case 'broken':
        this.failed(nowMs, config);
        if (outcome === 'broken') this.breaksInARow += 1;
        this.isUnreachableAlone = outcome === 'unreachable' && anyResponseMs > this.failingSinceMs;
        break;
      case 'abandoned':
        break;
    }
  }

  /** The member has broken off every request since its last answer, and could always be reached. */
  get hasOnlyBrokenOff(): boolean {
    return this.breaksInARow > 0 && this.breaksInARow === this.failuresInARow;
  }

  forgetFailures(): void {
    this.failuresInARow = 0;
    this.breaksInARow = 0;
    this.ejections = 0;
    this.ejectedUntilMs = Number.NEGATIVE_INFINITY;
  }

  /** End of the requested ejection; in the past if there is none. */
  wantsEjectionUntilMs(): number {
    return this.ejectedUntilMs;
  }

  /**
   * Weight factor for consecutive failures. 0..1. It helps where ejection is not allowed: of two equally fast
   * members, one that fails gets every 17th request after three failures. An unreachable one also backs off.
   */
  trust(): number {
    // A single break costs nothing, because the request may be its cause.
    if (this.failuresInARow === 1 && this.hasOnlyBrokenOff) return 1;
    return 1 / (1 + Math.min(this.failuresInARow, 8)) ** 2;
  }

  /** Share of its weight that a newcomer has by now. 0..1. */
  ramp(nowMs: number, { slowStartMs, slowStartShareMin }: RoutingConfig): number {
    const ageMs = nowMs - this.sinceMs;
    return ageMs >= slowStartMs ? 1 : Math.max(slowStartShareMin, ageMs / slowStartMs);
  }

  /** Recent latency; older samples decay. Milliseconds. */
  latencyMs(nowMs: number, { latencyMemoryMs }: RoutingConfig): number {
    return this.latency.at(nowMs, latencyMemoryMs);
  }

  /**
   * Expected wait for a response: the recent latency, or the age of unanswered requests if greater. Recent failures
   * raise it until a back-off has passed. Milliseconds, > 0.
   */
  delayMs(nowMs: number, config: RoutingConfig): number {
    const observedMs = this.confirmed.at(nowMs, config.latencyMemoryMs);
    const waitingMs = this.unanswered > 0 ? nowMs - this.unansweredSinceMs : 0;
    return Math.max(LATENCY_MS_MIN, observedMs, waitingMs) / (this.isForgiven(nowMs, config) ? 1 : this.trust());
  }

  /** A request would only be retried at a peer, so this member cannot relieve one, however slow or busy that is. */
  isBackingOff(nowMs: number, config: RoutingConfig): boolean {
    return this.isUnreachableAlone && this.failuresInARow >= config.failureCountMax && !this.isForgiven(nowMs, config);
  }

  /** When the first request since the last response was sent; null if none is waiting. */
  get silentSinceMs(): number | null {
    return this.unanswered === 0 ? null : this.unansweredSinceMs;
  }

  /** Whether the member accepts requests but no longer answers, like a frozen process. */
  isStalled(nowMs: number, config: RoutingConfig): boolean {
    const countMin = this.failuresInARow > 0 ? 1 : config.stallCountMin;
    if (this.unanswered < countMin) return false;
    const toleranceMs = Math.max(config.stallMs, STALL_LATENCIES * this.latencyMs(nowMs, config));
    return nowMs - this.unansweredSinceMs >= toleranceMs;
  }

  private isForgiven(nowMs: number, { ejectMs }: RoutingConfig): boolean {
    return nowMs - this.failedAtMs >= (ejectMs * 2 ** Math.min(this.failuresInARow, 4)) / 4;
  }

  /** Requests already on their way when it was ejected fail too; they do not lengthen the ejection. */
  private failed(nowMs: number, config: RoutingConfig): void {
    if (this.failuresInARow === 0) this.failingSinceMs = nowMs;
    this.failuresInARow += 1;
    this.failedAtMs = nowMs;
    if (this.failuresInARow < config.failureCountMax || nowMs < this.ejectedUntilMs) return;
    this.ejectedUntilMs = nowMs + Math.min(config.ejectMsMax, config.ejectMs * 2 ** Math.min(this.ejections, 20));
    this.ejections += 1;
  }
}
