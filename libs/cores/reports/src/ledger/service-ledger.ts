/**
 * This file holds the ledgers of all requests, messages, jobs and calls of one service, and has them judged in
 * steps of about two seconds. Time counts only while some member sends heartbeats. So a restart of the service, or a
 * coordinator that is cut off, does not look like traffic or successes that have vanished.
 */
import type { Failures, Histogram, Results } from '@muster/contracts';
import { ClientSketch, UNWRITTEN } from '@muster/counting';
import { WINDOW_MS } from './window.js';
import { computeKeptShare } from '../learning/fading-sum.js';
import type { Company, GoodWork } from './good-work.js';
import type { Rejection } from './rejected-work.js';
import { Traffic, type TrafficState } from './traffic.js';
import { FAILURES_MIN, OUTAGE_SHARE } from '../policy/index.js';
import { findRouteStart, isInTotals, isRequest, isTarget } from './routes.js';
import { FailedWork, type StoredFailures } from './failed-work.js';
import { type Ended, Ledger, type StoredLedger } from './ledger.js';
import { UnknownOutcomes } from './unknown-outcomes.js';

export interface StoredServiceLedger {
  readonly all: StoredLedger;
  readonly hosts: StoredFailures;
  readonly traffic: TrafficState;
}

interface NamedLedger {
  readonly name: string;
  readonly ledger: Ledger;
}

type Step = Record<'ms' | 'count' | 'unmatched' | 'additional' | 'externalCalls' | 'failedExternalCalls', number>;

/** An agent that has reached its limit of targets counts the calls to all further targets under this name. */
export const OTHER_TARGETS = 'other targets';
const STEP_MS = 1900;
const NOT_FOUND = 404;

const isRedirection = (status: number): boolean => status < 400;
const createStep = (): Step => ({
  ms: 0,
  count: 0,
  unmatched: 0,
  additional: 0,
  externalCalls: 0,
  failedExternalCalls: 0,
});

export class ServiceLedger implements Company {
  /**
   * This ledger covers all requests of the service together. Its counts come from the totals that every heartbeat carries.
   */
  readonly all: Ledger;
  readonly traffic: Traffic;
  readonly unknown = new UnknownOutcomes();
  /**
   * The calls to all external hosts of the service are judged together, because some of those hosts are always dead.
   */
  readonly hosts: FailedWork;
  /**
   * Lists the routes and targets that hold a loss, so that an evaluation can skip all others.
   */
  unusual: readonly NamedLedger[] = [];
  acceptedAtMs = -Infinity;
  workedMs: number;
  /**
   * Maps each status code of a redirect or refusal to the approximate number of such answers in the last seconds. The
   * map needs no limit, because there are at most 200 such codes.
   */
  private readonly countByStatus = new Map<number, number>();
  private step = createStep();
  /** Counts the step's answers of routes that have never succeeded, such as those of a middleware, by `findRouteStart`. */
  private readonly unroutedByStart = new Map<string, number>();
  private startedAtMs = -Infinity;
  private beatAtMs = Infinity;
  private stepAtMs = Infinity;

  constructor(
    private readonly series: ReadonlyMap<string, NamedLedger>,
    stored?: StoredServiceLedger,
  ) {
    this.all = new Ledger('', stored?.all);
    this.workedMs = stored?.all.answers?.ms ?? 0;
    this.traffic = new Traffic(stored && { ...stored.traffic, floors: [...stored.traffic.floors] });
    this.hosts = new FailedWork('failed', stored?.hosts, OUTAGE_SHARE);
  }

  get stored(): StoredServiceLedger {
    const { floors, slotMs } = this.traffic.state;
    return {
      all: this.all.stored,
      hosts: this.hosts.stored,
      traffic: { floors: [...floors], slotMs },
    };
  }

  /**
   * Returns the status code of the redirects or refusals that have replaced the successes, or undefined while no member
   * has reported such a code.
   */
  findRejectionStatus(ledger: Ledger, { isStray, isRedirect }: Rejection): number | undefined {
    const isKnownByRoute = !isStray && ledger !== this.all;
    if (isKnownByRoute) return isRedirect ? ledger.goodWork?.redirect : ledger.refusal;
    const [commonest] = [...this.countByStatus]
      .filter(([status]) => isStray || isRedirection(status) === isRedirect)
      .sort(([, a], [, b]) => b - a);
    return commonest?.[0];
  }

  listSiblings(): GoodWork[] {
    return [...this.series.values()].flatMap(({ ledger }) => ledger.goodWork ?? []);
  }

  noteStart(nowMs: number): void {
    this.startedAtMs = nowMs;
  }

  get sinceStartMs(): number {
    return this.beatAtMs - this.startedAtMs;
  }

  takeTotals(ended: Ended, unmatched: number): void {
    this.all.take(ended);
    this.step.count += ended.count;
    this.step.unmatched += unmatched;
    // Scanners ask for unknown paths every day, so those count only where they replace all work of a route or service.
    this.step.additional += unmatched;
    this.noteStatus(NOT_FOUND, unmatched);
  }

  takeHistogram({ name, ledger }: NamedLedger, ended: Ended, { status, clients }: Histogram): void {
    ledger.take(ended);
    if (!isTarget(name)) this.unknown.take(name, ended);
    if (clients !== undefined && isInTotals(name)) this.all.noteServed(clients);
    if (clients !== undefined) ledger.noteServed(clients);
    if (status === undefined || ended.redirected + ended.refused === 0) return;
    const { goodWork } = ledger;
    if (!isRedirection(status)) ledger.refusal = status;
    else if (goodWork !== undefined) goodWork.redirect = status;
    const rejected = ended.redirected + ended.refused;
    const onlyEverRejects = rejected === ended.count && goodWork?.usual.counts.succeeded === 0;
    if (onlyEverRejects) {
      const start = findRouteStart(name);
      this.unroutedByStart.set(start, (this.unroutedByStart.get(start) ?? 0) + rejected);
    }
    if (goodWork?.hasAdditionalRejections) this.step.additional += rejected;
    this.noteStatus(status, rejected);
  }

  /**
   * Counts calls to an external host. Each report for a single host counts as a few calls at most, so that one large
   * customer cannot move the share of failures of all external hosts.
   */
  takeExternal(name: string, { count, failed }: Ended): void {
    const weight = name === OTHER_TARGETS ? 1 : Math.min(1, FAILURES_MIN / count);
    this.step.externalCalls += weight * count;
    this.step.failedExternalCalls += weight * Math.min(count, failed);
  }

  takeErrors(nodeId: string, { routes = [], calls = [], hurt = [] }: Results): void {
    for (const { route, failures } of routes) this.noteError(route, failures, nodeId);
    for (const { to, failures } of calls) this.noteError(to, failures, nodeId);
    for (const { of, outcome, n, sketch } of hurt) {
      const losers = { n, sketch: ClientSketch.decode(sketch) };
      const ledger = this.series.get(of)?.ledger;
      if (outcome === UNWRITTEN) ledger?.calls?.noteUnwritten(losers);
      else ledger?.noteLosers(outcome, losers, this.all);
      if (outcome !== UNWRITTEN && isInTotals(of)) this.all.noteLosers(outcome, losers, this.all, of !== '');
    }
  }

  /**
   * Lets time pass, and judges a step once the step is complete. Call this method for each heartbeat
   * of a running member.
   */
  advance(nowMs: number, intervalMs: number): void {
    this.step.ms += Math.min(2 * intervalMs, Math.max(0, nowMs - this.beatAtMs));
    this.beatAtMs = nowMs;
    if (this.step.ms < STEP_MS) return;
    this.judgeStep(this.step, nowMs);
    this.step = createStep();
    this.stepAtMs = nowMs;
  }

  private judgeStep(step: Step, nowMs: number): void {
    const { countByStatus, unroutedByStart } = this;
    this.traffic.advance(step.count, step.ms, Math.max(step.ms, nowMs - this.stepAtMs));
    this.noteAdditional(step);
    this.unknown.advance(step.ms);
    const ofOthers = { ms: step.ms, stray: 0, onOwnPath: 0, ofService: this.all.demandInStep };
    const hasStrays = step.unmatched > 0 || unroutedByStart.size > 0;
    const addStrays = (route: string): typeof ofOthers => {
      const onOwnPath = unroutedByStart.size === 0 ? 0 : (unroutedByStart.get(findRouteStart(route)) ?? 0);
      return { ...ofOthers, stray: step.unmatched + onOwnPath, onOwnPath };
    };
    if (this.workedMs > 0 || step.count > 0) this.workedMs += step.ms;
    const isAcceptedForService = this.all.advance({ ...ofOthers, ofService: 0 });
    const isAcceptedForHosts = this.hosts.advance({
      count: step.externalCalls,
      failed: step.failedExternalCalls,
      ms: step.ms,
    });
    if (isAcceptedForService || isAcceptedForHosts) this.acceptedAtMs = nowMs;
    const unusual: NamedLedger[] = [];
    for (const series of this.series.values()) {
      const { ledger } = series;
      // Only a request can be answered before it reaches its route.
      const isAccepted = ledger.advance(hasStrays && isRequest(series.name) ? addStrays(series.name) : ofOthers, this);
      if (isAccepted) this.acceptedAtMs = nowMs;
      if (ledger.isUnusual) unusual.push(series);
    }
    this.unusual = unusual;
    unroutedByStart.clear();
    for (const [status, count] of countByStatus)
      countByStatus.set(status, count * computeKeptShare(step.ms, WINDOW_MS));
  }

  private noteAdditional({ additional, ms }: Step): void {
    const { goodWork } = this.all;
    const keptShare = computeKeptShare(ms, WINDOW_MS);
    if (goodWork) goodWork.additionalPerMs = keptShare * goodWork.additionalPerMs + ((1 - keptShare) * additional) / ms;
  }

  private noteError(name: string, failures: Failures | undefined, nodeId: string): void {
    if (!failures?.failed) return;
    this.series.get(name)?.ledger.failures.note({ failures, nodeId });
    if (isRequest(name)) this.all.failures.note({ failures, nodeId });
  }

  private noteStatus(status: number, count: number): void {
    if (count > 0) this.countByStatus.set(status, (this.countByStatus.get(status) ?? 0) + count);
  }
}
