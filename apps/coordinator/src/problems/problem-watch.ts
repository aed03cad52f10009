/**
 * Evaluates problems once a second, and runs the notifiers. The leader writes the agreed problem state. Nothing can
 * be agreed without a majority, so each coordinator tracks the loss of the majority in a state on its own disk.
 */
import { LogThrottle, type Timers, withinMs } from '@muster/base';
import {
  type ClusterProblems,
  isOfOwnService,
  type Logger,
  type Problem,
  type RecordingPage,
  type TeamLink,
  type TestNotificationResult,
} from '@muster/contracts';
import { takersOf } from '@muster/membership';
import {
  fillLinks,
  type Finding,
  type LinkSubject,
  listed,
  listedSilences,
  MAJORITY_KEY,
  muteOf,
  openKeys,
  Routing,
  type Sender,
  StepState,
  takeFindings,
  withMeasuringTimes,
  withSilences,
} from '@muster/problems';
import type { Registry } from 'prom-client';
import type { PageQuery, ProblemInputs } from '../recording/problem-inputs.js';
import { AliveCalls } from './alive-calls.js';
import { EvaluationPace } from './evaluation-pace.js';
import { Notifier } from './notifier.js';
import { ObservedTime } from './observed-time.js';
import { type AskProblems, PeerTrouble } from './peer-trouble.js';
import { ProblemTracker } from './problem-tracker.js';
import { factsOf, type Sources, whileNotCounted, withoutMajority } from './facts.js';
import { observeProblems } from './problem-metrics.js';
import { proxyFaults } from '@muster/net';
import { receiversOf } from '../receivers/receivers.js';
import type { NotifySettings } from '../receivers/settings.js';
import { AgreedProblemStore } from './problem-store.js';
import { SavedProblemStore } from './saved-problem-store.js';

export interface ProblemWatchOptions extends Sources {
  readonly nodeId: string;
  /** This coordinator's own data folder. */
  readonly folder: string;
  readonly inputs: ProblemInputs;
  readonly notify: NotifySettings;
  readonly askProblems: AskProblems;
  readonly clock: Timers;
  readonly logger: Logger;
  readonly metrics: Registry;
}

const TICK_MS = 1000;
/** Longer than an election, and than coordinators that are stopped together wait for each other. */
const ALONE_MS = 6000;
/** Longer than a restarted coordinator needs to catch up, and than one slow write is held against it. */
const NOT_COUNTED_MS = 20_000;
/** Shorter than a gateway's timeout for an operator action. */
const TEST_MS_MAX = 5000;
/** A message that is under way at shutdown gets this long, so that the next leader need not repeat it. */
const LAST_MESSAGE_MS = 1500;

const formatTime = (unixMs: number): string => new Date(unixMs).toISOString();

export class ProblemWatch {
  readonly agreed: ProblemTracker;
  private readonly alone: ProblemTracker;
  private readonly saved: SavedProblemStore;
  private readonly notifiers: readonly Notifier[];
  private readonly alive: readonly AliveCalls[];
  private readonly startedUnixMs: number;
  private leadsSinceUnixMs: number;
  /** Built when a tick first needs it. */
  private routing: Routing | null = null;
  private readonly timeAlone = new ObservedTime(TICK_MS);
  private readonly timeNotCounted = new ObservedTime(TICK_MS);
  private notCountedSinceUnixMs: number | null = null;
  private notCountedMs = 0;
  private readonly peerTrouble: PeerTrouble;
  private readonly aloneState = new StepState();
  private timer: { cancel(): void } | null = null;
  private readonly pace = new EvaluationPace();
  private readonly errors = new LogThrottle();

  /** Must not end the process: every next leader would hit the same error, and membership would stop. */
  private readonly onError = (error: unknown): void => {
    if (this.errors.admit('look', this.options.clock.nowMs()) !== null)
      this.options.logger.error({ err: error }, 'problems could not be evaluated or sent');
  };

  constructor(private readonly options: ProblemWatchOptions) {
    const { cluster, notify, inputs, clock, logger, metrics } = options;
    const receivers = receiversOf(notify);
    if (receivers.length > 0) for (const fault of proxyFaults()) logger.error({}, `notifications may fail: ${fault}`);
    this.agreed = new ProblemTracker({ logger, stepState: inputs.state, store: new AgreedProblemStore(cluster) });
    this.peerTrouble = new PeerTrouble(options.askProblems);
    this.saved = new SavedProblemStore(options.folder, logger);
    this.alone = new ProblemTracker({ logger, stepState: this.aloneState, store: this.saved });
    this.startedUnixMs = this.leadsSinceUnixMs = clock.nowUnixMs();
    const counter = observeProblems(metrics, {
      open: () => (this.leads ? [...this.view().problems, ...inputs.state.omitted] : null),
      silences: () => (this.leads ? listedSilences(this.agreed.state, clock.nowUnixMs()) : []),
      waiting: () => this.notifiers.map(({ status, waitingCount }) => [status.name, waitingCount]),
    });
    const { onError } = this;
    const sender = (omittedCount: number): Sender => this.sender(omittedCount);
    const isRouted = receivers.some(({ route }) => route !== undefined);
    this.notifiers = receivers.map(
      (receiver) =>
        new Notifier({
          receiver,
          settings: notify,
          sender,
          clock,
          logger,
          onError,
          count: counter(receiver.name),
          select: isRouted ? (problem) => this.currentRouting().select(receiver.name, problem) : undefined,
          findOwners: (notification) => this.currentRouting().findOwners(notification),
        }),
    );
    const { aliveUrl: url, aliveEveryMs: everyMs } = notify;
    this.alive = url === undefined ? [] : [new AliveCalls({ url, everyMs, clock, logger, count: counter('alive') })];
    cluster.onLeaderState(() => {
      this.leadsSinceUnixMs = clock.nowUnixMs();
      inputs.take({ kind: 'election' });
    });
  }

  get leads(): boolean {
    const { cluster } = this.options;
    return cluster.leaderState().isLeader && cluster.status().hasQuorum;
  }

  /** The closed problems about a lost majority, which only this coordinator knows. */
  get closedAlone(): readonly Problem[] {
    return this.alone.stored.closed;
  }

  async start(): Promise<void> {
    await this.saved.restore();
    this.timer = this.options.clock.every(TICK_MS, () => void this.tick().catch(this.onError));
  }

  async close(): Promise<void> {
    this.timer?.cancel();
    this.timer = null;
    await withinMs(Promise.all(this.notifiers.flatMap(({ underway }) => underway ?? [])), LAST_MESSAGE_MS);
  }

  /** A follower lacks the current figures, and shows each problem as it was at its worst. */
  view(): ClusterProblems {
    const nowUnixMs = this.options.clock.nowUnixMs();
    const state = withSilences(this.agreed.state, nowUnixMs);
    const { problems, closed, mutes } = listed(state, nowUnixMs);
    const alone = withoutMajority(this.options, this.startedUnixMs, nowUnixMs);
    const own = alone ?? this.lastingNotCounted();
    return {
      hasQuorum: alone === null,
      problems: [
        ...(own === null
          ? this.peerTrouble.problems(this.options.raft.status())
          : [{ ...own, measuredAtUnixMs: Math.round(nowUnixMs) }]),
        ...withMeasuringTimes(problems, this.options.inputs.state),
      ].map((problem) => this.withLinks(problem)),
      omittedCount: this.agreed.omittedCount,
      closed: [...listed(this.alone.state, nowUnixMs).closed, ...closed]
        .map((problem) => this.withLinks(problem))
        .sort((a, b) => (b.closedAtUnixMs ?? 0) - (a.closedAtUnixMs ?? 0)),
      mutes,
      silences: listedSilences(state, nowUnixMs),
      receivers: [...this.notifiers, ...this.alive].map(({ status }) => status),
    };
  }

  withLinks(problem: Problem): Problem {
    const links = this.linksOf(problem);
    return links.length === 0 ? problem : { ...problem, links };
  }

  recording(query: PageQuery): RecordingPage {
    const { inputs, settings, notify } = this.options;
    const { waitMs, repeatMs } = notify;
    const receiver = this.notifiers[0]?.status.name ?? 'none';
    return { ...inputs.page(query), settings: { receiver, closeAfterMs: settings.closeAfterMs, waitMs, repeatMs } };
  }

  /** Like that of the tracker. The recording holds the same texts. */
  async eraseTexts(key: string | null, reason: string): Promise<number | null> {
    const erasedCount = await this.agreed.eraseTexts(key, reason, this.options.clock.nowUnixMs());
    if (erasedCount || key === null) this.options.inputs.eraseRecording();
    return erasedCount;
  }

  /** `receiver`: one destination, or a named receiver with all of its own. Default: all. */
  async sendTest(receiver?: string): Promise<TestNotificationResult> {
    const { clock, nodeId } = this.options;
    const startedMs = clock.nowMs();
    const chosen = [...this.notifiers, ...this.alive].filter(
      ({ status }) => receiver === undefined || `${status.name}/`.startsWith(`${receiver}/`),
    );
    const tests = chosen.map(async (one) => ({
      ...(await one.sendTest(TEST_MS_MAX)),
      tookMs: Math.round(clock.nowMs() - startedMs),
    }));
    return { sentBy: nodeId, receivers: await Promise.all(tests) };
  }

  private async tick(): Promise<void> {
    const { clock, settings } = this.options;
    const receivers = this.notifiers.flatMap(({ logNames }) => logNames);
    const context = { nowUnixMs: clock.nowUnixMs(), closeAfterMs: settings.closeAfterMs, receivers };
    void this.peerTrouble.refresh(this.options.raft.status());
    const findings = { found: this.lasting(context.nowUnixMs), unknown: new Set<string>(), covering: new Map() };
    await this.alone.take((stored) => takeFindings(this.aloneState, findings, { ...context, stored }));
    if (this.leads) {
      for (const calls of this.alive) calls.tick();
      if (this.pace.takeTurn()) await this.evaluate(context);
    }
    if (this.timer === null) return;
    this.routing = null;
    for (const notifier of this.notifiers) notifier.tick(this.leads ? [this.alone, this.agreed] : [this.alone]);
  }

  private async evaluate(context: { nowUnixMs: number; closeAfterMs: number; receivers: string[] }): Promise<void> {
    const { clock, inputs } = this.options;
    const facts = {
      ...factsOf(this.options, this.leadsSinceUnixMs),
      limits: inputs.state.reports.limits.listReached(),
    };
    await this.agreed.take((stored) => {
      const nowMs = clock.nowMs();
      const edits = inputs.take({ kind: 'tick', nowMs, facts, stored, ...context });
      this.pace.noteDuration(clock.nowMs() - nowMs);
      return edits;
    });
  }

  /** The loss of the majority, once it has lasted. A coordinator that starts gives the others time to start too. */
  private lasting(nowUnixMs: number): Finding[] {
    const { cluster, settings } = this.options;
    const finding = withoutMajority(this.options, this.startedUnixMs, nowUnixMs);
    const aloneMs = this.timeAlone.measureMs(finding?.openedAtUnixMs ?? null, nowUnixMs);
    this.notCountedSinceUnixMs = whileNotCounted(this.options, nowUnixMs) && (this.notCountedSinceUnixMs ?? nowUnixMs);
    this.notCountedMs = this.timeNotCounted.measureMs(this.notCountedSinceUnixMs, nowUnixMs);
    if (finding === null) return this.unmuted(this.lastingNotCounted(), nowUnixMs);
    if (openKeys(this.alone.state).has(MAJORITY_KEY)) return [finding];
    const waitMs = cluster.status().contactAgeMs === null ? Math.max(ALONE_MS, settings.graceMs) : ALONE_MS;
    return aloneMs < waitMs ? [] : this.unmuted(finding, nowUnixMs);
  }

  private lastingNotCounted(): Finding | null {
    const sinceUnixMs = this.notCountedSinceUnixMs;
    if (sinceUnixMs === null || this.notCountedMs < NOT_COUNTED_MS) return null;
    return whileNotCounted(this.options, Math.round(sinceUnixMs));
  }

  /** A mute keeps the problem from opening, and does not close it. */
  private unmuted(finding: Finding | null, nowUnixMs: number): Finding[] {
    const isMuted = muteOf(this.agreed.state, MAJORITY_KEY, nowUnixMs) !== undefined;
    const isOpen = openKeys(this.alone.state).has(MAJORITY_KEY);
    return finding === null || (isMuted && !isOpen) ? [] : [finding];
  }

  private currentRouting(): Routing {
    const { cluster, groups, clock } = this.options;
    return (this.routing ??= new Routing(
      this.notifiers.map(({ routed }) => routed),
      this.agreed.state,
      {
        members: Array.from(cluster.membership.all(), ({ record }) => record),
        groups: groups.view().groups,
        nowUnixMs: clock.nowUnixMs(),
      },
    ));
  }

  private sender(omittedCount: number): Sender {
    const { cluster, notify, clock } = this.options;
    const gateways = [...cluster.membership.all()]
      .map(({ record }) => record)
      .filter((record) => isOfOwnService('gateway', record) && record.httpUrl !== null);
    const url = notify.pageUrl ?? (takersOf(gateways)[0] ?? gateways[0])?.httpUrl;
    return {
      cluster: cluster.name,
      pageUrl: url?.replace(/(\/ui)?\/*$/, '') ?? null,
      linksOf: (subject) => this.linksOf(subject),
      owner: this.currentRouting().ownersOfMuster[0],
      hasReasons: notify.reasons,
      omittedCount,
      nowUnixMs: clock.nowUnixMs(),
      formatTime,
    };
  }

  private linksOf(subject: LinkSubject): TeamLink[] {
    const { cluster, notify, clock } = this.options;
    return fillLinks(notify.links, subject, {
      cluster: cluster.name,
      nowUnixMs: clock.nowUnixMs(),
      formatTime,
      findServiceOf: (nodeId) => cluster.membership.member(nodeId)?.record.service,
    });
  }
}
