/**
 * Installs the hooks for calls, requests, consumers, limits and the exit, and collects their results for each heartbeat.
 * The hooks belong to the whole process, so if it has several agents, only the first one installs them.
 */
import { CALL_TARGETS_MAX, type CallReport, type Ending, type NearLimit, type Results } from '@muster/contracts';
import type { Totals } from '@muster/counting';
import { withoutMessages } from './consumers/error-text.js';
import type { WatchableConsumer, WatchOptions } from './consumers/port.js';
import { onUnobservedLag } from './consumers/unobserved-lag.js';
import type { MainFacts } from './engine/messages.js';
import { earlyCallsIn } from './identity/preloaded.js';
import { installEarlyHooks, observeCalls } from './integrations/list.js';
import { isEnabled } from './hooks/disabled.js';
import { safely, type Undo } from './hooks/guards.js';
import { watchEveryConsumer } from './integrations/kafka-clients.js';
import { noteUnobserved } from './integrations/unobserved.js';
import { reportLastWords } from './exits/last-words.js';
import { CallDetails } from './observe/call-details.js';
import { CallTable } from './observe/call-table.js';
import { followContext, hasContext, routesBy } from './observe/context.js';
import { failingOwnCalls, takeOwnWork } from './observe/own-work.js';
import { PeersSchedule } from './observe/peers-schedule.js';
import { hookCounter } from './observe/process-counter.js';
import { scheduledJobs } from './observe/scheduled-jobs.js';
import { subscriptions } from './observe/subscriptions.js';
import { Tasks } from './observe/tasks.js';
import { shownWork } from './observe/work-names.js';
import type { AgentOptions } from './options/options.js';
import { answerIdentity, answersIdentity, type LatestBeat } from './requests/identity-answer.js';
import { OperationCounter } from './requests/operations.js';
import { Readiness } from './requests/readiness.js';
import { Requests } from './requests/requests.js';
import { busyMsAt } from './runtime/stalls.js';
import { PoolWatch } from './strain/pool-watch.js';
import { Suffering } from './strain/suffering.js';
import { NearLimits } from './vitals/near-limits.js';
import { UsageMeter } from './vitals/usage.js';

export interface InstrumentedAgent {
  readonly watchConsumer: (consumer: WatchableConsumer, options: WatchOptions) => unknown;
}

export interface Reactions {
  readonly onExit: (ending: Ending) => void;
  readonly onHeapNear: () => void;
  readonly latestBeat: LatestBeat;
}

const nowMs = (): number => performance.now();
let isProcessTaken = false;
/** Maps each agent to its tasks, in which the handlers of a NestJS application are counted. */
export const tasksOf = new WeakMap<object, Tasks>();

export class Instrumentation {
  readonly requests: Requests;
  readonly pool = new PoolWatch();
  calls: () => CallReport[] = () => failingOwnCalls(this.agent, nowMs());
  /** The field is undefined unless this agent stands for a process that answers readiness probes. */
  readiness: Readiness | undefined;
  private readonly hasMessages: boolean;
  private readonly undo: Undo[] = [];
  private readonly usage = new UsageMeter();
  private readonly peers = new PeersSchedule();
  private readonly suffering = new Suffering();
  private agent: InstrumentedAgent | undefined;
  private table: CallTable | undefined;
  private details: CallDetails | undefined;
  private limits: NearLimits | null = null;

  constructor(
    private readonly options: AgentOptions,
    operations: Totals,
  ) {
    this.hasMessages = options.errorMessages !== false;
    this.requests = new Requests(operations, this.hasMessages, nowMs);
  }

  start(agent: InstrumentedAgent, { onExit, onHeapNear, latestBeat }: Reactions): void {
    this.agent = agent;
    onUnobservedLag(noteUnobserved);
    tasksOf.set(agent, this.requests.tasks);
    const { hasMessages, options } = this;
    const { vitalsOf, countCalls, countRequests, watchConsumers } = options;
    const add = (hook: () => Undo | Undo[]): void => void this.undo.push(...[safely(hook) ?? []].flat());
    if (!hasMessages) add(withoutMessages);
    if (answersIdentity(options)) add(() => answerIdentity(latestBeat));
    if (isProcessTaken || vitalsOf !== undefined) return;
    isProcessTaken = true;
    installEarlyHooks();
    this.undo.push(() => void (isProcessTaken = false));
    add(() => reportLastWords({ hasMessages, report: onExit }));
    if (countCalls !== false) add(() => this.countCalls());
    if (countRequests !== false) add(() => this.countWork());
    if (options.readiness === true) safely(() => Readiness.install());
    this.readiness = Readiness.installed;
    // A remedy may end the process, so it applies only to consumers that the application has named.
    const given = { ...(typeof watchConsumers === 'object' && watchConsumers), remedy: undefined };
    if (watchConsumers !== false)
      add(() => watchEveryConsumer((consumer, group) => agent.watchConsumer(consumer, { ...given, group })));
    this.limits = safely(() => new NearLimits(onHeapNear)) ?? null;
  }

  /** Returns the results for one heartbeat, apart from its totals. Returns null if there is nothing to report. */
  traffic(failedChecks: NonNullable<Results['failedChecks']>): Omit<Results, 'count' | 'failed'> | null {
    const { requests, table } = this;
    const routes = safely(() => requests.take()) ?? [];
    const calls = safely(() => this.calls().slice(0, CALL_TARGETS_MAX)) ?? [];
    const observed = {
      routes,
      waiting: safely(() => requests.waiting()) ?? [],
      failedChecks,
      callDurations: table?.durations.take(nowMs()) ?? takeOwnWork(this.agent, nowMs()),
      calls: safely(() => this.details?.addTo(calls, nowMs())) ?? calls,
    };
    const results = {
      ...requests.statusTotals(),
      ...safely(() => requests.counter.takeResults(observed, nowMs())),
      ...this.takeProcessFacts(calls),
    };
    // The totals of unmatched requests and the operations never make a heartbeat's results by themselves.
    const hasNews = Object.keys(results).some((key) => key !== 'unmatched' && key !== 'operations');
    return hasNews ? results : null;
  }

  /** Returns the signs that work suffers. `traffic` must be that of the same heartbeat. */
  strain(traffic: Pick<Results, 'routes' | 'calls'> | null, loopDelayMs: number): MainFacts['strain'] {
    const { requests, table } = this;
    const { routes = [], calls = [] } = traffic ?? {};
    const { endedCount, slowCount } = requests.routes.durations.counts();
    const signs = {
      endedCount,
      slowCount: slowCount + (table?.durations.counts().slowCount ?? 0),
      longestWaitMs: requests.longestWaitMs(),
      loopDelayMs,
      routes,
      calls,
    };
    const isSuffering = this.suffering.step(signs, nowMs());
    const pool = this.pool.take(isSuffering, nowMs());
    return isSuffering || endedCount > 0 ? { isSuffering, pool } : undefined;
  }

  nearLimits(): NearLimit[] | undefined {
    const near = this.limits?.take(performance.now());
    return near?.length === 0 ? undefined : near;
  }

  close(): void {
    for (const undo of this.undo.splice(0)) undo();
    this.limits?.close();
    this.pool.close();
  }

  /** Returns the parts of the results that come from the process, and not from counted work. */
  private takeProcessFacts(calls: readonly CallReport[]): Partial<Results> {
    const { requests, table } = this;
    const isHooked = Tasks.current === requests.tasks;
    const jobs = isHooked ? scheduledJobs.take(shownWork) : [];
    const facts = {
      subscriptions: (isHooked && subscriptions()) || undefined,
      jobs: jobs.length > 0 ? jobs : undefined,
      usage: safely(() => this.takeUsage()),
      peers: safely(() =>
        this.peers.take({ outbound: table?.outbound(calls) ?? [], inbound: requests.inbound.report(nowMs()) }, nowMs()),
      ),
      operations: safely(() => this.details?.takeOperations(nowMs())),
      isEjected: this.readiness?.isEjected,
    };
    return Object.fromEntries(Object.entries(facts).filter(([, value]) => value !== undefined));
  }

  private takeUsage(): Results['usage'] {
    const { durations } = this.requests.routes;
    const usage = this.usage.take(nowMs(), durations, this.limits?.gcMs ?? 0);
    if (usage === undefined) return undefined;
    const busiest = durations.takeBusiest(nowMs(), busyMsAt(nowMs()));
    // The busiest route is named only with a context, because calls do not otherwise show whose code runs.
    return busiest !== undefined && hasContext() ? { ...usage, busiest } : usage;
  }

  private countWork(): Undo[] {
    Tasks.current = this.requests.tasks;
    OperationCounter.current = this.requests.operations;
    return [
      () => void (Tasks.current = OperationCounter.current = null),
      hookCounter(this.requests.counter),
      this.requests.countAll(),
      ...(isEnabled('http-server') ? [this.requests.noteAuthorities()] : []),
    ];
  }

  private countCalls(): Undo[] {
    const { countCalls } = this.options;
    const isWanted = typeof countCalls === 'function' ? countCalls : () => true;
    const table = earlyCallsIn(this.options) ?? new CallTable({ nowMs, hasMessages: this.hasMessages, isWanted });
    this.table = table;
    this.details = new CallDetails(
      () => table.all(),
      routesBy((work) => this.requests.nameOf(work)),
      nowMs(),
    );
    this.calls = () => table.report();
    return [...(isEnabled('context') ? [followContext()] : []), ...observeCalls(table)];
  }
}
