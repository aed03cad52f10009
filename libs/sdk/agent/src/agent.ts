/**
 * Makes a service a member: sends a heartbeat with vitals each interval, and announces when it leaves.
 *
 * The engine makes the heartbeats off the main loop. This file does what needs the main thread: the bus, the
 * application's checks and the leave messages. It does not judge health. Once constructed, the agent never throws into
 * the service: an unreachable cluster is only logged.
 */
import { hostname } from 'node:os';
import { onTimers, type Timers, timersIn } from '@muster/base';
import {
  type Beat,
  type CallReport,
  type CheckResult,
  type Ending,
  type Faulted,
  type Logger,
  type MessageBus,
  type Unreached,
} from '@muster/contracts';
import {
  type LeadFunction,
  type Leadership,
  type LeadOptions,
  type Lease,
  type LeaseClient,
  leaseClientOverHttp,
  type LeaseOptions,
  type LockStore,
  lockStoreOf,
  type LockStoreOptions,
  type RunCoordinator,
  runCoordinatorOf,
  type WaitOptions,
} from '@muster/leasing';
import { ClientTls } from '@muster/net';
import { agentMetrics, type AgentMetrics } from './heartbeats/agent-metrics.js';
import { BusLane } from './heartbeats/bus-lane.js';
import { BusSender } from './heartbeats/bus-sender.js';
import { ConsumerHealth } from './consumers/consumer-health.js';
import type {
  ConsumerPort,
  ConsumerWatch,
  KafkaJsConsumer,
  WatchableConsumer,
  WatchOptions,
} from './consumers/port.js';
import { watchesOf } from './consumers/member-watches.js';
import type { Watches } from './consumers/watches.js';
import { CoordinatorList } from './lane/coordinator-list.js';
import { coordinatorSourceOf } from './identity/coordinator-source.js';
import { deferred } from './runtime/deferred.js';
import { EngineHost } from './engine/engine-host.js';
import { completed, type EngineSetup, type FromEngine, type MainFacts, TOO_LATE } from './engine/messages.js';
import { RUNS_FROM_SOURCE } from './engine/worker-program.js';
import { type ExitingMember, reportExit, reportOwnExit } from './exits/exit-reporter.js';
import { fixedSetup } from './heartbeats/engine-setup.js';
import { firstBeat, requireTls, requireValid } from './heartbeats/first-beat.js';
import { safely } from './hooks/guards.js';
import { type HeldNodeId, heldOrGiven } from './identity/held-node-id.js';
import { serviceOf } from './identity/origin.js';
import { defaultNodeId, incarnationAt, incarnationBeyond } from './identity/incarnation.js';
import { KafkaBeats } from './heartbeats/kafka-beats.js';
import { LastBeats, logDeparture } from './heartbeats/last-beats.js';
import { Listeners } from './heartbeats/listeners.js';
import { loggerOf } from './runtime/logger.js';
import { MainFactsSource, type Refusals } from './heartbeats/main-facts.js';
import { type AgentOptions, type DrainListener, intervalMsOf, kafkaOf, SWITCHED_OFF } from './options/options.js';
import { announceAgent, ignoredStopIn, lateIdentityIn, seedsIn } from './identity/preloaded.js';
import type { RequestSource } from './requests/requests.js';
import { requireDestination, requireOptions, warningsAbout } from './options/require-options.js';
import { SharedCounters } from './runtime/shared-counters.js';
import { sharedPortWarning } from './identity/shared-port.js';
import type { AnyCheck, CheckOptions } from './vitals/checks.js';
import { quoteMessage } from './redaction/error-texts.js';

type State = 'idle' | 'starting' | 'running' | 'leaving' | 'left' | 'stopped';

/** `leave` waits this long at most for the functions of `lead` to end, after their grace periods are over. */
const LEADING_LIMIT_MS = 5000;

export class Agent {
  readonly intervalMs: number;
  private currentIncarnation: number;
  private state: State = 'idle';
  private leaveUnderway: Promise<void> | null = null;
  /** The main thread copies this heartbeat when it has to make a heartbeat without the engine. */
  private latest: Beat;
  private facts: MainFacts;
  private watches: Watches | null = null;
  private readonly begun = deferred();
  private readonly lastBeats: LastBeats;
  private readonly listeners: Listeners;
  private readonly coordinators: CoordinatorList;
  private readonly logger: Logger;
  private readonly metrics: AgentMetrics;
  private readonly shared = new SharedCounters();
  private readonly source: MainFactsSource;
  private readonly bus: BusSender;
  private readonly kafka: KafkaBeats | null;
  private readonly id: HeldNodeId;
  private readonly engine: EngineHost;
  private readonly options: AgentOptions;
  private readonly leases: LeaseClient;
  private readonly timers: Timers;

  constructor(given: AgentOptions) {
    const options = (this.options = given?.enabled === false ? SWITCHED_OFF : given);
    requireOptions(options);
    this.timers = timersIn(options);
    this.intervalMs = intervalMsOf(options);
    const kafka = kafkaOf(options);
    requireDestination(options);
    requireTls(options);
    this.currentIncarnation = incarnationAt(this.timers.nowUnixMs(), Math.random());
    this.logger = loggerOf(options.logger ?? undefined, () => this.nodeId);
    this.coordinators = new CoordinatorList({
      ...onTimers(this.timers),
      source: coordinatorSourceOf(options, this.logger),
      isShort: () => this.shared.get('lanesOpen') < this.shared.get('lanesWanted'),
      isDirect: () => this.shared.get('isDirect') === 1,
      onChange: (urls) => this.engine.post({ kind: 'coordinators', urls }),
      logger: this.logger,
    });
    this.source = new MainFactsSource(options, this.logger, this.shared);
    this.facts = { ...this.source.known(), vitals: { eventLoopDelayMs: 0, errorRate: 0, checks: [] } };
    const draft = firstBeat(
      options.nodeId ?? defaultNodeId(options.service, hostname()),
      this.intervalMs,
      this.currentIncarnation,
      options,
    );
    requireValid(completed(draft, this.facts));
    this.metrics = agentMetrics(options.metrics, this.shared);
    this.kafka = kafka && new KafkaBeats(kafka, this.logger, () => this.shared.get('kafkaAllowed') === 1);
    const bus = options.bus ?? this.kafka;
    this.bus = new BusSender(bus && new BusLane(bus, this.intervalMs, this.timers), this.metrics, this.shared);
    this.listeners = new Listeners(options, this.logger, () => this.currentIncarnation);
    this.engine = new EngineHost({
      useWorker: options.worker ?? !RUNS_FROM_SOURCE,
      holdsProcess: seedsIn(options) === undefined,
      timers: this.timers,
      shared: this.shared,
      logger: this.logger,
      setup: () => this.setup(),
      onMessage: (message) => this.take(message),
      onDeath: () => {
        this.metrics.workerDied();
        if (this.facts.httpUrl === null) this.leases.doubt('the probe port has closed, which looks like a crash');
      },
    });
    this.lastBeats = new LastBeats(this.engine, (beat) => this.bus.send(beat), this.timers);
    this.leases = this.leaseClient();
    announceAgent(options);
    // The node id is locked last, so that a constructor that throws leaves no id locked.
    this.id = lateIdentityIn(options)?.id ?? heldOrGiven(options.nodeId ?? undefined, options.service);
    this.latest = draft;
    for (const warning of warningsAbout(options)) this.logger.warn({}, warning);
    this.source.checks.onCriticalChange = (result) => this.reportAtOnce(result);
    if (options === SWITCHED_OFF) this.stop();
    else this.instrument();
  }

  get nodeId(): string {
    return this.id.nodeId;
  }

  /** True once a coordinator has accepted this node's token and a heartbeat was sent. It stays true in outages. */
  get isAdmitted(): boolean {
    const { coordinators } = this.options;
    if (this.options === SWITCHED_OFF) return true;
    if (typeof coordinators !== 'function' && coordinators?.length === 0) return this.bus.hasSent;
    return this.shared.get('laneOpens') > 0 && (this.bus.hasSent || this.shared.get('sentDirect') > 0);
  }

  /** The incarnation numbers this start of the node. It is raised if the cluster knows a greater number. */
  get incarnation(): number {
    return this.currentIncarnation;
  }

  /** True while an operator has drained the node, which means that the node should take no new work. */
  get isDraining(): boolean {
    return this.listeners.isDraining;
  }

  /** Calls `listener` whenever an operator drains the node or cancels the drain. Returns a function to remove it. */
  onDrain(listener: DrainListener): () => void {
    return this.listeners.onDrain(listener);
  }

  /** Starts the heartbeats, and resolves once the first heartbeat was made. Further calls do nothing. */
  async start(): Promise<void> {
    if (this.state !== 'idle') return;
    this.state = 'starting';
    this.latest = { ...this.latest, nodeId: this.nodeId };
    this.facts = { ...this.facts, ...this.source.known() };
    this.source.checks.runAll();
    const warning = sharedPortWarning(this.options.service, this.facts.httpUrl);
    if (warning !== null) this.logger.warn({}, warning);
    this.adoptKnownIncarnation();
    await this.coordinators.start();
    if (this.state === 'starting') this.engine.start();
    await this.begun.promise;
  }

  /**
   * Announces on every lane that the node is leaving. Heartbeats continue in that state until `leave`.
   * Resolves once the functions of `lead` have finished, or their `graceMs` is over.
   */
  async announceLeaving(): Promise<void> {
    this.leases.leave();
    if (this.state === 'starting') this.stop();
    if (this.state === 'running') {
      this.state = 'leaving';
      await this.lastBeats.send(this.lastBeat('leaving'));
    }
    await this.leases.finished();
  }

  /** Announces that the node leaves, and sends its final heartbeat. Resolves in bounded time even without an answer. */
  leave(): Promise<void> {
    this.leaveUnderway ??= this.leaveOnce();
    return this.leaveUnderway;
  }

  /** Leaves the cluster in an `exit` handler, blocking up to 0.5 s for an answer. Needs the option `worker`. */
  leaveSync(): void {
    if (this.state === 'running' || this.state === 'leaving') this.lastBeats.sendAndWait(this.lastBeat('left'));
    this.stop();
  }

  /** Stops the agent without telling the cluster, as a crash would. The signals of its leases are aborted first. */
  stop(): void {
    this.leases.stop(this.options === SWITCHED_OFF ? 'the agent has enabled: false' : 'the agent has stopped');
    this.close();
  }

  /** Tells the coordinators how the program of `vitalsOf` has ended. Call it before `stop`. Never rejects. */
  reportExit(ending: Ending): Promise<void> {
    this.leases.doubt('this agent has reported an exit');
    return reportExit(this.exiting(), ending);
  }

  /** Waits until this instance holds the named lease. Lease names are separate for each service. */
  lease(name: string, options?: WaitOptions): Promise<Lease> {
    return this.leases.lease(name, options);
  }

  /**
   * Takes the lease without waiting, or returns null if it is held or this instance leaves. Rejects if no majority of
   * the coordinators answers in 10 s.
   */
  tryLease(name: string, options?: LeaseOptions): Promise<Lease | null> {
    return this.leases.tryLease(name, options);
  }

  /**
   * Calls `work` each time that this instance gets the lease, and releases it after `work` has ended. Until `leave`.
   * While it fails a critical check, is drained or keeps failing its runs, it gives way to a member that serves.
   */
  lead(name: string, work?: LeadFunction, options?: LeadOptions): Leadership {
    return this.leases.lead(name, work, options);
  }

  /** Returns an object for node-cron's `setRunCoordinator`, with which only one instance runs each tick. */
  runCoordinator(): RunCoordinator {
    return runCoordinatorOf(this.leases);
  }

  /** Returns a lock store for `@nestjs/locks` that is backed by leases. */
  lockStore(options?: LockStoreOptions): LockStore {
    return lockStoreOf(this.leases, options);
  }

  /**
   * Adds a check that counts in the health score. While a critical one fails, the member gets no requests. A check that
   * exceeds its time limit has failed. Returns a function that removes it.
   */
  registerCheck(name: string, run: AnyCheck, options: CheckOptions = {}): () => void {
    return this.source.checks.register(name, run, this.intervalMs, options);
  }

  /** Gateways pass a function that lists the members they cannot connect to. Each heartbeat carries that list. */
  reportUnreached(source: () => readonly Unreached[]): void {
    this.source.unreached = source;
  }

  /** Gateways pass a function that lists the members with failing or slow answers. Each heartbeat carries that list. */
  reportFaulted(source: () => readonly Faulted[]): void {
    this.source.faulted = source;
  }

  /** Coordinators and gateways pass functions that list what they refuse. Each heartbeat carries those lists. */
  reportRefusals(sources: Refusals): void {
    this.source.refusals = sources;
  }

  /** Gateways pass a function that lists their calls. Heartbeats carry that list in place of the counted calls. */
  reportCalls(source: () => CallReport[]): void {
    this.source.instrumentation.calls = source;
  }

  /** Counts the requests of this server. If no server is ever given, every HTTP/1 server of the process is counted. */
  countRequests(server: RequestSource): void {
    this.source.instrumentation.requests.count(server);
  }

  /** Counts a message that the application has handled. The handlers of NestJS's microservices are counted without it. */
  countMessage(ok: boolean, handler?: string, error?: unknown): void {
    this.source.instrumentation.requests.countMessage(ok, handler, error);
  }

  /** Counts an operation of the application. Once this is called, requests and messages are no longer counted. */
  operation(ok: boolean): void {
    this.source.operations.add(ok);
  }

  /** Makes this member DEGRADED while a consumer of kafkajs is stuck. Call it before `consumer.run()`. */
  watchConsumer(consumer: KafkaJsConsumer, options?: WatchOptions): ConsumerWatch;
  /** Watches a consumer of `@platformatic/kafka` or of Confluent's client. Confluent's needs the option `group`. */
  watchConsumer(consumer: WatchableConsumer, options?: WatchOptions): ConsumerWatch;
  watchConsumer(consumer: WatchableConsumer, options: WatchOptions = {}): ConsumerWatch {
    return this.consumers().consumer(consumer, options);
  }

  /** Watches a consumer of any other client. The application reports the consumer's activity to the returned port. */
  consumerPort(group: string, options: WatchOptions = {}): ConsumerPort {
    return this.consumers().port(group, options);
  }

  /** Returns a `subscribe` function for Muster's own bus, whose subscriptions are watched like consumers. */
  watchBus(bus: MessageBus, options: WatchOptions = {}): MessageBus['subscribe'] {
    return this.consumers().bus(bus, options);
  }

  /** Returns the health of the consumers that this agent watches, for use in a liveness probe. */
  get consumerHealth(): ConsumerHealth {
    return ConsumerHealth.of(this.consumers());
  }

  private instrument(): void {
    ignoredStopIn(this.options)?.addEventListener('abort', () => safely(() => this.beatAtOnce(this.source.known())));
    this.source.instrumentation.start(this, {
      onExit: (ending) => reportOwnExit(this.exiting(), ending, this.engine),
      latestBeat: () => this.latest,
      onHeapNear: () => this.beatAtOnce({ nearLimits: this.source.instrumentation.nearLimits() }),
    });
  }

  private exiting(): ExitingMember {
    const { nodeId, incarnation, state, coordinators, options } = this;
    const { tags } = this.latest;
    return { nodeId, incarnation, tags, state, coordinators, options, token: this.source.known().token };
  }

  private close(): void {
    this.state = 'stopped';
    this.engine.stop();
    this.coordinators.close();
    this.source.close();
    this.watches?.close();
    this.kafka?.close();
    this.id.release();
    this.begun.resolve();
  }

  private leaseClient(): LeaseClient {
    return leaseClientOverHttp({
      ...onTimers(this.timers),
      holder: () => ({ ...serviceOf(this.latest), nodeId: this.nodeId, incarnation: this.currentIncarnation }),
      impairment: () => this.impairment(),
      errorMessages: this.options.errorMessages,
      quoteMessage,
      coordinators: () => this.coordinators.urlsInUse,
      token: () => this.source.known().token,
      tls: new ClientTls(this.options.tls),
      logger: this.logger,
    });
  }

  private impairment(): 'check' | 'drain' | null {
    if (this.isDraining) return 'drain';
    return this.source.checks.results().some(({ ok, critical }) => critical === true && !ok) ? 'check' : null;
  }

  private consumers(): Watches {
    return (this.watches ??= watchesOf({
      nodeId: () => this.nodeId,
      logger: this.logger,
      tls: this.options.tls,
      coordinators: () => this.coordinators.urlsInUse,
      token: () => this.facts.token,
      leave: () => this.leave(),
      registerCheck: (name, check) => this.source.checks.registerOwn(name, check, this.intervalMs),
      sendCheck: (name) => void this.source.checks.refresh(name).then(() => this.beatAtOnce()),
    }));
  }

  private reportAtOnce({ name, ok, detail = 'no reason given' }: CheckResult): void {
    // A failing check is no warning while the program leaves, because it closes its port and connections then.
    const level = ok || this.state === 'leaving' ? 'info' : 'warn';
    this.logger[level]({ check: name }, `the critical check '${name}' ${ok ? 'passes again' : `fails: ${detail}`}`);
    this.beatAtOnce();
    this.leases.healthChanged();
  }

  private beatAtOnce(changed: Partial<MainFacts> = {}): void {
    this.facts = { ...this.facts, ...changed, vitals: { ...this.facts.vitals, checks: this.source.checks.results() } };
    if (this.state === 'running') this.engine.post({ kind: 'urgent', facts: this.facts });
  }

  private setup(): Omit<EngineSetup, 'watchesMain' | 'shared' | 'wire'> {
    return {
      ...fixedSetup(this.latest, this.facts, this.options),
      incarnation: this.currentIncarnation,
      isResumed: this.state !== 'starting',
      state: this.state === 'leaving' || this.state === 'left' ? this.state : 'running',
      facts: this.facts,
      coordinators: this.coordinators.urls,
    };
  }

  private adoptKnownIncarnation(): void {
    const { knownIncarnation } = this.options;
    if (knownIncarnation === undefined) return;
    this.shared.set('incarnationSettled', 1);
    this.currentIncarnation = incarnationBeyond({
      own: this.currentIncarnation,
      known: knownIncarnation(),
      hasBeaten: false,
    });
  }

  private take(message: FromEngine): void {
    switch (message.kind) {
      case 'draft':
        return void this.publish(message.beat, message.dueMonoMs).catch(() => this.metrics.failedByBus());
      case 'incarnation':
        this.currentIncarnation = message.incarnation;
        return this.listeners.emitIncarnation();
      case 'drain':
        this.listeners.emitDrain(message.isDraining, message.reason);
        return this.leases.healthChanged();
      case 'outlier':
        return this.source.instrumentation.readiness?.follow(message);
      case 'pool-probed':
        return this.source.instrumentation.pool.probed(message.probeId, message.waitMs);
      case 'said':
        return this.lastBeats.answered(message.seq, message.wasAccepted);
      case 'log':
        this.shared.add('logsTaken');
        return this.logger[message.level](message.facts, message.message);
    }
  }

  /** Completes a heartbeat and sends it by the bus. If that fails, the engine is told and uses the direct lanes. */
  private async publish(draft: Beat, dueMonoMs: number): Promise<void> {
    if (this.state === 'starting') this.state = 'running';
    this.begun.resolve();
    const nowMs = this.timers.nowMs();
    // A draft that has waited for a stalled main loop is dropped, because the direct lanes have already sent it.
    const isOld = nowMs - draft.sentMonoMs > this.intervalMs;
    const isOverruled = this.state !== 'running' && draft.state !== this.state;
    if (isOld || isOverruled)
      return this.engine.post({ kind: 'confirmed', seq: draft.seq, reason: TOO_LATE, facts: this.facts });
    this.facts = this.source.take(Math.max(0, nowMs - dueMonoMs));
    this.latest = completed(draft, this.facts);
    const facts = this.facts;
    this.engine.post({ kind: 'confirmed', seq: draft.seq, reason: await this.bus.send(this.latest), facts });
  }

  private async leaveOnce(): Promise<void> {
    await this.announceLeaving();
    await this.leases.stoppedLeading(LEADING_LIMIT_MS);
    if (this.state !== 'leaving') return;
    this.state = 'left';
    const wasAccepted = await this.lastBeats.send(this.lastBeat('left'));
    logDeparture(this.logger, this.currentIncarnation, wasAccepted);
    // The leases are put in doubt but are still renewed, because the application may go on working after it has left.
    if (wasAccepted) this.leases.left();
    else this.leases.doubt('the cluster has not heard of the leave, and may take it for a crash');
    this.close();
  }

  /** Makes a leaving heartbeat on the main thread, because leaving must not wait for a slow or dead engine. */
  private lastBeat(state: 'leaving' | 'left'): Beat {
    const beat = completed(this.latest, this.source.takeLast());
    return { ...beat, incarnation: this.currentIncarnation, seq: this.shared.add('seq'), state };
  }
}
