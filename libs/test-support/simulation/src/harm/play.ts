/** Plays one system on virtual time. Second 0 is the end of the calm time, in which the leader learns what is usual. */
import type { Beat } from '@muster/contracts';
import type { MemoryLeader } from '@muster/problems';
import { createGroup, createVisitors } from '../member/clients.js';
import { SeededRandom } from '../seeded-random.js';
import type { Period } from '../week/calendar.js';
import { Cluster } from './cluster.js';
import { Demand } from './demand.js';
import type { TrafficChange } from './harmless.js';
import { formatLoss, isHit, type Loss } from './loss.js';
import { type Level, Receiver } from './receiver.js';
import { formatSystem, getLastHop, type Operation, type System } from './system.js';

export type { Heard, Level } from './receiver.js';

/** What has really happened to the requests that one operation would have got in one step. */
export interface Truth extends Period {
  readonly operation: Operation;
  readonly succeeded: number;
  readonly lost: number;
  readonly mistaken: number;
}

export const CALM_SECONDS = 1200;
/** Heartbeats are rare while nothing happens, because they are most of the cost of a play. */
const STEP_SECONDS = { calm: 40, calmAndShort: 10, usual: 5, afterChange: 2 };
/** Steps are shorter for this long before second 0, and after each change. */
const CLOSE_SECONDS = { before: 40, after: 30 };
/** A shorter step still gets the last long report of some members, which looks like a burst. It fades in this time. */
const SETTLING_SECONDS = 160;
/** A heartbeat holds this many histograms of work, so with more series a long step would delay their turns. */
const HISTOGRAMS_IN_BEAT = 16;

export class Play {
  now = -CALM_SECONDS;
  loss: Loss | undefined;
  readonly receiver = new Receiver();
  readonly heard = this.receiver.heard;
  /** It begins at second 0. */
  readonly truths: Truth[] = [];
  readonly cluster: Cluster;
  private readonly demands: readonly Demand[];
  private readonly random: SeededRandom;
  private readonly events: { readonly second: number; readonly text: string }[] = [];
  private change: TrafficChange | undefined;
  private changedAt = -Infinity;

  constructor(
    readonly system: System,
    onBeat?: (beat: Beat) => void,
    leader?: MemoryLeader,
  ) {
    this.cluster = new Cluster(system, this.now, onBeat, leader);
    this.demands = system.operations.map((operation) => new Demand(system, operation, this.now));
    this.random = new SeededRandom(system.seed).fork('extras');
    const calmStep = STEP_SECONDS[system.operations.length > HISTOGRAMS_IN_BEAT ? 'calmAndShort' : 'calm'];
    while (this.now < -CLOSE_SECONDS.before - SETTLING_SECONDS) this.advance(calmStep);
    while (this.now < -CLOSE_SECONDS.before) this.advance(STEP_SECONDS.calmAndShort);
    this.runUntil(0);
  }

  get level(): Level {
    return this.heard.at(-1)?.level ?? 'nothing';
  }

  /** Begins a loss, or replaces the present one. */
  lose(loss: Loss): this {
    if (loss.evidence === 'release' && this.now === 0) this.releaseLoss(loss);
    this.loss = loss;
    return this.note(formatLoss(loss));
  }

  /** Replaces the last hop with the version that has this loss. */
  releaseLoss({ form, names }: Loss): void {
    this.cluster.release(getLastHop(this.system).service, '1.1', this.now, form === 'unreached' ? names : []);
  }

  repair(): this {
    this.loss = undefined;
    return this.note('repaired');
  }

  changeTraffic(change: TrafficChange): this {
    this.change = change;
    return this.note(change.text);
  }

  /** Plays until that second, or until the condition holds. */
  runUntil(second: number, isDone: (play: Play) => boolean = () => false): this {
    while (this.now < second && !isDone(this)) {
      this.advance(STEP_SECONDS[this.now < this.changedAt + CLOSE_SECONDS.after ? 'afterChange' : 'usual']);
      this.cluster.evaluate(this.now);
      this.receiver.listen(this.cluster.leader);
    }
    return this;
  }

  /** Returns when the receiver first knew of at least that level after `from`, or Infinity if it never did. */
  findSentAt(least: 'warning' | 'page', from = 0): number {
    return this.receiver.findSentAt(least, from);
  }

  format(): string[] {
    return [...formatSystem(this.system), ...this.receiver.format([...this.events, { second: this.now, text: 'end' }])];
  }

  private note(text: string): this {
    this.changedAt = this.now;
    this.events.push({ second: this.now, text: `** ${text}` });
    return this;
  }

  private advance(seconds: number): void {
    const step = { from: this.now, until: this.now + seconds };
    for (const [at, demand] of this.demands.entries()) {
      const perSecond = demand.takeRate(step);
      this.serveUsual(demand, perSecond * (this.change?.factor?.(demand.operation, step.from) ?? 1), step);
      if (at === 0) this.serveExtras(perSecond, step);
    }
    this.cluster.sendHeartbeats(step);
    this.now = step.until;
  }

  private serveUsual(demand: Demand, perSecond: number, step: Period): void {
    const { cluster, loss } = this;
    const { operation } = demand;
    const { good, mistaken } = demand.drawRequests(perSecond, step);
    const visitors = createVisitors('users', perSecond);
    const isLosing = loss !== undefined && isHit(loss, operation);
    const lost = isLosing ? demand.drawLost(good, loss.share) : 0;
    if (step.from >= 0) this.truths.push({ ...step, operation, succeeded: good - lost, lost, mistaken });
    if (isLosing && loss.form === 'absent') return;
    cluster.serve(operation, 200, good - lost, step, visitors);
    cluster.serve(operation, operation.refusedStatus, mistaken, step, visitors);
    if (isLosing) cluster.serve(operation, loss, lost, step, visitors);
  }

  private serveExtras(usualPerSecond: number, step: Period): void {
    const { change } = this;
    for (const { operation, status, perSecond } of change?.extras?.(step.from, usualPerSecond) ?? []) {
      const clients = change?.clientCount
        ? createGroup('extras', change.clientCount)
        : createVisitors('users', perSecond);
      const count = this.random.poisson(perSecond * (step.until - step.from));
      if (operation === undefined) this.cluster.serveUnmatched(status, count, step, clients);
      else this.cluster.serve(operation, status, count, step, clients);
    }
  }
}

export const isSent = ({ level }: Play): boolean => level !== 'nothing';
export const isPaged = ({ level }: Play): boolean => level === 'page';
