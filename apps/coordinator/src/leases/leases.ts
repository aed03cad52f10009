/** Connects the keeper of leases to this coordinator's log, events and metrics. */
import { LogThrottle, type Timers } from '@muster/base';
import { withoutSecretsInProse } from '@muster/config';
import type { ClusterLeases, LeaseRequest, Logger } from '@muster/contracts';
import { type JobView, type LeaseChange, eventTextOf, pauseText, type ScriptView } from '@muster/leases';
import { hostSockets, KeeperWitness, LeaseKeeper, type LeaseTransport, LeaseWaits } from '@muster/leasing';
import { roleOf } from '@muster/membership';
import { Counter, Gauge, type Registry } from 'prom-client';
import type { Cluster } from '../agreement/cluster.js';
import type { LeaseSettings } from './settings.js';

export interface LeasesOptions {
  readonly nodeId: string;
  readonly cluster: Cluster;
  /** For the reports of this coordinator as a witness, while another one leads. */
  readonly toLeader: Pick<LeaseTransport, 'steps'>;
  readonly settings: LeaseSettings;
  readonly metrics: Registry;
  readonly logger: Logger;
  readonly timers: Timers;
}

/** Rate limit of events. Per window, a lease emits one for grants after a release, and a holder one per slot. */
const EVENT_WINDOW_MS = 10_000;
const HOLDER_SLOTS = [1, 2, 3, 4, 5];
const REPORT_MS_MAX = 2000;

export class Leases {
  readonly keeper: LeaseKeeper;
  readonly waits: LeaseWaits;
  isClosed = false;
  private readonly witness: KeeperWitness;
  private readonly routine = new LogThrottle(EVENT_WINDOW_MS);
  private readonly slots = new LogThrottle(EVENT_WINDOW_MS);
  private readonly granted: Counter;
  private readonly ended: Counter<'cause'>;

  constructor(private readonly options: LeasesOptions) {
    const { nodeId: ownId, cluster, settings, metrics, timers } = options;
    const state = cluster.leases;
    this.keeper = new LeaseKeeper({
      state,
      settings,
      timers,
      nowUnixMs: () => timers.nowUnixMs(),
      serves(service, nodeId) {
        const record = cluster.membership.member(nodeId)?.record;
        return record?.service === service && ['well', 'weak'].includes(roleOf(record));
      },
      log: {
        leaderState: () => cluster.leaderState(),
        onLeaderState: (listener) => cluster.onLeaderState(listener),
        group: () => cluster.founding,
        stateVersion: () => cluster.stateVersion,
        async propose(command) {
          const proposed = await cluster.propose(command);
          return proposed.kind === 'applied' ? (proposed.outcome.leases ?? null) : null;
        },
      },
    });
    const send = (request: LeaseRequest): Promise<boolean> => this.sendReport(request);
    this.witness = new KeeperWitness({ nodeId: ownId, state, sockets: hostSockets, timers, send });
    const waits = (this.waits = new LeaseWaits(state, timers));
    cluster.onLeaderState(() => waits.wakeAll());
    state.listen((changes) => this.emit(changes ?? []));
    const registers = [metrics];
    this.granted = new Counter({
      name: 'coordinator_leases_granted_total',
      help: 'Leases granted while this coordinator led.',
      registers,
    });
    this.ended = new Counter({
      name: 'coordinator_leases_ended_total',
      help: 'Leases that ended while this coordinator led: released, expired, or freed after a crash.',
      labelNames: ['cause'],
      registers,
    });
    for (const cause of ['released', 'expired', 'crashed']) this.ended.inc({ cause }, 0);
    const gauge = (name: string, help: string, read: () => number): Gauge =>
      new Gauge({
        name,
        help,
        registers,
        collect() {
          this.set(read());
        },
      });
    gauge('coordinator_leases_held', 'Leases that are held.', () => state.table.heldCount);
    gauge('coordinator_lease_waits', 'Open requests that wait here for the end of a lease.', () => waits.count);
  }

  view(service: string | null): ClusterLeases {
    const { cluster, timers } = this.options;
    const { pause } = cluster.leases.table;
    const now = { ms: timers.nowMs(), unixMs: timers.nowUnixMs() };
    return {
      hasQuorum: cluster.status().hasQuorum,
      hindrance: cluster.hindranceToLeases ?? (pause === null ? null : pauseText(pause)),
      leases: this.keeper.lessor.views((lease) => service === null || lease.service === service, now),
    };
  }

  /** Empty unless this coordinator leads. */
  jobs(): { jobs: JobView[]; scripts: ScriptView[] } {
    const { lessor } = this.keeper;
    const nowMs = this.options.timers.nowMs();
    return { jobs: lessor.sweepJobs(nowMs).map(masked), scripts: lessor.sweepScripts(nowMs).map(masked) };
  }

  close(): void {
    this.isClosed = true;
    this.witness.close();
    this.keeper.close();
    this.waits.wakeAll();
  }

  private async sendReport(request: LeaseRequest): Promise<boolean> {
    const { cluster, toLeader } = this.options;
    const answering = cluster.leaderState().isLeader
      ? this.keeper.perform(request)
      : toLeader.steps(request, REPORT_MS_MAX);
    return (await answering.catch(() => null)) !== null;
  }

  /** Only the leader counts and emits events, so that each change appears once. */
  private emit(changes: readonly LeaseChange[]): void {
    const { cluster, logger, timers } = this.options;
    const { isLeader, term } = cluster.leaderState();
    if (!isLeader) return;
    for (const change of changes) {
      const { service, name, holding, last } = change.lease;
      if (change.before === null) this.granted.inc();
      else if (holding === null && last !== null) this.ended.inc({ cause: last.cause });
      const eventText = eventTextOf(change);
      if (eventText === null) continue;
      const { nodeId, text, isRoutine } = eventText;
      const nowMs = timers.nowMs();
      if (isRoutine && this.routine.admit(`${service}/${name}`, nowMs) === null) continue;
      if (!HOLDER_SLOTS.some((slot) => this.slots.admit(`${slot}/${nodeId}`, nowMs) !== null)) continue;
      // A note is an event of a member, and is logged as one. Another service must not write into a member's history.
      if (cluster.membership.member(nodeId)?.record.service === service)
        void cluster.propose({
          kind: 'note',
          nodeId,
          term,
          atUnixMs: timers.nowUnixMs(),
          reason: { kind: 'text', text },
        });
      else logger.info({ holder: nodeId, lease: name, of: service }, `${nodeId} ${text}`);
    }
  }
}

/** Redacts the job's error: drivers quote connection URLs, and everybody may read problems. */
function masked<T extends ScriptView>(job: T): T {
  const { failure } = job;
  return failure === null ? job : { ...job, failure: { ...failure, error: withoutSecretsInProse(failure.error) } };
}
