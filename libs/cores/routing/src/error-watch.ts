/**
 * Decides whether one member fails clearly more than its peers, how long it pauses then, and when it is back.
 *
 * A failure opens a suspicion, which lowers the member's share and ends once its results are like those of its peers.
 * The verdict is a likelihood-ratio test (G-test) of the results since then. After a pause the member is half-open, and
 * is judged by Wald's sequential test. `results-simulation.spec.ts` checks the thresholds. A `Standard` says how much
 * failure is too much, so that the same tests serve errors and refusals.
 */
import type { RoutingConfig } from './config.js';
import type { ServiceResults } from './service-results.js';
import { ERROR_STANDARD, type Standard } from './standard.js';
import { failedShare, type Figures, Span, successShare, type Tally } from './tally.js';

/** Logarithm of the likelihood ratio that takes a member out: e^25 is about 10^11. */
const EVIDENCE_MIN = 25;
const FAILED_MIN = 5;
/** Evidence up to this strength is common among equal members, and moves no traffic. */
const EVIDENCE_BY_CHANCE = 2;
/** A suspect keeps this share of its requests, because they are needed to reach a verdict soon. */
const SUSPECT_SHARE_MIN = 0.25;
/** The share of a suspect from which no further result is needed now. Above 0, so that it serves if no peer can. */
const LEAST_SHARE = 0.05;
const PEER_RESULTS_PER_FAILURE = 12;
/** After this many failures without a result of a peer, the peers get requests, even those in another zone. */
const UNCOMPARED_MAX = 2;
/** Members notice a common outage at slightly different times. Milliseconds. */
const SUSPICION_MS_MIN = 500;
/** Evidence that ends the half-open state: 12 answers in a row after total failure, 20 after a third. */
const HALF_OPEN_PASSED = 8;
const HALF_OPEN_FAILED = -2;
/** Without a failure for this long beyond a pause, the member starts afresh. Milliseconds. */
const FORGET_MS = 30_000;
/** A member fails outright once this many requests, and most, have failed over this time. */
const OUTRIGHT_FAILED_MIN = 10;
const OUTRIGHT_MS_MIN = 1000;
/** Answers in a row that end outright failure. */
const RECOVERED_FROM = 10;
/** Bound callers whose failure is remembered. */
const CALLERS_MAX = 64;

type Result = 'success' | 'refusal' | 'failure';

interface Sample {
  readonly isFailure: boolean;
  /** The service's results just before this one were failures. */
  readonly isInBurst: boolean;
}

interface Suspicion {
  readonly span: Span;
  count: number;
  failed: number;
  /** Failures that the peers' results at the same moments predict. */
  expected: number;
  /** Results of the peers when the last failure was counted. */
  peerCount: number;
  /** Failures since then, which prove nothing until a peer has a result. */
  uncompared: number;
}

interface Verdict {
  readonly span: Span;
  /** Share of requests that failed. */
  readonly share: number;
  figures: Figures;
  pausedUntilMs: number;
  halfOpenScore: number;
  hasFailedTest: boolean;
}

export class ErrorWatch {
  /** Share of its usual requests that the member gets while it is suspected. 0..1. */
  private suspectShare = 1;
  private suspicion: Suspicion | null = null;
  private verdict: Verdict | null = null;
  private outright: { readonly span: Span; count: number; failed: number; figures: Figures | null } | null = null;
  private readonly callers = new Set<string>();
  /** The member fails, but its peers refuse so much that it still serves a larger share of its requests. */
  private doPeersRefuseMore = false;
  private pauses = 0;
  private answersInARow = 0;
  private failedAtMs = Number.NEGATIVE_INFINITY;
  private forgetAtMs = Number.NEGATIVE_INFINITY;

  constructor(
    private readonly own: Tally,
    private readonly service: ServiceResults,
    private readonly config: RoutingConfig,
    private readonly standard: Standard = ERROR_STANDARD,
  ) {}

  get isQuiet(): boolean {
    return this.suspicion === null && this.verdict === null && this.outright === null;
  }

  /** Share of its usual requests that the member gets, apart from test requests. 0..1. */
  share(nowMs: number): number {
    if (this.isQuiet || this.doPeersRefuseMore) return 1;
    if (this.isHalfOpen(nowMs)) return 0;
    if (this.suspicion === null) return 1;
    // A failure proves more the more results of peers lie before it, so a clear suspect waits for some after each.
    const isClearSuspect = this.suspectShare <= SUSPECT_SHARE_MIN;
    const peerResultsSinceFailure = this.countPeerResults() - this.suspicion.peerCount;
    if (peerResultsSinceFailure === 0 && this.suspicion.uncompared >= UNCOMPARED_MAX) return LEAST_SHARE;
    return isClearSuspect && peerResultsSinceFailure < PEER_RESULTS_PER_FAILURE ? LEAST_SHARE : this.suspectShare;
  }

  get isOut(): boolean {
    return this.verdict !== null;
  }

  /** The member was taken out, and has failed its test requests since. */
  get isConfirmed(): boolean {
    return this.verdict?.hasFailedTest === true;
  }

  /** The member was taken out, and its peers now fail about as much as it did. */
  get hasFaultSpread(): boolean {
    return this.verdict !== null && this.doPeersFailToo(this.verdict);
  }

  /** A pause does not hold while the others fail about as much, or refuse even more. */
  isPaused(nowMs: number): boolean {
    if (this.verdict === null || nowMs >= this.verdict.pausedUntilMs) return false;
    return !this.doPeersFailToo(this.verdict) && !this.doPeersRefuseMore;
  }

  isHalfOpen(nowMs: number): boolean {
    return this.verdict !== null && nowMs >= this.verdict.pausedUntilMs;
  }

  /** `caller`: set if the request was bound to this member. One such caller's failures are one piece of evidence. */
  note(result: Result, nowMs: number, caller: string | null): void {
    const isFailure = result === 'failure';
    if (isFailure || !this.isQuiet) this.expire(nowMs);
    if (isFailure && this.isRepeated(caller)) return;
    if (isFailure) this.open(nowMs);
    this.suspicion?.span.advance(nowMs);
    this.verdict?.span.advance(nowMs);
    this.outright?.span.advance(nowMs);
    const isInBurst = this.service.failuresInARow >= UNCOMPARED_MAX;
    this.count(result, isInBurst);
    const span = this.verdict?.span ?? this.suspicion?.span;
    this.doPeersRefuseMore = span !== undefined && isServingMoreThanPeers(span.figures(nowMs));
    if (this.outright !== null) this.judgeOutright(this.outright, isFailure, nowMs);
    const isFirstCaller = caller !== null && this.callers.size < 2;
    if (this.verdict === null) this.service.noteResult(isFailure && !isFirstCaller);
    if (this.verdict !== null && !(isFailure && isFirstCaller)) this.judgeHalfOpen(this.verdict, isFailure, nowMs);
    else if (this.suspicion !== null) this.judgeSuspicion(this.suspicion, { isFailure, isInBurst }, nowMs);
  }

  /** The figures at its latest failure, if it is taken out or fails along with all others. */
  finding(): Figures | null {
    return this.verdict?.figures ?? this.outright?.figures ?? null;
  }

  expire(nowMs: number): void {
    if (nowMs < this.forgetAtMs) return;
    this.acquit();
    if (nowMs - this.failedAtMs >= 2 * FORGET_MS) this.pauses = 0;
  }

  acquit(): void {
    this.suspicion = this.verdict = this.outright = null;
    this.callers.clear();
  }

  private countPeerResults(): number {
    return this.service.tally.count - this.own.count;
  }

  private isRepeated(caller: string | null): boolean {
    if (this.isQuiet) this.callers.clear();
    if (caller === null) return false;
    if (this.callers.has(caller)) return true;
    if (this.callers.size >= CALLERS_MAX) this.callers.clear();
    this.callers.add(caller);
    return false;
  }

  private open(nowMs: number): void {
    this.failedAtMs = nowMs;
    this.forgetAtMs = Math.max(this.forgetAtMs, nowMs + FORGET_MS);
    const span = (): Span => new Span(this.own, this.service.tally, nowMs);
    if (this.standard.findsCommonFailure) this.outright ??= { span: span(), count: 0, failed: 0, figures: null };
    if (this.verdict === null)
      this.suspicion ??= { span: span(), count: 0, failed: 0, expected: 0, peerCount: -1, uncompared: 0 };
  }

  private count(result: Result, isInBurst: boolean): void {
    this.answersInARow = result === 'failure' ? 0 : this.answersInARow + 1;
    addResult(this.own, result, isInBurst);
    addResult(this.service.tally, result, isInBurst);
  }

  private judgeOutright(outright: NonNullable<ErrorWatch['outright']>, isFailure: boolean, nowMs: number): void {
    outright.count += 1;
    if (isFailure) outright.failed += 1;
    if (outright.failed < outright.count / 2 || this.answersInARow >= RECOVERED_FROM) this.outright = null;
    if (!isFailure || outright.failed < OUTRIGHT_FAILED_MIN || nowMs - outright.span.sinceMs < OUTRIGHT_MS_MIN) return;
    const figures = outright.span.figures(nowMs);
    const { own, peers } = figures;
    outright.figures = failedShare(own) >= 0.5 && peers.failed >= peers.count / 2 ? figures : null;
  }

  private judgeSuspicion(suspicion: Suspicion, { isFailure, isInBurst }: Sample, nowMs: number): void {
    const peerCount = this.countPeerResults();
    // Failures without a result of a peer between them may have one cause, which the peers have yet to show.
    if (isFailure && peerCount === suspicion.peerCount) return void (suspicion.uncompared += 1);
    suspicion.uncompared = 0;
    const figures = suspicion.span.figures(nowMs);
    const { peers } = figures;
    suspicion.count += 1;
    // A result after a run of failures is compared with the peers' results after such runs, because a member may get
    // requests only when its peer has just failed.
    const burstShare = isInBurst ? peers.failedInBurst / Math.max(1, peers.inBurst) : 0;
    suspicion.expected += Math.min(Math.max(this.service.recentShare, burstShare), peers.failed);
    if (isFailure) [suspicion.failed, suspicion.peerCount] = [suspicion.failed + 1, peerCount];
    const share = suspicion.failed / suspicion.count;
    const peerShare = Math.max(
      failedShare(peers),
      Math.min(suspicion.expected, peers.failed) / suspicion.count,
      this.standard.usualShare(),
    );
    if (!this.standard.isSuspicious(share, peerShare)) return void (this.suspicion = null);
    const strength = evidence(suspicion.count, share, peers.count, peerShare);
    const isProven = suspicion.failed >= FAILED_MIN && strength >= EVIDENCE_MIN;
    this.suspectShare = isProven ? LEAST_SHARE : computeSuspectShare(suspicion.failed, strength);
    if (!isProven || !isFailure || nowMs - suspicion.span.sinceMs < SUSPICION_MS_MIN) return;
    this.suspicion = null;
    this.verdict = { span: suspicion.span, share, figures, pausedUntilMs: 0, halfOpenScore: 0, hasFailedTest: false };
    this.pause(this.verdict, nowMs);
  }

  private judgeHalfOpen(verdict: Verdict, isFailure: boolean, nowMs: number): void {
    if (isFailure) verdict.figures = verdict.span.figures(nowMs);
    // Requests that were under way when the pause began do not count as test requests.
    if (nowMs < verdict.pausedUntilMs) return;
    const { ifSick, ifWell } = this.standard.expectedShares(verdict.share, this.service.recentShare);
    verdict.halfOpenScore += Math.log(isFailure ? ifWell / ifSick : (1 - ifWell) / (1 - ifSick));
    if (verdict.halfOpenScore >= HALF_OPEN_PASSED) this.verdict = null;
    if (verdict.halfOpenScore > HALF_OPEN_FAILED) return;
    verdict.hasFailedTest = true;
    this.pause(verdict, nowMs);
  }

  private pause(verdict: Verdict, nowMs: number): void {
    const { ejectMs, ejectMsMax } = this.config;
    verdict.pausedUntilMs = nowMs + Math.min(ejectMsMax, ejectMs * 2 ** Math.min(this.pauses, 20));
    verdict.halfOpenScore = 0;
    this.pauses += 1;
    this.forgetAtMs = verdict.pausedUntilMs + FORGET_MS;
    this.callers.clear();
  }

  private doPeersFailToo({ share }: Verdict): boolean {
    return this.service.recentShare >= Math.max(0.3, 0.75 * share);
  }
}

function addResult(tally: Tally, result: Result, isInBurst: boolean): void {
  tally.count += 1;
  if (result === 'failure') tally.failed += 1;
  if (result === 'refusal') tally.refused += 1;
  if (isInBurst) tally.inBurst += 1;
  if (isInBurst && result === 'failure') tally.failedInBurst += 1;
}

const isServingMoreThanPeers = ({ own, peers }: Figures): boolean =>
  peers.refused > 0 && successShare(own) > successShare(peers);

/**
 * Each failure after the first halves a suspect's share, as far as the evidence bears that out. Failures that are as
 * common at its peers are weak evidence, so requests that fail everywhere move little traffic.
 */
function computeSuspectShare(failedCount: number, strength: number): number {
  const halvings = Math.max(0, Math.min(failedCount - 1, strength - EVIDENCE_BY_CHANCE));
  return Math.max(SUSPECT_SHARE_MIN, 2 ** -halvings);
}

/** Logarithm of how much likelier two samples are with a share of failures each than with a common one. */
function evidence(count: number, share: number, peerCount: number, peerShare: number): number {
  if (peerCount === 0) return 0;
  const common = (count * share + peerCount * peerShare) / (count + peerCount);
  return count * divergence(share, common) + peerCount * divergence(peerShare, common);
}

const term = (one: number, other: number): number => (one === 0 ? 0 : one * Math.log(one / other));
const divergence = (one: number, other: number): number => term(one, other) + term(1 - one, 1 - other);
