/** A coordinator with the real `LeaseState`, `LeaseKeeper` and `LeaseWaits`, on the model of the log. */
import type { LeaseRequest, LeaseResult } from '@muster/contracts';
import { type LeasesCommand, type LeasesSnapshot, WITNESSES_FROM } from '@muster/leases';
import { KeeperWitness, LeaseKeeper, LeaseState, LeaseWaits } from '@muster/leasing';
import type { Environment } from './environment.js';
import { type Namespace, ProcessSockets } from './lease-hosts.js';
import type { LeaseMonitors } from './lease-monitors.js';
import { TTL_MS_MAX } from './lease-settings.js';
import type { Entry, LogModel, LogUpdate } from './log-model.js';
import { OwnLife } from './own-life.js';

export interface CoordinatorWorld extends Environment {
  readonly log: LogModel<LeaseCoordinator>;
  readonly monitors: LeaseMonitors;
  drawNamespace(): Namespace;
  /** Takes a request to the leader. Resolves with false if it was not agreed on. */
  tellLeader(request: LeaseRequest): Promise<boolean>;
  wallMs(offsetMs: number): number;
}

interface Snapshot {
  readonly index: number;
  readonly text: string | undefined;
}

const NO_SNAPSHOT: Snapshot = { index: 0, text: undefined };
const SNAPSHOT_CHANCE = 0.03;
/** Chance that a follower which lacks several entries gets a snapshot instead. */
const INSTALL_CHANCE = 0.3;

/** One incarnation of a coordinator's process. */
export class Serving {
  readonly life: OwnLife;
  readonly state: LeaseState;
  readonly keeper: LeaseKeeper;
  readonly waits: LeaseWaits;
  readonly witness: KeeperWitness;
  readonly group: string;
  readonly sockets: ProcessSockets;
  leaderState = { isLeader: false, term: 0 };
  appliedIndex = 0;
  private onLeaderState = (): void => undefined;
  private readonly proposals = new Map<Entry, (results: readonly LeaseResult[] | null) => void>();

  constructor(
    private readonly world: CoordinatorWorld,
    private readonly home: LeaseCoordinator,
  ) {
    const { clock, random, settings, monitors, log } = world;
    this.life = new OwnLife(clock, random);
    this.group = log.group;
    this.state = new LeaseState((error) => monitors.violate(`a listener threw: ${String(error)}`));
    this.install(home.saved);
    this.keeper = new LeaseKeeper({
      state: this.state,
      timers: this.life,
      nowUnixMs: () => world.wallMs(home.wallOffsetMs),
      settings: { freeOnCrash: settings.freeOnCrash, pauseMs: TTL_MS_MAX, perServiceMax: 2000, totalMax: 20_000 },
      // The worst case: the membership also accepts dead members as successors.
      serves: () => true,
      log: {
        leaderState: () => this.leaderState,
        onLeaderState: (listener) => (this.onLeaderState = listener),
        group: () => this.group,
        stateVersion: () => WITNESSES_FROM,
        propose: (command) => this.propose(command),
      },
    });
    this.waits = new LeaseWaits(this.state, this.life);
    const sockets = (this.sockets = new ProcessSockets(world, world.drawNamespace(), this.life));
    const send = async (request: LeaseRequest): Promise<boolean> => !home.isCut && world.tellLeader(request);
    this.witness = new KeeperWitness({ nodeId: home.nodeId, state: this.state, sockets, timers: this.life, send });
  }

  snapshot(): Snapshot {
    return { index: this.appliedIndex, text: JSON.stringify(this.state.snapshot()) };
  }

  /** A leader gets its right to decide only after it has applied the entries of earlier terms. */
  learn({ term, leader, commitIndex }: LogUpdate<LeaseCoordinator>): void {
    const { random, counts } = this.world;
    if (term < this.leaderState.term) return;
    if (term > this.leaderState.term) this.become({ isLeader: false, term });
    const source = leader?.serving;
    if (source && source.appliedIndex > this.appliedIndex + 1 && random.chance(INSTALL_CHANCE)) {
      counts.add('snapshots');
      this.install(source.snapshot());
    }
    while (this.appliedIndex < commitIndex) this.applyNext();
    if (leader === this.home && !this.leaderState.isLeader) this.become({ isLeader: true, term });
  }

  private propose(command: LeasesCommand): Promise<readonly LeaseResult[] | null> {
    if (!this.leaderState.isLeader) return Promise.resolve(null);
    this.world.log.append(this.home, command);
    return new Promise((resolve) => this.proposals.set(command, resolve));
  }

  private become(leaderState: Serving['leaderState']): void {
    this.leaderState = leaderState;
    for (const resolve of this.proposals.values()) resolve(null);
    this.proposals.clear();
    this.onLeaderState();
    this.waits.wakeAll();
  }

  private install({ index, text }: Snapshot): void {
    this.appliedIndex = index;
    this.state.replace(text === undefined ? undefined : (JSON.parse(text) as LeasesSnapshot));
  }

  private applyNext(): void {
    const { log, monitors, random } = this.world;
    const entry = log.entries[this.appliedIndex] as Entry;
    const index = ++this.appliedIndex;
    let results: readonly LeaseResult[] | null = null;
    if (entry.kind === 'leases') results = this.state.apply(entry, { index, term: log.termOf(entry) }).leases ?? null;
    else if (entry.kind === 'membership') this.state.followMembership(entry.changes);
    else this.state.restored(entry.saved, index);
    monitors.applied(this.home.nodeId, index, this.state);
    this.proposals.get(entry)?.(results);
    this.proposals.delete(entry);
    if (random.chance(SNAPSHOT_CHANCE)) this.home.saved = this.snapshot();
  }
}

/** A coordinator across restarts. */
export class LeaseCoordinator {
  serving: Serving | null = null;
  saved = NO_SNAPSHOT;
  wallOffsetMs = 0;
  /** Until then it is cut off from the other coordinators. Holders still reach it. */
  cutUntilMs = 0;
  private lastUpdate: LogUpdate<LeaseCoordinator> | null = null;

  constructor(
    private readonly world: CoordinatorWorld,
    readonly nodeId: string,
  ) {}

  get isCut(): boolean {
    return this.world.clock.nowMs() < this.cutUntilMs;
  }

  get isWell(): boolean {
    return this.serving?.life.host.presence === 'running' && !this.isCut;
  }

  start(): void {
    this.serving ??= new Serving(this.world, this);
  }

  kill(): void {
    const { log } = this.world;
    this.serving?.life.host.end();
    this.serving?.sockets.end();
    [this.serving, this.lastUpdate] = [null, null];
    if (log.leader === this) log.leader = null;
  }

  /** Drops a snapshot of entries that a new group does not have. */
  keepUpTo(index: number): void {
    if (this.saved.index > index) this.saved = NO_SNAPSHOT;
  }

  notify(update: LogUpdate<LeaseCoordinator>): void {
    const { serving, lastUpdate, world } = this;
    if (serving === null || this.isCut) return;
    if (lastUpdate?.term === update.term && lastUpdate.commitIndex === update.commitIndex) return;
    this.lastUpdate = update;
    const lagMs = update.leader === this ? 0 : world.random.exponential(world.settings.followerLagMsMean);
    world.clock.after(lagMs, () => serving.life.receive(() => serving.learn(update)));
  }
}
