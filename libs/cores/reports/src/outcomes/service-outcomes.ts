/**
 * The outcomes of all work and calls of one service. Their time passes only while a member reports, so that a restart or
 * a coordinator that is cut off makes nothing vanish.
 */
import type { Results } from '@muster/contracts';
import { WINDOW_MS } from '../failing.js';
import { FAILURES_MIN, OUTAGE_SHARE } from '../policy.js';
import { ALL_ROUTES } from '../version-test.js';
import type { Rejection } from './answers.js';
import { FailureShare, type FailureState } from './failure-share.js';
import { copyOf, type Ended, Outcomes, type StoredOutcomes } from './outcomes.js';
import { Traffic, type TrafficState } from './traffic.js';

export interface StoredServiceOutcomes {
  readonly all: StoredOutcomes;
  readonly hosts: FailureState;
  readonly traffic: TrafficState;
}

interface Named {
  readonly name: string;
  readonly outcomes: Outcomes;
}

/** Where an agent counts the calls to all further targets. */
export const OTHER_TARGETS = 'other targets';
const STEP_MS = 1900;
const NOT_FOUND = 404;

const isRedirection = (status: number): boolean => status < 400;

export class ServiceOutcomes {
  /** By the totals, which every heartbeat has. */
  readonly all: Outcomes;
  readonly traffic: Traffic;
  /** The calls to its external hosts together. Some of those are always dead. */
  readonly hosts: FailureShare;
  /** Those that have a rise or a rejection, so that an evaluation need not visit all. */
  unusual: readonly Named[] = [];
  acceptedAtMs = -Infinity;
  /** By status: about how many answers of the last seconds had it. There are 200 such statuses at most. */
  private readonly statuses = new Map<number, number>();
  private step = { ms: 0, count: 0, stray: 0, calls: 0, failedCalls: 0 };
  private beatAtMs = Infinity;
  private stepAtMs = Infinity;

  constructor(
    private readonly series: ReadonlyMap<string, Named>,
    stored?: StoredServiceOutcomes,
  ) {
    this.all = new Outcomes(ALL_ROUTES, stored?.all);
    this.traffic = new Traffic(stored && { ...stored.traffic, floors: [...stored.traffic.floors] });
    this.hosts = new FailureShare(stored && copyOf(stored.hosts), OUTAGE_SHARE);
  }

  get stored(): StoredServiceOutcomes {
    const { floors, slotMs } = this.traffic.state;
    return { all: this.all.stored, hosts: copyOf(this.hosts.state), traffic: { floors: [...floors], slotMs } };
  }

  /** The status that has replaced the successes. Undefined until a histogram has named it. */
  statusOf(outcomes: Outcomes, { isStray, isRedirect }: Rejection): number | undefined {
    if (!isStray && outcomes !== this.all) return isRedirect ? outcomes.redirect : outcomes.refusal;
    return [...this.statuses]
      .filter(([status]) => isStray || isRedirection(status) === isRedirect)
      .sort(([, a], [, b]) => b - a)[0]?.[0];
  }

  takeTotals(ended: Ended, unmatched: number): void {
    this.all.take(ended);
    this.step.count += ended.count;
    this.step.stray += unmatched;
    this.noteStatus(NOT_FOUND, unmatched);
  }

  takeHistogram({ outcomes }: Named, ended: Ended, status: number | undefined): void {
    outcomes.take(ended);
    if (status === undefined) return;
    outcomes[isRedirection(status) ? 'redirect' : 'refusal'] = status;
    const rejected = ended.redirected + ended.refused;
    if (rejected === ended.count && outcomes.answers?.usual.succeeded === 0) this.step.stray += rejected;
    this.noteStatus(status, rejected);
  }

  /** One busy host counts no more than a few calls, so that one large customer cannot move the share of all. */
  takeExternal(name: string, { count, failed }: Ended): void {
    const weight = name === OTHER_TARGETS ? 1 : Math.min(1, FAILURES_MIN / count);
    this.step.calls += weight * count;
    this.step.failedCalls += weight * Math.min(count, failed);
  }

  takeErrors({ routes = [], calls = [] }: Results): void {
    for (const one of [...routes, ...calls]) {
      const series = one.failures?.failed ? this.series.get('to' in one ? one.to : one.route) : undefined;
      if (one.failures) series?.outcomes.failures.note(one.failures);
    }
  }

  /** At each heartbeat of a member that runs. */
  advance(nowMs: number, intervalMs: number): void {
    const { step, statuses } = this;
    step.ms += Math.min(2 * intervalMs, Math.max(0, nowMs - this.beatAtMs));
    this.beatAtMs = nowMs;
    if (step.ms < STEP_MS) return;
    this.traffic.advance(step.count, step.ms, Math.max(step.ms, nowMs - this.stepAtMs));
    let isAccepted = [this.all.advance(step.ms, 0), this.hosts.advance(step.calls, step.failedCalls, step.ms)].includes(
      true,
    );
    const unusual: Named[] = [];
    for (const one of this.series.values()) {
      const { outcomes } = one;
      if (outcomes.advance(step.ms, step.stray)) isAccepted = true;
      if (outcomes.failures.rise ?? outcomes.answers?.rejection) unusual.push(one);
    }
    for (const [status, count] of statuses) statuses.set(status, count * 0.5 ** (step.ms / WINDOW_MS));
    if (isAccepted) this.acceptedAtMs = nowMs;
    [this.unusual, this.stepAtMs] = [unusual, nowMs];
    this.step = { ms: 0, count: 0, stray: 0, calls: 0, failedCalls: 0 };
  }

  private noteStatus(status: number, count: number): void {
    if (count > 0) this.statuses.set(status, (this.statuses.get(status) ?? 0) + count);
  }
}
