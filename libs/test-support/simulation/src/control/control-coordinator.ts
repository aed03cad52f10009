/**
 * One of several coordinators: the real observer, state machine, log and Raft node. Performs the observer's effects in
 * the same order as apps/coordinator.
 */
import type { Beat } from '@muster/contracts';
import {
  newestBeats,
  type Now,
  type Observer,
  type ObserverOptions,
  ObserverRunner,
  type ProbeAnswer,
  type ProbeTask,
  TICK_MS,
} from '@muster/evidence';
import {
  type Change,
  changesOf,
  type Command,
  type Entry,
  type Membership,
  type MembershipRules,
  type Outcome,
  Publishing,
  type SendingTask,
} from '@muster/membership';
import { type Proposed, type ProposeOptions, PublishingLoop, RaftLog } from '@muster/replicated-log';
import { SimulatedProcess, type VirtualClock, VirtualTimers } from '@muster/testing';
import { Alarm } from '../coordinator/alarm.js';
import { observe } from '../observe.js';
import { NO_LOG, ThreadPlatform } from '../platform/thread-platform.js';
import type { RaftMember } from '../raft/raft-member.js';
import { EPOCH_UNIX_MS, type SimulatedBeat } from '../simulated-beat.js';
import { BUS, PARTITIONS, SimulatedBus } from '../simulated-bus.js';
import type { LaneConnection, LaneServer, ProbeReport } from '../simulated-lane.js';
import type { SimulatedNetwork } from '../simulated-network.js';
import { probe, type Target } from '../simulated-probe.js';
import type { ControlSettings } from './control-settings.js';
import { openFixedGroup } from './fixed-group.js';
import type { KafkaModel } from './kafka-model.js';
import { WatchedState } from './watched-state.js';

export interface CoordinatorHost {
  readonly clock: VirtualClock;
  readonly network: SimulatedNetwork;
  readonly kafka: KafkaModel;
  readonly rules: MembershipRules;
  readonly observer: Omit<ObserverOptions, 'nodeId' | 'membership'>;
  readonly settings: ControlSettings;
  readonly findTarget: (nodeId: string) => Target | undefined;
  readonly onApplied: (coordinator: ControlCoordinator, entry: Entry, outcome: Outcome) => void;
  readonly onState: (coordinator: ControlCoordinator, hash: number) => void;
  /** Called when the coordinator gains the right to decide. */
  readonly onLeading: (coordinator: ControlCoordinator) => void;
  readonly violate: (what: string) => void;
}

/** Allowance for the round trip to a helper, on top of the probe's time limit. */
const HELPER_EXTRA_MS = 250;

export class ControlCoordinator implements LaneServer {
  readonly main: SimulatedProcess;
  readonly bus: SimulatedBus;
  log: RaftLog<Command, Outcome>;
  appliedIndex = 0;
  private publisher: PublishingLoop<SendingTask, Command>;
  private readonly alarm: Alarm;
  private readonly lanes = new Map<string, LaneConnection>();
  private readonly pending = new Map<number, (report: ProbeReport | null) => void>();
  private readonly timers: VirtualTimers;
  private state: WatchedState;
  private platform: ThreadPlatform | null = null;
  private observer: Observer;
  private runner: ObserverRunner;
  private probeCount = 0;
  private wasBusUp: boolean | null = null;

  constructor(
    readonly nodeId: string,
    readonly member: RaftMember,
    /** Offset of its wall clock from true time. */
    private readonly wallErrorMs: number,
    private readonly host: CoordinatorHost,
  ) {
    const { clock, network } = host;
    this.main = new SimulatedProcess(clock);
    this.main.end();
    this.bus = new SimulatedBus({
      clock,
      network,
      reader: nodeId,
      deliver: (partition, beats) => this.arrive(partition, beats),
    });
    this.alarm = new Alarm(clock, this.main, () => this.runner.give({ kind: 'alarm' }));
    this.timers = new VirtualTimers(clock, this.main);
    [this.state, this.log] = this.makeLog();
    this.publisher = this.makePublisher();
    this.observer = this.makeObserver();
    this.runner = this.makeRunner();
  }

  get isListening(): boolean {
    return this.main.presence !== 'gone';
  }

  get membership(): Membership {
    return this.state.membership;
  }

  start(): void {
    this.main.begin();
    [this.state, this.log] = this.makeLog();
    this.appliedIndex = 0;
    this.publisher = this.makePublisher();
    this.observer = this.makeObserver();
    this.runner = this.makeRunner();
    this.wasBusUp = null;
    this.openGroup();
    this.runner.give({ kind: 'role', ...this.log.leaderState() });
    this.checkBus();
    this.tick();
  }

  /** Kills the process with all its threads, and closes its lanes. */
  end(): void {
    this.main.end();
    this.platform?.end();
    this.alarm.arm(null);
    this.pending.clear();
    for (const connection of this.lanes.values()) connection.hangUp();
    this.lanes.clear();
  }

  opened(connection: LaneConnection): void {
    const { nodeId, incarnation } = connection;
    this.main.receive(() => {
      this.lanes.set(nodeId, connection);
      this.runner.give({ kind: 'lane', nodeId, incarnation, is: 'open' });
    });
  }

  closed(connection: LaneConnection): void {
    const { nodeId, incarnation } = connection;
    this.main.receive(() => {
      if (this.lanes.get(nodeId) !== connection) return;
      this.lanes.delete(nodeId);
      this.runner.give({ kind: 'lane', nodeId, incarnation, is: 'closed' });
    });
  }

  beat(connection: LaneConnection, beat: SimulatedBeat): void {
    this.main.receive(() => {
      connection.acknowledge();
      this.runner.give({ kind: 'beats', beats: [{ beat, count: 1 }], lane: 'direct', partition: null });
    });
  }

  probed(_connection: LaneConnection, report: ProbeReport): void {
    this.main.receive(() => this.pending.get(report.id)?.(report));
  }

  /** Its own heartbeat is also sent through each partition: its return proves that the partition works. */
  ownBeat(beat: SimulatedBeat, ownPartition: number): void {
    this.main.receive(() =>
      this.runner.give({ kind: 'beats', beats: [{ beat, count: 1 }], lane: 'local', partition: null }),
    );
    const { network } = this.host;
    const [to, back] = [network.link(this.nodeId, BUS), network.link(BUS, this.nodeId)];
    for (let partition = 0; partition < PARTITIONS; partition++)
      if (partition !== ownPartition) this.bus.publish(beat, partition, to, back);
  }

  handOver(): void {
    this.timers.immediately(() => void this.log.handOver());
  }

  private makePublisher(): PublishingLoop<SendingTask, Command> {
    const { timers, host } = this;
    return new PublishingLoop<SendingTask, Command>({
      plan: new Publishing(() => ({ membership: this.membership, leaderState: this.log.leaderState() })),
      timers,
      send: (task) => host.kafka.send(task, timers),
      propose: (command) => new Promise((settled) => this.submit(command, {}, settled)),
    });
  }

  private makeLog(): [WatchedState, RaftLog<Command, Outcome>] {
    const onApplied = (entry: Entry, outcome: Outcome): void => {
      this.host.onApplied(this, entry, outcome);
      this.changed(changesOf(outcome));
    };
    const state = new WatchedState(this.host.rules, onApplied, (changes) => this.changed(changes));
    const log = new RaftLog(state, { logger: NO_LOG, timers: this.timers });
    log.onLeaderState(() => this.leaderStateChanged());
    return [state, log];
  }

  private openGroup(): void {
    const { nodeId, member, timers, log, host } = this;
    this.platform = new ThreadPlatform({
      member,
      timers,
      storeId: nodeId,
      isConnected: () => true,
      onApplied: (index) => {
        this.appliedIndex = index;
        host.onState(this, this.state.hash);
      },
    });
    const onRole = log.roleChanged.bind(log);
    const onFailed = (reason: unknown): void => host.violate(`${nodeId} fails: ${String(reason)}`);
    openFixedGroup({ nodeId, settings: host.settings, onRole, onFailed }, log.machine, this.platform).then(
      (group) => log.use(group),
      onFailed,
    );
  }

  private submit(
    command: Command,
    options: ProposeOptions<Command>,
    onSettled: (proposed: Proposed<Outcome>) => void,
  ): void {
    this.host.clock.expectPromises();
    this.log
      .propose(command, options)
      .then((proposed) => this.isListening && onSettled(proposed))
      .catch((error: unknown) => this.host.violate(String(error)));
  }

  private makeObserver(): Observer {
    const agreed = (): Membership => this.membership;
    return observe(
      {
        ...this.host.observer,
        nodeId: this.nodeId,
        membership: {
          member: (nodeId) => agreed().member(nodeId),
          all: () => agreed().all(),
          reapable: (nowUnixMs) => agreed().reapable(nowUnixMs),
          forgetting: (nodeId) => agreed().forgetting(nodeId),
          braked: (nodeId, nowUnixMs, failure) => agreed().braked(nodeId, nowUnixMs, failure),
          brakes: () => agreed().brakes(),
          isUnderBrake: (nodeId) => agreed().isUnderBrake(nodeId),
          damping: (nodeId, nowUnixMs) => agreed().damping(nodeId, nowUnixMs),
          get rules() {
            return agreed().rules;
          },
          get wording() {
            return agreed().wording;
          },
          get stateVersion() {
            return agreed().stateVersion;
          },
        },
      },
      this.now(),
    );
  }

  private arrive(partition: number, beats: readonly SimulatedBeat[]): void {
    this.main.receive(() =>
      this.runner.give({
        kind: 'beats',
        beats: newestBeats(beats as readonly Beat[]).values(),
        lane: 'bus',
        partition,
      }),
    );
  }

  private changed(changes: readonly Change[]): void {
    if (changes.length === 0) return;
    this.runner.give({ kind: 'changes', changes });
    this.publisher.wake();
  }

  private leaderStateChanged(): void {
    const leaderState = this.log.leaderState();
    if (leaderState.isLeader) this.host.onLeading(this);
    this.runner.give({ kind: 'role', ...leaderState });
    if (leaderState.isLeader && this.membership.needsRules(this.host.rules)) {
      void this.log.propose({
        kind: 'rules',
        term: leaderState.term,
        atUnixMs: this.now().unixMs,
        reason: { kind: 'text', text: 'settings of the leader' },
        rules: this.host.rules,
      });
    }
    this.publisher.hurry();
  }

  private checkBus(): void {
    const { isUp } = this.bus;
    if (this.wasBusUp === isUp) return;
    this.wasBusUp = isUp;
    this.runner.give({ kind: 'bus', isUp });
  }

  private tick(): void {
    this.main.wakeAfter(TICK_MS, () => {
      this.tick();
      this.checkBus();
      this.runner.give({ kind: 'tick' });
    });
  }

  private now(): Now {
    const ms = this.host.clock.nowMs();
    return { ms, unixMs: Math.round(EPOCH_UNIX_MS + ms + this.wallErrorMs) };
  }

  private makeRunner(): ObserverRunner {
    return new ObserverRunner(this.observer, {
      now: () => this.now(),
      arm: (atMs) => this.alarm.arm(atMs),
      probe: (task, answer) => (task.by === this.nodeId ? this.probe(task, answer) : this.askWitness(task, answer)),
      propose: ({ command, revise }, settle) =>
        this.submit(command, { revise }, (proposed) =>
          settle({ result: proposed.kind, outcome: proposed.kind === 'applied' ? proposed.outcome : null }),
        ),
    });
  }

  private probe({ target, timeLimitMs }: ProbeTask, answer: (found: ProbeAnswer) => void): void {
    const { clock, network, findTarget } = this.host;
    const there = findTarget(target.nodeId);
    if (there === undefined) return this.main.immediately(() => answer({ result: 'silent', mainLagMs: 0, lateMs: 0 }));
    probe({ nodeId: this.nodeId, process: this.main, clock, network }, there, target.incarnation, timeLimitMs, answer);
  }

  private askWitness({ target, by, timeLimitMs }: ProbeTask, done: (found: ProbeAnswer | null) => void): void {
    const { nodeId, incarnation } = target;
    const id = this.probeCount++;
    const answer = (report: ProbeReport | null): void => {
      if (!this.pending.delete(id)) return;
      timeout.cancel();
      done(report);
    };
    const lane = this.lanes.get(by);
    const timeout = this.main.wakeAfter(lane === undefined ? 0 : timeLimitMs + HELPER_EXTRA_MS, () =>
      this.main.immediately(() => answer(null)),
    );
    this.pending.set(id, answer);
    lane?.requestProbe({ id, nodeId, incarnation, timeLimitMs });
  }
}
