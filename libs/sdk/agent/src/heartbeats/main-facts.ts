/** Gathers the main thread's part of a heartbeat: the service's address, event loop delay, operations and checks. */
import {
  type Faulted,
  FAULTED_MAX,
  type Shed,
  SHED_MAX,
  isPlainUrl,
  type Logger,
  publicUrl,
  TURNED_AWAY_MAX,
  type TurnedAway,
  type Unreached,
  UNREACHED_MAX,
  urlSchema,
} from '@muster/contracts';
import { Totals } from '@muster/counting';
import { AssignmentSchedule } from '../consumers/assignments.js';
import { listBacklogs } from '../consumers/backlogs.js';
import { markAt } from '../engine/main-watch.js';
import type { MainFacts } from '../engine/messages.js';
import { safely } from '../hooks/guards.js';
import { ownEnvironment } from '../identity/environment.js';
import { ignoredStopIn, lateIdentityIn } from '../identity/preloaded.js';
import { Instrumentation } from '../instrumentation.js';
import type { AgentOptions } from '../options/options.js';
import type { SharedCounters } from '../runtime/shared-counters.js';
import { Checks } from '../vitals/checks.js';
import { LoopDelay } from '../vitals/loop-delay.js';
import { declareObservation } from './declaration.js';
import { EnvironmentSchedule } from './environment-schedule.js';
import { observerIn, type ProgramFacts } from './program-facts.js';

/** What the application of this agent, a coordinator or gateway, refuses. */
export interface Refusals {
  /** Lists the attempts to join that it refuses. */
  readonly turnedAway: () => readonly TurnedAway[];
  /** Lists the requests that a gateway fails itself. */
  readonly shed?: () => readonly Shed[];
}

export class MainFactsSource {
  readonly checks: Checks;
  readonly operations = new Totals();
  readonly instrumentation: Instrumentation;
  /** Lists the members to which the application of this agent, a gateway, cannot connect. */
  unreached: () => readonly Unreached[] = () => [];
  /** Lists the members whose answers the application of this agent, a gateway, finds failing or slow. */
  faulted: () => readonly Faulted[] = () => [];
  refusals: Refusals = { turnedAway: () => [] };
  private readonly delay: LoopDelay;
  private readonly environment = new EnvironmentSchedule(() => this.readEnvironment());
  private readonly assignments: AssignmentSchedule;
  private takeProgramFacts: (() => ProgramFacts) | undefined;
  private isUrlReported = false;

  constructor(
    private readonly options: AgentOptions,
    private readonly logger: Logger,
    shared?: SharedCounters,
  ) {
    this.checks = new Checks(options.errorMessages !== false);
    this.assignments = new AssignmentSchedule(options.watchConsumers !== false);
    this.delay = new LoopDelay((dueMs, idleMs) => {
      shared?.set('mainMark', markAt(dueMs));
      shared?.set('mainIdleMs', markAt(idleMs));
    });
    this.instrumentation = new Instrumentation(options, this.operations);
  }

  /** Returns the facts since the last call and reruns the checks. `lateMs` is the delay of this call. */
  take(lateMs: number): MainFacts {
    this.checks.runAll();
    const checks = this.checks.results();
    const observed = this.instrumentation.traffic(this.checks.links());
    const backlogs = safely(() => listBacklogs(checks));
    const assignments = safely(() => this.assignments.take(checks, performance.now()));
    const ofConsumers = (backlogs ?? assignments) && {
      ...(backlogs && { backlogs }),
      ...(assignments && { assignments }),
    };
    const traffic = ofConsumers === undefined ? observed : { ...observed, ...ofConsumers };
    const eventLoopDelayMs = this.delay.take(lateMs);
    const totals = this.operations.totals();
    const program = safely(() => (this.takeProgramFacts ??= observerIn(this.options)?.())?.());
    const results = program?.results ?? (traffic === null ? totals : { count: 0, failed: 0, ...totals, ...traffic });
    const environment = this.environment.take();
    return {
      ...this.known(),
      vitals: {
        eventLoopDelayMs,
        errorRate: program?.errorRate ?? this.operations.takeErrorRate(),
        checks,
      },
      results,
      nearLimits: this.instrumentation.nearLimits(),
      strain: safely(() => this.instrumentation.strain(observed, eventLoopDelayMs)),
      environment,
      turnedAway: reportsOf(this.refusals.turnedAway, TURNED_AWAY_MAX),
      declaration: declareObservation(this.options, { results, environment }, program),
      release: program?.release,
      unreached: reportsOf(this.unreached, UNREACHED_MAX),
      faulted: reportsOf(this.faulted, FAULTED_MAX),
      shed: this.refusals.shed && reportsOf(this.refusals.shed, SHED_MAX),
    };
  }

  /**
   * Returns the facts for a leaving heartbeat. They always include the environment, so that even a new coordinator can
   * compare the next process with this process.
   */
  takeLast(): MainFacts {
    return { ...this.take(0), environment: this.readEnvironment() };
  }

  /** Returns the facts that are known without measuring anything. */
  known(): Omit<MainFacts, 'vitals'> {
    return {
      httpUrl: this.url(),
      rpcUrl: lateIdentityIn(this.options)?.rpcUrl(),
      token: this.tokenNow(),
      hasIgnoredStop: ignoredStopIn(this.options)?.aborted,
    };
  }

  close(): void {
    this.delay.close();
    this.checks.close();
    this.instrumentation.close();
  }

  /** An agent that reports for another program sends no environment, because it knows only its own. */
  private readEnvironment(): MainFacts['environment'] {
    return this.options.vitalsOf === undefined ? safely(ownEnvironment) : undefined;
  }

  /** Returns the current token, trimmed of a file's line break. A callback that throws must not stop the heartbeats. */
  private tokenNow(): string | undefined {
    const { token } = this.options;
    if (typeof token !== 'function') return token?.trim();
    try {
      return token()?.trim();
    } catch {
      return undefined;
    }
  }

  /** Returns the node's HTTP URL, or null while it is unknown, because a server has no port until it listens. */
  url(): string | null {
    const { httpUrl } = this.options;
    // A plain URL skips `publicUrl`, because in the package that loads zod, which takes more memory than the whole
    // agent.
    if (typeof httpUrl === 'string') return isPlainUrl(httpUrl) ? httpUrl : publicUrl(httpUrl);
    if (typeof httpUrl !== 'function') return null;
    let url: string | undefined;
    try {
      url = httpUrl();
    } catch {
      return null;
    }
    if (url === undefined || isPlainUrl(url)) return url ?? null;
    if (urlSchema.safeParse(url).success) return publicUrl(url);
    // An invalid URL is left out, because coordinators would reject the heartbeat and then declare the node dead.
    if (!this.isUrlReported)
      this.logger.error(
        { httpUrl: typeof url === 'string' ? publicUrl(url) : url },
        'httpUrl is not the URL of a server: this node gets no requests until it reads http://host:port',
      );
    this.isUrlReported = true;
    return null;
  }
}

/** Calls the source and ignores its errors, because a callback that throws must not stop the heartbeats. */
function reportsOf<Report>(source: () => readonly Report[], countMax: number): Report[] | undefined {
  try {
    const reports = source().slice(0, countMax);
    return reports.length === 0 ? undefined : reports;
  } catch {
    return undefined;
  }
}
