/**
 * Decides whether one member answers clearly more slowly than its peers. The router avoids such a member at once, so
 * there are few answers to judge by: they must all be slow, one after the other, while slow answers are rare elsewhere.
 */
import type { RoutingConfig } from './config.js';
import type { ServiceResults } from './service-results.js';
import { type Figures, Span, type Tally } from './tally.js';

/** Logarithm of how unlikely the slow answers must be for an ordinary member. */
const EVIDENCE_MIN = 23;
/** A round is an answer to a request that was sent after the previous slow answer. */
const ROUNDS_MIN = 5;
/** Between these numbers of slow rounds, single requests are sent to find out. */
const CONFIRM_FROM = 2;
const CONFIRM_UNTIL = 8;
const FAST_ANSWERS_MIN = 5;
/** Without a slow answer for this long beyond a pause, the member starts afresh. Milliseconds. */
const FORGET_MS = 30_000;

export class SlowWatch {
  private span: Span | null = null;
  private figures: Figures | null = null;
  private rounds = 0;
  private fastAnswers = 0;
  private pauses = 0;
  private slowAtMs = Number.NEGATIVE_INFINITY;
  private pausedUntilMs = Number.NEGATIVE_INFINITY;

  constructor(
    private readonly own: Tally,
    private readonly service: ServiceResults,
    private readonly config: RoutingConfig,
  ) {}

  get isQuiet(): boolean {
    return this.span === null;
  }

  /** The figures at its latest slow answer, if it is held to be slow. */
  finding(): Figures | null {
    return this.figures;
  }

  wantsTestRequest(nowMs: number): boolean {
    if (this.figures !== null) return nowMs >= this.pausedUntilMs;
    return this.rounds >= CONFIRM_FROM && this.rounds < CONFIRM_UNTIL;
  }

  /** Takes a successful answer. */
  note(latencyMs: number, nowMs: number): void {
    const isSlow = this.service.noteLatency(latencyMs);
    if (this.span !== null) this.expire(nowMs);
    if (isSlow) this.span ??= new Span(this.own, this.service.tally, nowMs);
    this.span?.advance(nowMs);
    add(this.own, latencyMs, isSlow);
    add(this.service.tally, latencyMs, isSlow);
    if (this.span === null) return;
    this.fastAnswers = isSlow ? 0 : this.fastAnswers + 1;
    if (isSlow) this.judge(this.span.figures(nowMs), latencyMs, nowMs);
    else if (this.figures === null || this.fastAnswers >= FAST_ANSWERS_MIN) this.reset();
  }

  expire(nowMs: number): void {
    if (nowMs - Math.max(this.slowAtMs, this.pausedUntilMs) >= FORGET_MS) this.reset();
  }

  private judge(figures: Figures, latencyMs: number, nowMs: number): void {
    if (this.rounds > 0 && nowMs - latencyMs < this.slowAtMs) return;
    this.rounds += 1;
    this.slowAtMs = nowMs;
    const { own, peers } = figures;
    const share = Math.max(this.service.slowShare(own.slow), (peers.slow + 1) / (peers.timed + 1));
    if (this.figures === null && (this.rounds < ROUNDS_MIN || -this.rounds * Math.log(share) < EVIDENCE_MIN)) return;
    this.figures = figures;
    if (nowMs < this.pausedUntilMs) return;
    this.pauses += 1;
    const { ejectMs, ejectMsMax } = this.config;
    this.pausedUntilMs = nowMs + Math.min(ejectMsMax, ejectMs * 2 ** Math.min(this.pauses + 1, 20));
  }

  private reset(): void {
    this.span = this.figures = null;
    this.rounds = this.pauses = 0;
    this.pausedUntilMs = Number.NEGATIVE_INFINITY;
  }
}

function add(tally: Tally, latencyMs: number, isSlow: boolean): void {
  tally.timed += 1;
  tally.latencySumMs += latencyMs;
  if (isSlow) tally.slow += 1;
}
