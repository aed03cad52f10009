/** The faults of one run, each at random times. */
import { FAILURE_CLASSES } from '@muster/membership';
import type { LeaseCoordinator } from './lease-coordinator.js';
import type { LeaseHolder } from './lease-holder.js';
import { type FaultKind, oneOf } from './lease-settings.js';
import type { LeaseWorld } from './lease-world.js';

const WALL_JUMP_MS_MAX = 3_600_000;
const DROPPED_ENTRIES_MAX = 30;
/** The verdicts that a running process may get without a firewall. */
const VERDICTS_ON_LIVING = [...FAILURE_CLASSES.filter((failure) => failure !== 'crashed'), null];
/** No process stays away for longer. */
export const AWAY_MS_MAX = 15_000;

export class LeaseFaults {
  /** The latest time that an earlier leader's wall clock showed. */
  private latestWallMs = 0;
  /** Each returns what it did, or null if it could do nothing. */
  private readonly faults: Record<FaultKind, () => string | null> = {
    holderKills: () => this.toHolder((holder) => this.replace(holder)),
    holderPauses: () => this.toHolder(({ life }) => life.host.pause(this.awayMs())),
    holderCuts: () => this.toHolder((holder) => this.cut(holder)),
    firewalls: () => this.toHolder((holder) => this.reject(holder)),
    // A running holder closes the connections of its witnesses, which looks like its end to them.
    hangUps: () => this.toHolder(({ sockets }) => sockets.own?.binding.endConnections('closed')),
    strangers: () => this.toHolder((holder) => this.imitate(holder)),
    misreports: () => this.misreport(),
    holderLeaves: () => this.toHolder((holder) => this.leave(holder)),
    impairments: () =>
      this.toHolder((holder) => holder.impair(oneOf(this.world.random, ['check', 'drain', null, null]))),
    verdicts: () => this.toHolder((holder) => this.world.declare(holder, oneOf(this.world.random, VERDICTS_ON_LIVING))),
    coordinatorKills: () => this.toCoordinator((coordinator) => this.restart(coordinator)),
    coordinatorPauses: () => this.toCoordinator(({ serving }) => serving?.life.host.pause(this.awayMs())),
    coordinatorCuts: () => this.toCoordinator((one) => (one.cutUntilMs = this.world.clock.nowMs() + this.awayMs())),
    wallJumps: () =>
      this.toCoordinator((one) => (one.wallOffsetMs = this.world.random.between(-1, 1) * WALL_JUMP_MS_MAX)),
    handOvers: () => this.handOver(),
    lostMajorities: () => this.loseMajority(),
    recoveries: () => this.recover(),
    restores: () => this.restore(),
    refoundings: () => this.refound(),
  };

  constructor(private readonly world: LeaseWorld) {}

  /** They end when the world is calm. */
  begin(): void {
    for (const [kind, everyMs] of Object.entries(this.world.settings.everyMs)) this.plan(kind as FaultKind, everyMs);
  }

  private plan(kind: FaultKind, everyMs: number): void {
    const { clock, random, monitors, counts } = this.world;
    clock.after(random.exponential(everyMs), () => {
      if (this.world.isCalm) return;
      this.plan(kind, everyMs);
      const what = this.faults[kind]();
      if (what === null) return;
      counts.add(kind);
      monitors.note(`${kind}: ${what}`);
    });
  }

  private awayMs(): number {
    return Math.min(this.world.random.exponential(this.world.settings.awayMsMean), AWAY_MS_MAX);
  }

  private toHolder(harm: (holder: LeaseHolder) => void): string | null {
    const { random, holders } = this.world;
    const [holder] = random.sample([...holders], 1);
    if (holder !== undefined) harm(holder);
    return holder?.name ?? null;
  }

  /** Applies a fault to a coordinator, usually the leader. */
  private toCoordinator(harm: (coordinator: LeaseCoordinator) => void): string {
    const { random, coordinators, log } = this.world;
    const coordinator = (random.chance(0.5) ? log.leader : null) ?? oneOf(random, coordinators);
    harm(coordinator);
    return coordinator.nodeId;
  }

  /** The verdict may come after the next process with that node id has taken a lease. */
  private replace(holder: LeaseHolder): void {
    const { world } = this;
    const { random, clock } = world;
    if (!world.holders.has(holder)) return;
    if (random.chance(0.5)) world.reportExit(holder, oneOf(random, [1, 1, 500]));
    world.kill(holder, oneOf(random, [20, 50, random.exponential(2000), Infinity]));
    clock.after(oneOf(random, [1, this.awayMs()]), () => world.employ(holder.nodeId));
  }

  private leave(holder: LeaseHolder): void {
    holder.life.receive(() => holder.client.leave());
    this.world.clock.after(this.awayMs(), () => this.replace(holder));
  }

  /** A stranger binds the name of a running holder in another place, and that of a dead one wherever it likes. */
  private imitate({ sockets: { own, namespace } }: LeaseHolder): void {
    const { world } = this;
    const dead = world.endedLifelines.at(-1);
    for (const other of world.namespaces) {
      if (own !== null && other.place !== namespace.place) other.lend(own.name, this.awayMs(), world);
      if (dead !== undefined) other.lend(dead, this.awayMs(), world);
    }
  }

  /** A witness has watched the wrong process, often the holder's predecessor, and reports it for every lease. */
  private misreport(): string | null {
    const { world } = this;
    const [lifeline] = world.random.sample(world.endedLifelines.slice(-3), 1);
    if (lifeline === undefined) return null;
    const names = Array.from({ length: world.settings.names }, (_, at) => `lease-${at}`);
    const steps = names.map((name) => ({ kind: 'witness', name, lifeline }) as const);
    void world.tellLeader({ service: 'billing', nodeId: 'confused', steps });
    return lifeline;
  }

  private cut({ link }: LeaseHolder): void {
    const { random, clock } = this.world;
    const untilMs = clock.nowMs() + this.awayMs();
    for (const way of random.sample(['requests', 'answers'] as const, 1 + random.nextInt(2)))
      link.cutUntilMs[way] = untilMs;
  }

  /**
   * A firewall resets the lanes of a running holder and refuses the probes of it, so it is declared crashed. Its own
   * requests pass, are dropped, or are refused too.
   */
  private reject(holder: LeaseHolder): void {
    const { random, clock } = this.world;
    clock.after(oneOf(random, [20, random.exponential(1000)]), () => this.world.declare(holder, 'crashed'));
    const outgoing = oneOf(random, ['pass', 'dropped', 'refused']);
    if (outgoing === 'dropped') this.cut(holder);
    if (outgoing === 'refused') holder.link.refusedUntilMs = clock.nowMs() + this.awayMs();
  }

  private restart(coordinator: LeaseCoordinator): void {
    coordinator.kill();
    this.world.clock.after(this.awayMs(), () => coordinator.start());
  }

  private handOver(): string {
    const { log } = this.world;
    log.elect();
    return `term ${log.term}`;
  }

  private loseMajority(): string {
    const { random, coordinators } = this.world;
    const lost = random.sample(coordinators, Math.ceil((coordinators.length + 1) / 2));
    for (const coordinator of lost) this.restart(coordinator);
    return lost.map(({ nodeId }) => nodeId).join(', ');
  }

  /**
   * Recovers from a store that lacks the last entries. It keeps at least one lease entry, or it would not know of
   * leases.
   */
  private recover(): string | null {
    const { log, random } = this.world;
    const least = log.entries.findIndex(({ kind }) => kind === 'leases') + 1;
    if (least === 0) return null;
    const keptCount = Math.max(least, log.entries.length - random.nextInt(DROPPED_ENTRIES_MAX));
    const what = `${keptCount} of ${log.entries.length} entries are kept`;
    this.found(keptCount, true);
    return what;
  }

  /** A backup with the last token needs no help from the wall clock. */
  private restore(): string | null {
    const { log, random, coordinators, monitors } = this.world;
    const saved = oneOf(random, coordinators).serving?.state.table.saved() ?? null;
    if (saved === null) return null;
    const hasAll = coordinators.some(({ serving }) => serving?.appliedIndex === log.entries.length);
    this.found(0, !hasAll || saved.lastToken < monitors.lastToken);
    log.entries.push({ kind: 'restore', saved });
    return `last token ${saved.lastToken}`;
  }

  private refound(): string {
    this.found(0, true);
    this.world.refoundedMs = this.world.clock.nowMs();
    return this.world.log.group;
  }

  private found(keptCount: number, needsClock: boolean): void {
    const { world } = this;
    const { log, coordinators, monitors, clock, random } = world;
    const timesMs = log.entries.map((entry) => (entry.kind === 'leases' ? entry.atUnixMs : 0));
    this.latestWallMs = Math.max(this.latestWallMs, ...timesMs);
    if (needsClock) world.wallFloorMs = ++this.latestWallMs;
    for (const coordinator of coordinators) {
      coordinator.kill();
      coordinator.keepUpTo(keptCount);
      clock.after(random.exponential(300), () => coordinator.start());
    }
    log.found(keptCount);
    monitors.founded(keptCount);
  }
}
