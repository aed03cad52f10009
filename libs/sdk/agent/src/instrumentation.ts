/**
 * What an agent observes in its process automatically: calls, requests, consumers, limits and the exit. These belong to
 * the whole process, so of several agents only the first observes them.
 */
import { CALL_TARGETS_MAX, type CallReport, type Ending, type NearLimit, type Results } from '@muster/contracts';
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
import { CallTable, withReportedVia } from './observe/call-table.js';
import { followContext, routesBy } from './observe/context.js';
import { ErrorTable } from './observe/error-table.js';
import { FlowTable } from './observe/flow-table.js';
import { failingOwnCalls, takeOwnWork } from './observe/own-work.js';
import { PeersSchedule } from './observe/peers-schedule.js';
import { scheduledJobs } from './observe/scheduled-jobs.js';
import { subscriptions } from './observe/subscriptions.js';
import { Tasks } from './observe/tasks.js';
import { shownWork } from './observe/work-names.js';
import type { AgentOptions } from './options/options.js';
import { Readiness } from './requests/readiness.js';
import { Requests } from './requests/requests.js';
import { PoolWatch } from './strain/pool-watch.js';
import { Suffering } from './strain/suffering.js';
import { NearLimits } from './vitals/near-limits.js';
import type { Operations } from './vitals/operations.js';
import { UsageMeter } from './vitals/usage.js';

export interface InstrumentedAgent {
  readonly watchConsumer: (consumer: WatchableConsumer, options: WatchOptions) => unknown;
}

export interface Reactions {
  readonly onExit: (ending: Ending) => void;
  readonly onHeapNear: () => void;
}

const nowMs = (): number => performance.now();
let isProcessTaken = false;
/** By agent, for the handlers of a NestJS application. */
export const tasksOf = new WeakMap<object, Tasks>();

export class Instrumentation {
  readonly requests: Requests;
  readonly pool = new PoolWatch();
  calls: () => CallReport[] = () => failingOwnCalls(this.agent, nowMs());
  /** Undefined unless this agent stands for a process that answers readiness probes. */
  readiness: Readiness | undefined;
  private readonly hasMessages: boolean;
  private readonly undo: Undo[] = [];
  private readonly usage = new UsageMeter();
  private readonly peers = new PeersSchedule();
  private readonly flows = new FlowTable(nowMs);
  private readonly suffering = new Suffering();
  private agent: InstrumentedAgent | undefined;
  private table: CallTable | undefined;
  private details: CallDetails | undefined;
  private limits: NearLimits | null = null;

  constructor(
    private readonly options: AgentOptions,
    operations: Operations,
  ) {
    this.hasMessages = options.errorMessages !== false;
    this.requests = new Requests(operations, this.hasMessages, nowMs);
  }

  start(agent: InstrumentedAgent, { onExit, onHeapNear }: Reactions): void {
    this.agent = agent;
    onUnobservedLag(noteUnobserved);
    tasksOf.set(agent, this.requests.tasks);
    const { hasMessages, options } = this;
    const { vitalsOf, countCalls, countRequests, watchConsumers } = options;
    const add = (hook: () => Undo | Undo[]): void => void this.undo.push(...[safely(hook) ?? []].flat());
    if (!hasMessages) add(withoutMessages);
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
      add(() => watchEveryConsumer((one, group) => agent.watchConsumer(one, { ...given, group })));
    this.limits = safely(() => new NearLimits(onHeapNear)) ?? null;
  }

  /** Null if there is nothing to report. */
  traffic(failedChecks: NonNullable<Results['failedChecks']>): Omit<Results, 'count' | 'failed'> | null {
    const { requests, table } = this;
    const routes = safely(() => requests.take()) ?? [];
    const calls = safely(() => this.calls().slice(0, CALL_TARGETS_MAX)) ?? [];
    const parts = Object.entries({
      routes: routes.map((route) => ({ ...route, failures: withReportedVia(route.failures, calls) })),
      waiting: safely(() => requests.waiting().map((one) => withReportedVia(one, calls))) ?? [],
      failedChecks: failedChecks.map((one) => withReportedVia(one, calls)).filter(({ via }) => via),
      durations: [
        ...requests.routes.durations.take(nowMs()),
        ...(table?.durations.take(nowMs()) ?? takeOwnWork(this.agent, nowMs())),
      ],
      subscriptions: Tasks.current === requests.tasks ? subscriptions() : '',
      jobs: Tasks.current === requests.tasks ? scheduledJobs.take(shownWork) : [],
      calls: safely(() => this.details?.addTo(calls, nowMs())) ?? calls,
    }).filter(([, { length }]) => length > 0);
    const isEjected = this.readiness?.isEjected;
    const usage = safely(() => this.usage.take(nowMs(), requests.routes.durations, this.limits?.gcMs ?? 0));
    const peers = safely(() =>
      this.peers.take({ outbound: table?.outbound(calls) ?? [], inbound: requests.inbound.report(nowMs()) }, nowMs()),
    );
    const operations = safely(() => this.details?.takeOperations(nowMs()));
    const intervals = Object.entries({
      errors: safely(() => requests.routes.errors.take(nowMs(), requests.routes.show)),
      flows: safely(() => this.flows.take(requests.routes.show)),
    }).filter(([, counts]) => counts !== undefined);
    const statuses = requests.statusTotals();
    const hasOtherNews = (isEjected ?? usage ?? peers ?? statuses.redirected ?? statuses.refused) !== undefined;
    if (parts.length + intervals.length === 0 && !hasOtherNews) return null;
    return {
      ...statuses,
      ...Object.fromEntries([...parts, ...intervals]),
      ...(usage && { usage: { ...usage, ...requests.routes.durations.takeBusiest(nowMs()) } }),
      ...(operations && { operations }),
      ...(peers && { peers }),
      ...(isEjected !== undefined && { isEjected }),
    };
  }

  /** `traffic` is that of the same heartbeat. */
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

  private countWork(): Undo[] {
    Tasks.current = this.requests.tasks;
    FlowTable.current = this.flows;
    ErrorTable.current = this.requests.routes.errors;
    return [
      () => void (Tasks.current = FlowTable.current = ErrorTable.current = null),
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
