/**
 * Runs the checks that the application has registered, each under a time limit, at each heartbeat or at its own
 * interval.
 *
 * A heartbeat takes the latest results, and never waits for a check. This file does not decide how a result affects the
 * health score.
 */
import type { CheckResult } from '@muster/contracts';
import { type Failure } from '@muster/counting';
import { safely } from '../hooks/guards.js';
import { within } from '../observe/context.js';
import { findFailedTarget } from '../observe/count-work.js';
import { thrownFailure } from '../observe/tasks.js';
import { Work } from '../observe/work.js';
import { CheckDamping } from './check-damping.js';
import {
  type DetailReader,
  type Outcome,
  outcomeOf,
  outcomeOfError,
  readVerbatim,
  redactingReader,
} from './check-outcome.js';

/** An indicator of `@nestjs/terminus` returns a result of this form. */
export interface IndicatorResult {
  readonly [name: string]: { readonly status: string };
}
export type CheckOutcome = boolean | { readonly ok: boolean; readonly detail?: string };
export type CheckFunction = () => CheckOutcome | Promise<CheckOutcome>;
export type AnyCheck = () => CheckOutcome | IndicatorResult | Promise<CheckOutcome | IndicatorResult>;

/** A check of the agent itself. Its result is valid and redacted already, and may have a verdict. */
export type OwnCheck = () => Omit<CheckResult, 'name'>;

export interface CheckOptions {
  /** While a critical check fails, the member gets no requests. Default: false. */
  readonly critical?: boolean | undefined;
  /**
   * Sets the time between runs, at least 10 ms. By default a critical check runs each second, and others at each
   * heartbeat.
   */
  readonly intervalMs?: number | undefined;
  /** A run that takes longer than this counts as failed. The default is the check's interval. */
  readonly timeLimitMs?: number | undefined;
  /**
   * Sends the `detail` that the check returns as it is, even with `errorMessages: false`. Set it only if that text never
   * holds users' data. By default the detail is redacted like the message of an error.
   */
  readonly verbatim?: boolean | undefined;
}

/** The heartbeat format limits the number of checks and the length of their names. */
const CHECK_COUNT_MAX = 32;
const NAME_LENGTH_MAX = 64;
const INTERVAL_MS_MIN = 10;
const TIMER_MS_MAX = 2 ** 31 - 1;
const CRITICAL_INTERVAL_MS = 1000;
/** If a critical check fails in less than `SURE_MS`, it is run again after `CONFIRM_MS` before the failure counts. */
const SURE_MS = 500;
const CONFIRM_MS = 200;
/**
 * If a run still hangs this long after its time limit, the next run starts anyway, because the hung run may never end.
 */
const HUNG_PAUSE_MS = { critical: 1500, other: 30_000 } as const;
/** Once this many of its runs hang, a critical check waits the longer pause of the other checks. */
const HUNG_RUNS_MANY = 100;

interface Check {
  readonly name: string;
  readonly timeLimitMs: number;
  readonly run: AnyCheck;
  readonly readDetail: DetailReader;
  readonly isOwn: boolean;
  /** The interval is null for a check that runs at each heartbeat. */
  readonly intervalMs: number | null;
  /** Only a critical check is damped, so this is null for other checks. */
  readonly damping: CheckDamping | null;
  timer: NodeJS.Timeout | null;
  /** Holds the latest run while it is unfinished, and is null otherwise. */
  running: { readonly startedMs: number } | null;
  runsOpen: number;
  result: CheckResult | null;
  /** Names the target of the call that caused the check's latest failure. */
  via?: string | undefined;
}

export class Checks {
  /** This is called when a critical check starts or stops failing. */
  onCriticalChange: (result: CheckResult) => void = () => {};
  private readonly checks = new Map<string, Check>();
  private isClosed = false;

  /** `hasMessages` is the value of the agent's option `errorMessages`. */
  constructor(private readonly hasMessages = true) {}

  /**
   * Adds a check, and returns a function that removes it. `beatMs` is the time limit of a check without an interval.
   */
  register(name: string, run: Check['run'], beatMs: number, options: CheckOptions = {}): () => void {
    return this.add(name, run, beatMs, { ...options, isOwn: false });
  }

  registerOwn(name: string, run: OwnCheck, beatMs: number): () => void {
    return this.add(name, run, beatMs, { verbatim: true, isOwn: true });
  }

  private add(name: string, run: Check['run'], beatMs: number, options: CheckOptions & { isOwn: boolean }): () => void {
    const intervalMs = options.intervalMs ?? (options.critical ? CRITICAL_INTERVAL_MS : null);
    const timeLimitMs = options.timeLimitMs ?? intervalMs ?? beatMs;
    if (name === '' || name.length > NAME_LENGTH_MAX)
      throw new Error(`check name '${name}' has ${name.length} characters: give it 1 to ${NAME_LENGTH_MAX}`);
    if (intervalMs !== null && !(intervalMs >= INTERVAL_MS_MIN && intervalMs <= TIMER_MS_MAX))
      throw new Error(
        `the interval of check '${name}' is ${intervalMs} ms: give it ${INTERVAL_MS_MIN} to ${TIMER_MS_MAX}`,
      );
    if (!(timeLimitMs > 0))
      throw new Error(`the time limit of check '${name}' is ${timeLimitMs} ms: give it more than 0`);
    if (this.checks.has(name))
      throw new Error(`a check named '${name}' is registered already: choose another name, or unregister the first`);
    if (this.checks.size >= CHECK_COUNT_MAX)
      throw new Error(`check '${name}' is one too many: a beat carries at most ${CHECK_COUNT_MAX}`);
    const damping = options.critical ? new CheckDamping() : null;
    const check: Check = {
      name,
      timeLimitMs,
      run,
      readDetail: options.verbatim === true ? readVerbatim : redactingReader(run, this.hasMessages),
      isOwn: options.isOwn,
      intervalMs,
      damping,
      timer: null,
      running: null,
      runsOpen: 0,
      result: null,
    };
    this.checks.set(name, check);
    return () => {
      clearInterval(check.timer ?? undefined);
      if (this.checks.get(name) === check) this.checks.delete(name);
    };
  }

  /** Starts the checks that run at each heartbeat, and the timers of the other checks. It waits for no result. */
  runAll(): void {
    for (const check of this.checks.values()) {
      if (check.timer !== null || this.isClosed) continue;
      if (check.intervalMs !== null) check.timer = setInterval(() => this.begin(check), check.intervalMs).unref();
      this.begin(check);
    }
  }

  /** Runs a check now, outside its schedule, and resolves once `results` includes the new result. */
  async refresh(name: string): Promise<void> {
    const check = this.checks.get(name);
    if (check !== undefined) await this.runOnce(check);
  }

  /** Returns the latest result of each check. A check that has not finished its first run is left out. */
  results(): CheckResult[] {
    return [...this.checks.values()].flatMap((check) => (check.result === null ? [] : [check.result]));
  }

  /** Lists the critical checks that fail because of a call, each with the target of that call. */
  links(): { name: string; via: string }[] {
    return [...this.checks.values()].flatMap(({ name, via, result }) =>
      via && result?.critical && !result.ok ? { name, via } : [],
    );
  }

  close(): void {
    this.isClosed = true;
    for (const { timer } of this.checks.values()) clearInterval(timer ?? undefined);
  }

  private begin(check: Check): void {
    if (this.isClosed || this.checks.get(check.name) !== check) return;
    const isUrgent = check.damping !== null && check.runsOpen < HUNG_RUNS_MANY;
    const waitMs = check.timeLimitMs + HUNG_PAUSE_MS[isUrgent ? 'critical' : 'other'];
    if (check.running === null || performance.now() - check.running.startedMs >= waitMs) void this.runOnce(check);
  }

  /** Runs a check once and notes its result. Never rejects. */
  private async runOnce(check: Check): Promise<void> {
    const running = new Work(performance.now());
    const link = (failure: Failure): void => {
      check.via = safely(() => findFailedTarget(running, failure, performance.now()));
    };
    check.running = running;
    check.runsOpen += 1;
    let isLate = false;
    const timeOut = (): void => {
      isLate = true;
      link({ class: 'timeout', code: 'timeout' });
      this.note(check, { ok: false, detail: `no answer within ${check.timeLimitMs} ms` }, true);
    };
    const limit = setTimeout(timeOut, Math.min(check.timeLimitMs, TIMER_MS_MAX)).unref();
    let outcome: Outcome;
    try {
      const returned = await within(running, () => check.run());
      // Only the agent's own checks may send a verdict, because an application's would not be redacted.
      const verdict = check.isOwn ? (returned as ReturnType<OwnCheck>).verdict : undefined;
      outcome = { ...outcomeOf(returned, check.readDetail, this.hasMessages), ...(verdict && { verdict }) };
      if (!outcome.ok) link({ class: 'other', code: 'check' });
    } catch (error) {
      outcome = outcomeOfError(error, this.hasMessages);
      link(thrownFailure(error));
    }
    running.end();
    clearTimeout(limit);
    check.runsOpen -= 1;
    if (check.running === running) check.running = null;
    // A result that comes after the time limit is discarded. The next run shows whether the check has recovered.
    if (!isLate) this.note(check, outcome, performance.now() - running.startedMs >= SURE_MS);
  }

  private note(check: Check, outcome: Outcome, isSure: boolean): void {
    const { name, damping } = check;
    if (damping === null) return void (check.result = { name, ...outcome });
    const nowMs = performance.now();
    if (outcome.ok && !damping.passed(nowMs)) return;
    if (!outcome.ok && !damping.failed(nowMs, isSure))
      return void setTimeout(() => this.begin(check), CONFIRM_MS).unref();
    const wasOk = check.result?.ok ?? true;
    const result = { name, ...outcome, critical: true };
    check.result = result;
    if (wasOk !== outcome.ok && !this.isClosed) this.onCriticalChange(result);
  }
}
