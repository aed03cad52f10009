/**
 * Runs the observer: feeds it beats, time, changes and probe results, and performs its effects. Decides nothing:
 * `evidence` plans probes and proposals, and `membership` accepts or rejects the proposals.
 */
import type { Timers } from '@muster/base';
import type { CheckReading, KnownNode } from '@muster/checks';
import type { Beat, ExitReport, Logger, ProbeTarget, Why } from '@muster/contracts';
import {
  type Backlog,
  type EntryPointOutage,
  type Lane,
  type NewestBeat,
  type Next,
  type Note,
  type Now,
  type ObservedPulse,
  type Observer,
  ObserverRunner,
  type ProbeTask,
  type Settlement,
  type Submission,
  type Survey,
  TICK_MS,
} from '@muster/evidence';
import type { HelperAnswer } from '@muster/lane-server';
import type { ProbeFinding } from '@muster/prober';
import type { LeaderState } from '@muster/replicated-log';
import type { Reports } from '@muster/reports';
import type { ProblemInputs } from '../recording/problem-inputs.js';
import type { Cluster } from '../agreement/cluster.js';
import { DetectionLog } from './detection-log.js';
import type { DetectionMetrics } from './detection-metrics.js';
import { Lateness } from './lateness.js';

export interface DetectionOptions {
  readonly nodeId: string;
  readonly observer: Pick<
    Observer,
    | 'step'
    | 'stillHolds'
    | 'vitals'
    | 'isNewBeat'
    | 'pulse'
    | 'next'
    | 'why'
    | 'doubtReason'
    | 'backlog'
    | 'entryPointOutages'
    | 'sharedIds'
    | 'incarnation'
    | 'latest'
    | 'size'
  >;
  readonly cluster: Pick<Cluster, 'propose' | 'leaderState' | 'onLeaderState' | 'listen'>;
  /** Adds last words to verdicts. */
  readonly reports: Pick<Reports, 'explained'>;
  readonly problemInputs: Pick<ProblemInputs, 'take'>;
  readonly timers: Timers;
  /** Probes a member from this coordinator. */
  readonly probe: (target: ProbeTarget, timeLimitMs: number) => Promise<ProbeFinding>;
  /** Asks a witness to probe; null if it has no result. */
  readonly ask: (by: string, target: ProbeTarget, timeLimitMs: number) => Promise<HelperAnswer | null>;
  /** Whether this coordinator reaches itself through that URL. Default: it does not try. */
  readonly checkEntry?: (url: string) => Promise<boolean>;
  readonly metrics: Pick<DetectionMetrics, 'noted'>;
  readonly logger: Logger;
  /** Whether the bus is there, as far as its client knows. */
  readonly isBusUp: () => boolean;
}

type Stamp = (command: Submission['command']) => Submission['command'];
export type ProofStep = <T>(command: Submission['command'], propose: (stamp: Stamp) => Promise<T>) => Promise<T>;

export class Detection {
  /** Called with everything that the observer reports. */
  onNote: (note: Note) => void = () => undefined;
  /** Adds to a command whether its members have shown a token. */
  stamp: Stamp = (command) => command;
  /** Calls `propose` once it is known who answers at the addresses that the command announces. */
  withProof: ProofStep = (_, propose) => propose((command) => command);
  private readonly runner: ObserverRunner;
  private readonly proposals = new Set<Promise<void>>();
  private readonly lateness: Lateness;
  private readonly log: DetectionLog;
  private ticker: { cancel(): void } | null = null;
  private alarm: { cancel(): void } | null = null;
  private isStopped = false;
  private wasBusUp: boolean | null = null;
  private leaderState: LeaderState | null = null;
  private stopListening: () => void = () => undefined;

  constructor(private readonly options: DetectionOptions) {
    this.lateness = new Lateness(TICK_MS, options.timers.nowMs());
    this.log = new DetectionLog(options.logger);
    this.runner = new ObserverRunner(options.observer, {
      now: () => this.now(),
      arm: (atMs) => this.arm(atMs),
      probe: (task, answer) => void this.probe(task).then(answer),
      checkEntry: (url, answer) => void this.checkEntry(url).then(answer),
      propose: (submission, settle) => {
        const proposal = this.propose(submission).then(settle);
        this.proposals.add(proposal);
        void proposal.finally(() => this.proposals.delete(proposal));
      },
      report: (note) => {
        options.metrics.noted(note);
        this.onNote(note);
        this.log.note(note, options.timers.nowMs());
      },
    });
  }

  start(): void {
    this.stopListening = this.options.cluster.listen((changes) => this.runner.give({ kind: 'changes', changes }));
    // The observer must learn at once when leadership is gained or lost.
    this.options.cluster.onLeaderState(() => this.noteSurroundings());
    this.lateness.tick(this.options.timers.nowMs());
    this.noteSurroundings();
    this.ticker = this.options.timers.every(TICK_MS, () => this.tick());
  }

  stop(): void {
    this.isStopped = true;
    this.runner.stop();
    this.ticker?.cancel();
    this.alarm?.cancel();
    this.stopListening();
  }

  /** Whether no proposal is pending. */
  get isSettled(): boolean {
    return this.proposals.size === 0;
  }

  /** Takes a batch with the newest beat of each node. `partition` is null unless it came from the bus. */
  received(beats: readonly NewestBeat[], lane: Lane, partition: number | null): void {
    if (beats.length === 0) return;
    const { timers, problemInputs } = this.options;
    const [nowMs, nowUnixMs] = [timers.nowMs(), Math.round(timers.nowUnixMs())];
    for (const { beat } of beats) problemInputs.take({ kind: 'beat', nowMs, nowUnixMs, beat });
    this.noteSurroundings();
    this.runner.give({ kind: 'beats', beats, lane, partition });
  }

  laneChanged(nodeId: string, incarnation: number, is: 'open' | 'closed'): void {
    this.runner.give({ kind: 'lane', nodeId, incarnation, is });
  }

  exitReported({ nodeId, incarnation }: ExitReport): void {
    this.runner.give({ kind: 'exit', nodeId, incarnation });
  }

  checked(nodeId: string, incarnation: number, reading: CheckReading): void {
    this.runner.give({ kind: 'checked', nodeId, incarnation, reading });
  }

  surveyed(survey: Survey): void {
    this.runner.give({ kind: 'surveyed', ...survey });
  }

  /** Whether the beat is new to the observer. Call before `received`. */
  isNewBeat(beat: Pick<Beat, 'nodeId' | 'incarnation' | 'seq'>): boolean {
    return !this.isStopped && this.options.observer.isNewBeat(beat);
  }

  /** Highest incarnation that was seen of a node; null when it is unknown. */
  incarnation(nodeId: string): number | null {
    return this.options.observer.incarnation(nodeId);
  }

  latest(nodeId: string): KnownNode['latestBeat'] {
    return this.options.observer.latest(nodeId);
  }

  vitals(nodeId: string, incarnation: number): ObservedPulse['vitals'] {
    return this.options.observer.vitals(nodeId, incarnation);
  }

  /** Nodes that are watched. */
  get size(): number {
    return this.options.observer.size;
  }

  pulse(nodeId: string, nowMs: number): ObservedPulse | null {
    return this.options.observer.pulse(nodeId, nowMs);
  }

  /** The member's next status if nothing changes; null if time alone does not change it. */
  next(nodeId: string): Next | null {
    return this.options.observer.next(nodeId, this.now());
  }

  why(nodeId: string): Why | null {
    return this.options.observer.why(nodeId, this.now());
  }

  /** Why no verdicts are given; empty when they are. */
  doubtReason(): string {
    return this.options.observer.doubtReason(this.options.timers.nowMs());
  }

  backlog(): Backlog | null {
    return this.options.observer.backlog(this.options.timers.nowMs());
  }

  async checkEntry(url: string): Promise<boolean> {
    return (await this.options.checkEntry?.(url)) ?? false;
  }

  entryPointOutages(): EntryPointOutage[] {
    return this.options.observer.entryPointOutages(this.options.timers.nowMs());
  }

  sharedIds(): Record<string, string> {
    return this.options.observer.sharedIds(this.options.timers.nowMs());
  }

  private now(): Now {
    return { ms: this.options.timers.nowMs(), unixMs: this.options.timers.nowUnixMs() };
  }

  /** Notifies the observer of changes to the bus connection and to our role. */
  private noteSurroundings(): void {
    const { isBusUp, cluster } = this.options;
    const leaderState = cluster.leaderState();
    if (this.leaderState?.isLeader !== leaderState.isLeader || this.leaderState.term !== leaderState.term) {
      this.leaderState = leaderState;
      this.runner.give({ kind: 'role', ...leaderState });
    }
    const isUp = isBusUp();
    if (this.wasBusUp !== isUp) {
      this.wasBusUp = isUp;
      this.runner.give({ kind: 'bus', isUp });
    }
  }

  private tick(): void {
    this.lateness.tick(this.options.timers.nowMs());
    this.noteSurroundings();
    this.runner.give({ kind: 'tick' });
    this.log.tick(this.doubtReason(), this.options.timers.nowMs());
  }

  private arm(atMs: number | null): void {
    const { timers } = this.options;
    this.alarm?.cancel();
    this.alarm = null;
    if (atMs === null) return;
    // Round up: a timer that fires just before the deadline would be set again and again.
    const alarm = timers.wakeAfter(Math.max(1, Math.ceil(atMs - timers.nowMs())), () => {
      // Beats that arrived while the loop was busy are handled first: they are older than this alarm.
      timers.immediately(() => {
        if (this.alarm !== alarm) return;
        this.alarm = null;
        this.runner.give({ kind: 'alarm' });
      });
    });
    this.alarm = alarm;
  }

  private async probe({ target, by, timeLimitMs }: ProbeTask): Promise<HelperAnswer | null> {
    const { nodeId, probe, ask, timers } = this.options;
    if (by !== nodeId) return ask(by, target, timeLimitMs);
    const sinceMs = timers.nowMs();
    const finding = await probe(target, timeLimitMs);
    return { ...finding, lateMs: this.lateness.since(sinceMs, timers.nowMs()) };
  }

  private async propose({ command, revise }: Submission): Promise<Settlement> {
    const { cluster, reports } = this.options;
    const proposed = await this.withProof(command, (stampProof) => {
      const completed: Stamp = (drafted) => reports.explained(stampProof(this.stamp(drafted)));
      return cluster.propose(completed(command), {
        revise: () => {
          const revised = revise();
          return revised && completed(revised);
        },
      });
    });
    return { result: proposed.kind, outcome: proposed.kind === 'applied' ? proposed.outcome : null };
  }
}
