/**
 * The engine makes a node's heartbeats. It owns their numbers and schedule, the direct lanes, the probe port and the
 * watchdog of the main loop. It runs in a worker thread by default, so that it continues while the main loop is
 * stalled. It does not judge health, and it learns about the bus only from the main thread's confirmations.
 */
import { LogThrottle, systemTimers, type Timer, type Timers, untilTickMs, withinMs } from '@muster/base';
import type { AgentMessage, Beat, BeatResult, CoordinatorMessage } from '@muster/contracts';
import { ClientTls } from '@muster/net';
import { Reach } from '@muster/prober';
import { type Deferred, deferred } from '../runtime/deferred.js';
import { incarnationAfter, incarnationBeyond } from '../identity/incarnation.js';
import { DirectLanes } from '../lane/direct-lanes.js';
import { WitnessProber } from '../probe/witness-prober.js';
import { ProbeServer } from '../probe/probe-server.js';
import { SharedCounters } from '../runtime/shared-counters.js';
import { HostLimits } from '../vitals/host-limits.js';
import { TICK_MS } from '../vitals/loop-sample.js';
import { ProcessVitals } from '../vitals/process-vitals.js';
import { HeartbeatRouter } from './heartbeat-router.js';
import { nextBeat, towardsTick } from './beat-schedule.js';
import { LANE_CODES, LaneChangeLog } from './lane-change-log.js';
import { MainRest } from './main-rest.js';
import { mainThreadTimes } from './main-thread-times.js';
import { MainWatch } from './main-watch.js';
import {
  completed,
  keepRepeatable,
  tagsWith,
  type EngineSetup,
  type FromEngine,
  type LogLevel,
  type MainFacts,
  type ToEngine,
  wake,
  withVia,
} from './messages.js';
import { PartialListCheck } from './partial-list-check.js';
import { StallGrowth } from './stall-growth.js';
import { StrainEvidence } from './strain-evidence.js';

/** The engine polls the main loop, the lanes and its own delay at this interval while something needs attention. */
const POLL_MS = 50;
/** Polls are this far apart while the main loop moves and no probe runs, because wake-ups cost an idle process CPU. */
const POLL_MS_AT_REST = 200;
/** Polls are this far apart while the main loop is idle. It must be below `STALLED_MS`, or stalls are reported late. */
const POLL_MS_MAIN_IDLE = 500;
/** An engine in the main thread polls this rarely while no answer is due. It must be below a lane's `SILENT_MS_MAX`. */
const POLL_MS_IDLE = 1000;
/** The main loop counts as lagging only after this time, which is three of its ticks. */
const MAIN_GRACE_MS = 150;
/** A stall of the main loop is reported immediately once it has lasted this long. */
const STALLED_MS = 700;
/** If the engine's own timer is this late, a warning is logged, because the whole process was probably paused. */
const PAUSE_LOGGED_MS = 1000;
/** The first heartbeat waits this long at most to learn which incarnation the cluster knows. */
const WELCOME_MS_MAX = 1000;
/** A `leaving` or `left` heartbeat waits this long at most for an answer. */
const SAY_MS_MAX = 1000;
/** The final heartbeat waits this long for the other coordinators, because any that missed it would suspect a crash. */
const LAST_ANSWERS_MS_MAX = 250;
/** The first messages of at most this many coordinators may raise the incarnation. */
const FIRST_MESSAGES_MAX = 16;
/** At most this many log lines are queued for the main thread. */
const LOGS_WAITING_MAX = 32;

interface PendingBeat {
  readonly acknowledged: Deferred<boolean>;
  /** This resolves once no lane is waiting for an answer to the heartbeat. */
  readonly answered: Deferred<void>;
}

export class Engine {
  private readonly shared: SharedCounters;
  private readonly vitals: ProcessVitals;
  private readonly watch = new MainWatch({ markMs: TICK_MS, graceMs: MAIN_GRACE_MS, threadTimes: mainThreadTimes });
  private readonly rest = new MainRest();
  private readonly lanes: DirectLanes;
  private readonly router: HeartbeatRouter;
  private readonly prober: WitnessProber;
  private readonly warnings = new LogThrottle<'pause' | 'stall'>();
  private readonly welcomed = deferred();
  private readonly partialList = new PartialListCheck();
  private readonly growth: StallGrowth;
  private readonly strain: StrainEvidence;
  private readonly pendingBeats = new Map<number, PendingBeat>();
  /** Lists the coordinators that have told their known incarnation. It is null if an earlier engine has asked them. */
  private readonly spoken: Set<string> | null;
  private probeServer: ProbeServer | null = null;
  private state: Beat['state'] | 'stopped';
  private facts: MainFacts;
  private incarnation: number;
  private hasBeaten: boolean;
  private isStalled = false;
  private stalledSinceMs = 0;
  /** Holds the latest drain state that this engine has received. */
  private isDraining: boolean | null = null;
  private isRivalReported = false;
  private logsPosted: number;
  private firstMs = 0;
  private timer: Timer | undefined;
  private polling: Timer | undefined;
  private pollDueMs = 0;

  constructor(
    private readonly setup: EngineSetup,
    private readonly post: (message: FromEngine) => void,
    private readonly timers: Timers = systemTimers,
  ) {
    this.shared = new SharedCounters(setup.shared);
    this.growth = new StallGrowth(setup.heapLimitBytes ?? Infinity);
    this.strain = new StrainEvidence(this.shared, timers, post, setup.sessionGate);
    this.vitals = new ProcessVitals(new HostLimits(), setup.vitalsOf);
    this.state = setup.state;
    this.facts = setup.facts;
    this.incarnation = setup.incarnation;
    this.hasBeaten = setup.isResumed;
    this.logsPosted = this.shared.get('logsTaken');
    this.prober = new WitnessProber(this.shared, () => new Reach([this.facts.httpUrl, this.probeServer?.url ?? null]));
    this.spoken = setup.isResumed && this.isSettled ? null : new Set();
    const tls = new ClientTls(setup.tls, (reason) =>
      this.log('error', { reason }, `the certificates cannot be reloaded: the previous ones stay in use (${reason})`),
    );
    this.lanes = new DirectLanes({
      nodeId: setup.identity.nodeId,
      coordinators: setup.coordinators,
      wire: setup.wire,
      incarnation: () => this.incarnation,
      token: () => this.facts.token,
      tls: () => tls.connect(),
      shared: this.shared,
      timers,
      isOnBus: () => this.shared.get('laneInUse') === LANE_CODES.bus,
      kafkaPrefix: setup.kafkaPrefix,
      onKnown: (known, coordinatorId, isGone) => this.noteKnown(known, coordinatorId, isGone),
      onTried: () => this.noteTried(),
      onAck: (beat, result) => this.acknowledged(beat, result),
      onAnswered: (beat) => this.pendingBeats.get(beat.seq)?.answered.resolve(),
      onRefused: (coordinator, reason) =>
        this.log('warn', { coordinator, reason }, `${coordinator} refuses the direct lane of this node: ${reason}`),
      onProbe: (message, answer) => this.probe(message, answer),
      onDrain: (isDraining, reason) => this.drain(isDraining, reason),
      // An outlier message is dropped while the main loop is stalled, because it would expire before it is read.
      onOutlier: (message) => this.isStalled || post(message),
      onVia: (via) => note.noteVia(via),
    });
    const note = new LaneChangeLog({
      log: (level, facts, message) => this.log(level, facts, message),
      onChange: (lane) => this.shared.set('laneInUse', LANE_CODES[lane]),
    });
    this.router = new HeartbeatRouter({
      lanes: this.lanes,
      post,
      note,
      timers,
      intervalMs: setup.identity.intervalMs,
      onSent: () => void this.shared.add('sentDirect'),
      onFailed: () => void this.shared.add('failedDirect'),
    });
  }

  /** Opens the lanes and the probe port, and resolves after the first heartbeat was made. */
  async start(): Promise<void> {
    this.pollIn(POLL_MS);
    this.lanes.open();
    await this.listen();
    if (!this.hasBeaten) await this.awaitWelcome();
    if (this.state !== 'running' && this.state !== 'leaving') return;
    if (!this.hasBeaten) this.post({ kind: 'incarnation', incarnation: this.incarnation });
    this.firstMs = Math.floor(this.timers.nowMs());
    this.beat(this.firstMs);
  }

  receive(message: ToEngine): void {
    switch (message.kind) {
      case 'confirmed':
        this.facts = message.facts;
        this.strain.follow(message.facts);
        return this.router.confirmed(message.seq, message.reason, message.facts);
      case 'urgent':
        this.facts = keepRepeatable(message.facts);
        if (this.hasBeaten && this.state === 'running')
          this.router.handAtOnce(completed(this.makeBeat('running'), this.facts));
        return;
      case 'stack':
        return this.strain.sampled(message);
      case 'coordinators':
        return this.lanes.keepTo(message.urls);
      case 'say':
        return void this.say(message.beat).then(() => message.done && wake(message.done));
    }
  }

  /** Stops the engine without telling the cluster, as a crash would. */
  stop(): void {
    this.fallSilent();
    this.polling?.cancel();
    this.lanes.close();
    this.probeServer?.close();
  }

  /** Stops sampling stacks, because the process is about to exit. */
  noteExit(): void {
    this.strain.close();
  }

  private fallSilent(): void {
    this.strain.close();
    this.state = 'stopped';
    this.timer?.cancel();
    this.router.close();
    this.welcomed.resolve();
  }

  private async listen(): Promise<void> {
    const { probe } = this.setup;
    if (probe === null) return;
    try {
      const port = await ProbeServer.listen({
        ...probe,
        // A restarted engine listens on the port that earlier heartbeats have announced.
        port: this.shared.get('probePort') || (probe.port ?? 0),
        onMoved: (error, taken) => {
          if (!probe.port) return;
          this.log(
            'warn',
            { error: String(error) },
            `the probe port is ${taken} and not ${probe.port}, which cannot be opened: a firewall may block probes, so that a crash is noticed late. Give each process of a host its own port`,
          );
        },
        answer: () => this.probeAnswer(),
        onServed: () => void this.shared.add('probesServed'),
      });
      if (this.state === 'stopped') return port.close();
      this.probeServer = port;
      this.shared.set('probePort', port.port);
    } catch (error) {
      this.log(
        'warn',
        { host: probe.host, error: String(error) },
        'the probe port cannot be opened: others will probe only the HTTP port',
      );
    }
  }

  private probeAnswer(): string {
    return JSON.stringify({
      v: 1,
      nodeId: this.setup.identity.nodeId,
      incarnation: this.incarnation,
      mainLagMs: this.watch.lagMs,
    });
  }

  private async awaitWelcome(): Promise<void> {
    if (this.lanes.count === 0 || this.isSettled) return;
    const limit = this.timers.wakeAfter(WELCOME_MS_MAX, () => this.welcomed.resolve());
    await this.welcomed.promise;
    limit.cancel();
  }

  /** Sends a heartbeat and schedules the next without waiting for answers, so that a slow lane delays nothing. */
  private beat(dueMs: number): void {
    if (this.state !== 'running' && this.state !== 'leaving') return;
    this.router.hand(this.makeBeat(this.state), dueMs);
    this.hasBeaten = true;
    const nowMs = this.timers.nowMs();
    const { intervalMs } = this.setup.identity;
    if (this.setup.beatsTogether === true) this.firstMs = towardsTick(this.firstMs, intervalMs);
    const next = nextBeat({ firstMs: this.firstMs, intervalMs }, dueMs, nowMs);
    if (next.missed > 0) this.shared.add('missed', next.missed);
    this.timer = this.timers.wakeAfter(next.atMs - Math.floor(nowMs), () => this.beat(next.atMs));
  }

  private makeBeat(state: Beat['state']): Beat {
    const { httpUrl, vitals } = this.facts;
    return {
      ...this.setup.identity,
      incarnation: this.incarnation,
      seq: this.shared.add('seq'),
      sentMonoMs: this.timers.nowMs(),
      sentUnixMs: this.timers.nowUnixMs(),
      state,
      tags: tagsWith(withVia(this.setup.identity.tags, this.lanes.via), this.facts),
      httpUrl,
      probeUrl: this.probeServer?.url ?? null,
      mainLagMs: this.watch.lagMs,
      ...this.strain.finding,
      ...this.growth.finding,
      vitals: {
        ...this.vitals.read(),
        ...vitals,
        eventLoopDelayMs: Math.max(vitals.eventLoopDelayMs, this.watch.lagMs),
      },
    };
  }

  private pollIn(delayMs: number): void {
    this.polling?.cancel();
    this.pollDueMs = this.timers.nowMs() + delayMs;
    this.polling = this.timers.wakeAfter(delayMs, () => this.poll());
  }

  /**
   * Makes the next poll come soon. A poll that is due even sooner is kept, so that the delay it measures is not lost.
   */
  private pollSoon(withinMsMax = POLL_MS): void {
    if (this.pollDueMs > this.timers.nowMs() + withinMsMax) this.pollIn(withinMsMax);
  }

  private choosePollMs(): number {
    if (!this.setup.watchesMain) return this.lanes.isAnswerOwed ? POLL_MS_AT_REST : POLL_MS_IDLE;
    return this.rest.poll(this.shared.get('mainMark'), this.shared.get('mainIdleMs'))
      ? POLL_MS_MAIN_IDLE
      : POLL_MS_AT_REST;
  }

  private poll(): void {
    // The fired timer is forgotten, because cancelling it in `pollIn` would only cost time.
    this.polling = undefined;
    const nowMs = this.timers.nowMs();
    const lateMs = Math.max(0, nowMs - this.pollDueMs);
    this.prober.noteLate(lateMs);
    this.pollIn(this.prober.isProbing ? POLL_MS : untilTickMs(this.choosePollMs(), nowMs));
    this.lanes.poll(nowMs, lateMs);
    if (!this.setup.watchesMain) return;
    if (lateMs >= PAUSE_LOGGED_MS)
      this.warnRarely(
        'pause',
        { pausedMs: Math.round(lateMs) },
        nowMs,
        `this process did not run for ${seconds(lateMs)}: it was stopped, or its host had no time for it`,
      );
    const lagMs = this.watch.poll(this.shared.get('mainMark'), nowMs, lateMs);
    // Polls are timed so that one falls on the moment at which the stall has to be reported.
    if (this.watch.isOverdue) this.pollSoon(lagMs < STALLED_MS ? Math.min(POLL_MS, STALLED_MS - lagMs + 1) : POLL_MS);
    this.shared.set('mainLagMs', Math.round(lagMs));
    this.strain.tick(lagMs, nowMs);
    if (this.strain.isSampling) this.pollSoon();
    if (this.growth.tick(lagMs > 0) && this.hasBeaten && this.state === 'running')
      this.router.handAtOnce(this.makeBeat(this.state));
    if (this.isStalled ? lagMs > 0 : lagMs < STALLED_MS) return;
    this.isStalled = !this.isStalled;
    if (this.isStalled) this.stalledSinceMs = nowMs - lagMs;
    else
      this.warnRarely(
        'stall',
        { stoodStillMs: Math.round(nowMs - this.stalledSinceMs) },
        nowMs,
        `the main loop stood still for ${seconds(nowMs - this.stalledSinceMs)}: the cluster gives no new work to a node that stands still`,
      );
    if (this.hasBeaten && (this.state === 'running' || this.state === 'leaving'))
      this.router.handAtOnce(this.makeBeat(this.state));
  }

  /**
   * Sends a `leaving` or `left` heartbeat. Lanes close only after the answer, so that this does not look like a crash.
   */
  private async say(beat: Beat): Promise<void> {
    this.state = beat.state;
    const isLast = beat.state === 'left';
    if (isLast) this.fallSilent();
    const wasAccepted = this.lanes.count > 0 && (await this.answerTo(beat, isLast));
    this.shared.add(wasAccepted ? 'sentDirect' : 'failedDirect');
    if (isLast) this.lanes.close();
    this.post({ kind: 'said', seq: beat.seq, wasAccepted });
  }

  private async answerTo(beat: Beat, isLast: boolean): Promise<boolean> {
    const pending: PendingBeat = { acknowledged: deferred<boolean>(), answered: deferred() };
    const limit = this.timers.wakeAfter(SAY_MS_MAX, () => pending.acknowledged.resolve(false));
    this.pendingBeats.set(beat.seq, pending);
    this.router.sendOnLanes(beat);
    const wasAccepted = await pending.acknowledged.promise;
    limit.cancel();
    if (isLast && wasAccepted) await withinMs(pending.answered.promise, LAST_ANSWERS_MS_MAX, { timers: this.timers });
    this.pendingBeats.delete(beat.seq);
    return wasAccepted;
  }

  private acknowledged(beat: Beat, result: BeatResult): void {
    this.pendingBeats.get(beat.seq)?.acknowledged.resolve(result.outcome !== 'rejected');
    // Control characters are removed, because the warning quotes other members' tags. It is logged before the line
    // about the lane, because that line makes the preload print its summary.
    if (result.warning !== undefined) this.log('warn', { isMixed: true }, result.warning.replaceAll(/\p{C}/gu, ' '));
    this.router.acknowledged(beat, result);
    if (this.shared.get('laneInUse') !== LANE_CODES.direct) return;
    const warning = this.partialList.poll(this.lanes.count, this.lanes.coordinatorCount, this.timers.nowMs());
    if (warning !== null) this.log('warn', {}, warning);
  }

  private get isSettled(): boolean {
    return this.shared.get('incarnationSettled') === 1;
  }

  /**
   * Takes the incarnation that a coordinator knows. Each coordinator's first report may raise ours, because a lagging
   * coordinator knows less. A greater number in a later report means that another process uses this node id.
   */
  private noteKnown(known: number | null, coordinatorId: string, isGone: boolean): void {
    const isFirstMessage =
      this.spoken !== null && !this.spoken.has(coordinatorId) && this.spoken.size < FIRST_MESSAGES_MAX;
    if (isFirstMessage) this.spoken.add(coordinatorId);
    if (isGone && known !== null && known > this.incarnation && this.hasBeaten) return this.outlive(known);
    if (isFirstMessage && !this.isRivalReported) this.settle(known);
    else if (known !== null && known > this.incarnation && !this.isRivalReported) {
      this.isRivalReported = true;
      this.log(
        'error',
        { incarnation: this.incarnation, known },
        'another process uses this node id: give each its own node.id',
      );
    }
  }

  /**
   * Takes a new incarnation after a newer process with this node id has ended, so that its end is not taken for ours.
   */
  private outlive(ended: number): void {
    if (this.state !== 'running') return;
    const own = this.incarnation;
    this.isRivalReported = false;
    this.renumber(incarnationAfter(ended, this.timers.nowUnixMs(), Math.random()));
    this.log(
      'warn',
      { own, ended, incarnation: this.incarnation },
      'another process that used this node id has ended: this one is the member again. Give each its own node.id',
    );
  }

  /** Ends the wait for welcomes once every reachable coordinator has answered. */
  private noteTried(): void {
    if (this.isSettled && this.lanes.haveAllTried) this.welcomed.resolve();
  }

  private settle(known: number | null): void {
    this.shared.set('incarnationSettled', 1);
    const own = this.incarnation;
    const next = incarnationBeyond({ own, known, hasBeaten: this.hasBeaten });
    if (next === own) return;
    this.renumber(next);
    this.log(
      'warn',
      { own, known },
      'the cluster knows a later incarnation of this node (was a clock set back?): continuing with a higher one',
    );
  }

  /** Continues with a new incarnation, whose sequence numbers start again. */
  private renumber(incarnation: number): void {
    this.incarnation = incarnation;
    this.shared.set('seq', 0);
    this.lanes.greet();
    if (this.hasBeaten) this.post({ kind: 'incarnation', incarnation });
  }

  private drain(isDraining: boolean, reason: string): void {
    if (isDraining === this.isDraining) return;
    this.isDraining = isDraining;
    this.post({ kind: 'drain', isDraining, reason });
  }

  private probe(
    { id, target, timeLimitMs }: Extract<CoordinatorMessage, { kind: 'probe' }>,
    answer: (message: AgentMessage) => boolean,
  ): void {
    this.pollSoon();
    void this.prober.runProbe(target, timeLimitMs).then((finding) => {
      if (finding !== null && !answer({ v: 1, kind: 'probed', id, ...finding })) this.shared.add('laneMessagesDropped');
    });
  }

  /** Logs a warning about a pause or a stall, each kind at most once a minute. */
  private warnRarely(kind: 'pause' | 'stall', facts: object, nowMs: number, message: string): void {
    const suppressed = this.warnings.admit(kind, nowMs)?.suppressed;
    if (suppressed !== undefined)
      this.log(
        'warn',
        { ...facts, untold: suppressed },
        suppressed === 0 ? message : `${message} (and ${suppressed} times since the last such message)`,
      );
  }

  /**
   * Posts a log line to the main thread. Lines beyond the limit are dropped, because a stalled main loop reads none.
   */
  private log(level: LogLevel, facts: object, message: string): void {
    if (this.logsPosted - this.shared.get('logsTaken') >= LOGS_WAITING_MAX) return;
    this.logsPosted += 1;
    this.post({ kind: 'log', level, facts, message });
  }
}

const seconds = (ms: number): string => `${(ms / 1000).toFixed(1)} s`;
