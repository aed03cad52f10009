/** Coordinators, their log, and the holders of leases. */
import type { LeaseRequest } from '@muster/contracts';
import type { FailureClass } from '@muster/membership';
import { VirtualClock } from '@muster/testing';
import type { SeededRandom } from '../seeded-random.js';
import { LeaseCoordinator } from './lease-coordinator.js';
import { LeaseHolder } from './lease-holder.js';
import { makeNamespaces, type Namespace } from './lease-hosts.js';
import { LeaseMonitors } from './lease-monitors.js';
import { type LeaseSettings, oneOf, TTL_MS_MAX } from './lease-settings.js';
import { LogModel } from './log-model.js';

const BEGIN_UNIX_MS = Date.UTC(2026, 0, 1);

class Counts {
  readonly all: Record<string, number> = {};

  add(what: string): void {
    this.all[what] = (this.all[what] ?? 0) + 1;
  }
}

export class LeaseWorld {
  readonly clock = new VirtualClock();
  readonly counts = new Counts();
  readonly log: LogModel<LeaseCoordinator> = new LogModel(this);
  readonly monitors: LeaseMonitors = new LeaseMonitors(this);
  readonly coordinators: readonly LeaseCoordinator[];
  readonly holders = new Set<LeaseHolder>();
  readonly namespaces = makeNamespaces();
  /** The lifelines of processes that have ended. */
  readonly endedLifelines: string[] = [];
  isCalm = false;
  /** A lower bound of all wall clocks: tokens outlast a lost counter only if the clocks are not behind. */
  wallFloorMs = 0;
  /** When an empty group was founded that does not know of the earlier one yet. */
  refoundedMs = -Infinity;
  private incarnations = 0;

  constructor(
    public settings: LeaseSettings,
    readonly random: SeededRandom,
  ) {
    this.coordinators = Array.from({ length: settings.coordinators }, (_, at) => new LeaseCoordinator(this, `c${at}`));
  }

  start(): void {
    for (const coordinator of this.coordinators) coordinator.start();
    this.log.poll();
    for (let at = 0; at < this.settings.holders; at++) this.employ(`h${at}`);
  }

  wallMs(offsetMs: number): number {
    return Math.max(this.wallFloorMs, BEGIN_UNIX_MS + this.clock.nowMs() + offsetMs);
  }

  drawNamespace(): Namespace {
    return oneOf(this.random, this.namespaces.slice(0, this.settings.namespaces));
  }

  tellLeader(request: LeaseRequest): Promise<boolean> {
    const { leader } = this.log;
    const serving = leader?.isCut === false ? leader.serving : null;
    if (serving === null || !this.admits(request) || this.random.chance(this.settings.loss))
      return Promise.resolve(false);
    return new Promise((resolve) =>
      serving.life.receive(() => void serving.keeper.perform(request).then((results) => resolve(results !== null))),
    );
  }

  /** A new process that takes no lease by itself. */
  boot(nodeId: string): LeaseHolder {
    const holder = new LeaseHolder(this, nodeId, ++this.incarnations);
    this.holders.add(holder);
    return holder;
  }

  /** A new process with one or two jobs, which may want the same lease. */
  employ(nodeId: string): void {
    const holder = this.boot(nodeId);
    void holder.run();
    if (this.random.chance(0.3)) void holder.run();
  }

  /** The verdict `crashed` follows after the delay, if there is a leader then; with Infinity never. */
  kill(holder: LeaseHolder, verdictMs: number): void {
    const { clock } = this;
    holder.life.host.end();
    holder.sockets.end();
    if (holder.sockets.own !== null) this.endedLifelines.push(holder.sockets.own.name);
    holder.killedMs = clock.nowMs();
    this.holders.delete(holder);
    if (verdictMs < Infinity) clock.after(verdictMs, () => this.declare(holder, 'crashed'));
  }

  /** The last act of a process. Each coordinator gets the report after a delay, unless it is lost. */
  reportExit(holder: LeaseHolder, delayMsMean: number): void {
    const { clock, random, settings } = this;
    this.counts.add('exitReports');
    holder.hasReportedExit = true;
    for (const { serving } of this.coordinators.filter(() => !random.chance(settings.loss)))
      clock.after(random.exponential(delayMsMean), () =>
        serving?.life.receive(() => serving.keeper.exitReported(holder)),
      );
  }

  /** A transition of the holder as a member: to DOWN with that failure, or with null to any other status. */
  declare({ nodeId, incarnation }: LeaseHolder, failure: FailureClass | null): void {
    const changes = [{ kind: 'transition', member: { nodeId, incarnation }, failure }];
    this.log.append(this.log.leader, { kind: 'membership', changes });
  }

  /**
   * A new group guarantees nothing for leases that it grants before it learns of the earlier group. So at first it only
   * gets requests that name the earlier group.
   */
  admits({ group }: LeaseRequest): boolean {
    if (this.clock.nowMs() - this.refoundedMs > TTL_MS_MAX || this.log.entries.some(({ kind }) => kind === 'leases'))
      return true;
    return group !== undefined && group !== this.log.group;
  }
}
