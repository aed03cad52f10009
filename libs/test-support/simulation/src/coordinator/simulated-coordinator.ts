/**
 * The real observer and state machine, on a simulated process, log, bus and lanes. It decides nothing itself, and
 * performs effects in the same order as apps/coordinator.
 */
import type { Beat, Vitals } from '@muster/contracts';
import {
  type NewestBeat,
  newestBeats,
  type Now,
  type Observer,
  type ObserverOptions,
  ObserverRunner,
  type ProbeAnswer,
  type ProbeTask,
  TICK_MS,
} from '@muster/evidence';
import { type Change, type Entry, type Membership, type Outcome } from '@muster/membership';
import { SimulatedProcess, type VirtualClock } from '@muster/testing';
import type { Life } from '../ground-truth.js';
import type { SeededRandom } from '../seeded-random.js';
import { EPOCH_UNIX_MS, SimulatedBeat } from '../simulated-beat.js';
import { BUS, PARTITIONS, REFUSED, SimulatedBus } from '../simulated-bus.js';
import type { LaneConnection, LaneServer, ProbeReport } from '../simulated-lane.js';
import type { Link, SimulatedNetwork } from '../simulated-network.js';
import { probe, type Target } from '../simulated-probe.js';
import { Alarm } from './alarm.js';
import { SimulatedLog, TERM } from './simulated-log.js';

export interface SimulatedCoordinatorOptions {
  readonly nodeId: string;
  readonly observe: (options: Pick<ObserverOptions, 'nodeId' | 'membership'>, now: Now) => Observer;
  readonly membership: Membership;
  readonly intervalMs: number;
  readonly clock: VirtualClock;
  readonly network: SimulatedNetwork;
  readonly random: SeededRandom;
  readonly findTarget: (nodeId: string) => Target | undefined;
  readonly onStarted: (incarnation: number, atMs: number) => Life;
  readonly onApplied: (entry: Entry, outcome: Outcome, changes: readonly Change[]) => void;
  /** Heartbeats have reached the coordinator's host, even if its process is not running. */
  readonly onArrival: (beats: readonly SimulatedBeat[], partition: number | null) => void;
  readonly onAnswer: (nodeId: string, requestedAtMs: number) => void;
}

/** Allowance for the round trip to a helper, on top of the probe's time limit. */
const HELPER_EXTRA_MS = 250;
/** Up to this many heartbeats, pairwise comparison is cheaper than a map. */
const FEW_BEATS = 8;
const VITALS: Vitals = { cpuProcess: 0.1, cpuHost: 0.2, memory: 0.4, eventLoopDelayMs: 12, errorRate: 0, checks: [] };

interface PendingProbe {
  readonly by: string;
  readonly answer: (report: ProbeReport | null) => void;
}

export class SimulatedCoordinator implements LaneServer {
  readonly process: SimulatedProcess;
  readonly bus: SimulatedBus;
  /** Time of the latest start. */
  startedAtMs = 0;
  private readonly lanes = new Map<string, LaneConnection>();
  private readonly pending = new Map<number, PendingProbe>();
  private readonly alarm: Alarm;
  private readonly log: SimulatedLog;
  private readonly toBus: Link;
  private readonly fromBus: Link;
  private latest: Now = { ms: 0, unixMs: EPOCH_UNIX_MS };
  private observer: Observer;
  private runner: ObserverRunner;
  private probeCount = 0;
  private incarnation = 0;
  private seq = 0;
  private wasBusUp = true;

  constructor(private readonly options: SimulatedCoordinatorOptions) {
    const { nodeId, clock, network, random, membership, observe, onApplied } = options;
    this.process = new SimulatedProcess(clock);
    this.bus = new SimulatedBus({
      clock,
      network,
      reader: nodeId,
      deliver: (partition, beats) => this.arrive(partition, beats),
    });
    this.toBus = network.link(nodeId, BUS);
    this.fromBus = network.link(BUS, nodeId);
    this.observer = observe({ nodeId, membership }, this.now());
    this.runner = this.makeRunner();
    this.alarm = new Alarm(clock, this.process, () => this.runner.give({ kind: 'alarm' }));
    this.log = new SimulatedLog({
      clock,
      process: this.process,
      random: random.fork('log'),
      membership,
      observer: () => this.observer,
      onApplied,
      onSettled: (settled, changes) => {
        if (changes.length > 0) this.runner.give({ kind: 'changes', changes });
        this.runner.give({ kind: 'settled', ...settled });
      },
    });
  }

  get sees(): Observer {
    return this.observer;
  }

  /** A restart keeps the agreed state and loses the observations. */
  start(): void {
    const { clock, observe, nodeId, membership, onStarted } = this.options;
    this.process.begin();
    this.startedAtMs = clock.nowMs();
    this.incarnation = Math.max(this.incarnation + 1, EPOCH_UNIX_MS + this.startedAtMs);
    this.seq = 0;
    const life = onStarted(this.incarnation, this.startedAtMs);
    this.observer = observe({ nodeId, membership }, this.now());
    this.runner = this.makeRunner();
    this.runner.give({ kind: 'role', isLeader: true, term: TERM });
    this.runner.give({ kind: 'bus', isUp: this.bus.isUp });
    this.tick();
    this.ownBeat(life);
  }

  /** Kills the process and closes its lanes. */
  end(): void {
    this.process.end();
    this.alarm.arm(null);
    this.log.end();
    this.pending.clear();
    for (const connection of this.lanes.values()) connection.hangUp();
    this.lanes.clear();
  }

  get isListening(): boolean {
    return this.process.presence !== 'gone';
  }

  opened(connection: LaneConnection): void {
    const { nodeId, incarnation } = connection;
    this.process.receive(() => {
      this.lanes.set(nodeId, connection);
      this.runner.give({ kind: 'lane', nodeId, incarnation, is: 'open' });
    });
  }

  closed(connection: LaneConnection): void {
    const { nodeId, incarnation } = connection;
    this.process.receive(() => {
      // Ignore an earlier connection that the agent has already replaced.
      if (this.lanes.get(nodeId) !== connection) return;
      this.lanes.delete(nodeId);
      this.runner.give({ kind: 'lane', nodeId, incarnation, is: 'closed' });
    });
  }

  beat(connection: LaneConnection, beat: SimulatedBeat): void {
    this.options.onArrival([beat], null);
    this.process.receive(() => {
      connection.acknowledge();
      this.runner.give({ kind: 'beats', beats: [{ beat, count: 1 }], lane: 'direct', partition: null });
    });
  }

  probed(_connection: LaneConnection, report: ProbeReport): void {
    this.process.receive(() => this.pending.get(report.id)?.answer(report));
  }

  private arrive(partition: number, beats: readonly SimulatedBeat[]): void {
    this.options.onArrival(beats, partition);
    const take = (): void => this.runner.give({ kind: 'beats', beats: newestOf(beats), lane: 'bus', partition });
    if (this.process.presence === 'running') take();
    else this.process.receive(take);
  }

  /** Sends the coordinator's own heartbeat through each partition. Its return proves that the partition works. */
  private ownBeat(life: Life): void {
    const { clock, intervalMs, nodeId } = this.options;
    this.seq += 1;
    const nowMs = clock.nowMs();
    const profile = {
      service: 'coordinator',
      zone: 'zone-a',
      tags: {},
      resources: { cores: 2, memoryBytes: 1e9 },
      httpUrl: `http://${nodeId}:8081`,
      probeUrl: null,
    };
    const beat = new SimulatedBeat(
      life,
      profile,
      this.seq,
      nowMs - this.startedAtMs,
      intervalMs,
      'running',
      0,
      VITALS,
      nowMs,
    );
    this.runner.give({ kind: 'beats', beats: [{ beat, count: 1 }], lane: 'local', partition: null });
    let isUp = true;
    for (let partition = 0; partition < PARTITIONS; partition++)
      isUp = this.bus.publish(beat, partition, this.toBus, this.fromBus) !== REFUSED;
    if (isUp !== this.wasBusUp) this.runner.give({ kind: 'bus', isUp: (this.wasBusUp = isUp) });
    const sinceMs = nowMs - this.startedAtMs;
    this.process.wakeAfter((Math.floor(sinceMs / intervalMs) + 1) * intervalMs - sinceMs, () => this.ownBeat(life));
  }

  private tick(): void {
    this.process.wakeAfter(TICK_MS, () => {
      this.tick();
      this.runner.give({ kind: 'tick' });
    });
  }

  private now(): Now {
    const ms = this.options.clock.nowMs();
    if (ms !== this.latest.ms) this.latest = { ms, unixMs: EPOCH_UNIX_MS + ms };
    return this.latest;
  }

  private makeRunner(): ObserverRunner {
    return new ObserverRunner(this.observer, {
      now: () => this.now(),
      arm: (atMs) => this.alarm.arm(atMs),
      probe: (task, done) => {
        const answer = (found: ProbeAnswer | null): void => {
          if (found?.result === 'answered') this.options.onAnswer(task.target.nodeId, task.requestedAtMs);
          done(found);
        };
        if (task.by === this.options.nodeId) this.probe(task, answer);
        else this.askWitness(task, answer);
      },
      // The log revises and settles by ticket.
      propose: ({ ticket }) => this.log.propose(ticket),
    });
  }

  private probe({ target, timeLimitMs }: ProbeTask, answer: (found: ProbeAnswer) => void): void {
    const { clock, network, findTarget, nodeId } = this.options;
    const there = findTarget(target.nodeId);
    if (there === undefined)
      return this.process.immediately(() => answer({ result: 'silent', mainLagMs: 0, lateMs: 0 }));
    probe({ nodeId, process: this.process, clock, network }, there, target.incarnation, timeLimitMs, answer);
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
    const timeout = this.process.wakeAfter(lane === undefined ? 0 : timeLimitMs + HELPER_EXTRA_MS, () =>
      this.process.immediately(() => answer(null)),
    );
    this.pending.set(id, { by, answer });
    lane?.requestProbe({ id, nodeId, incarnation, timeLimitMs });
  }
}

/** Most batches hold a few heartbeats of distinct nodes, and need no map. */
function newestOf(beats: readonly Beat[]): Iterable<NewestBeat> {
  return areOfDifferentNodes(beats) ? beats.map((beat) => ({ beat, count: 1 })) : newestBeats(beats).values();
}

function areOfDifferentNodes(beats: readonly Beat[]): boolean {
  if (beats.length > FEW_BEATS) return false;
  for (let at = 1; at < beats.length; at++)
    for (let before = 0; before < at; before++) if (beats[at]?.nodeId === beats[before]?.nodeId) return false;
  return true;
}
