/** Messages and jobs under way. Nobody need be waiting for them, so only this process can tell that they hang. */
import { errorClassOf } from '@muster/base';
import { type Outcome, safely, type Undo } from '../hooks/guards.js';
import { currentWork, hasContext, within } from './context.js';
import { classOf, type Failure } from './failure.js';
import { noteThrown } from './handled-errors.js';
import type { RouteTable } from './route-table.js';
import { Statuses } from './statuses.js';
import { Work } from './work.js';

export interface TaskRule {
  /** `handler Orders.create`, `handler of queue mails`, or `job Reports.send` for one that a schedule starts. */
  readonly name: string;
  /** The Kafka topic that it reads. */
  readonly topic?: string;
  /** The watch of a Kafka consumer judges whether it hangs. */
  readonly isWatched?: boolean;
  /** It runs inside the task of its transport, and counts in its place. */
  readonly isNested?: boolean;
  /** For work that has never ended yet: the time after which it hangs. Default: it may take any time. */
  readonly limitMs?: number;
}

interface Loss {
  readonly name: string;
  readonly failure: Failure;
  readonly isBrokerAway: ((nowMs: number) => boolean) | undefined;
  sinceMs: number;
}

/** Further tasks are counted when they end, but not noticed if they hang. */
const OPEN_MAX = 10_000;
const LOSSES_MAX = 100;
const HUNG: Failure = { class: 'timeout', code: 'hung' };

/** A getter of the application's error may throw. */
export const thrownFailure = (error: unknown): Failure => ({
  class: safely(() => classOf(error)) ?? 'other',
  code: errorClassOf(error),
  error,
});

export class Task implements Outcome {
  isHung = false;
  /** It serves a stream, which may be idle for any time. */
  isOpenEnded = false;

  constructor(
    readonly rule: TaskRule,
    readonly work: Work,
    /** Null: without a result. */
    private readonly end: (task: Task, failure?: Failure | null) => void,
    private readonly refuse: (task: Task, error: unknown, status: number) => void,
  ) {}

  /** Runs the application's handler, so that its calls belong to this task. */
  run<T>(handler: () => T): T {
    return within(this.work, handler);
  }

  /** Runs a handler to its end. Only for a library that awaits the result, and catches its errors. */
  runAwaited(handler: () => unknown, outcome: Omit<Outcome, 'drop'> = this): Promise<unknown> {
    try {
      // A query builder runs each time that its `then` is called.
      const result = this.run(() => Promise.resolve(handler()));
      result.then(
        () => outcome.succeeded(),
        (error: unknown) => outcome.failed(error),
      );
      return result;
    } catch (error) {
      outcome.failed(error);
      throw error;
    }
  }

  succeeded(): void {
    safely(() => this.end(this));
  }

  failed(error: unknown, failure?: Failure): void {
    safely(() => this.end(this, failure ?? thrownFailure(error)));
  }

  /** It has answered with a deliberate error, which counts like that status of 4xx. */
  refused(error: unknown, status: number): void {
    safely(() => this.refuse(this, error, status));
  }

  drop(): void {
    safely(() => this.end(this, null));
  }
}

export class Tasks {
  /** The one in which the library hooks count. */
  static current: Tasks | null = null;
  /** The oldest first. */
  private readonly open = new Map<Work, Task>();
  private readonly losses = new Set<Loss>();
  private watchedCount = 0;

  /** `statuses` holds the totals of the process. */
  constructor(
    private readonly routes: RouteTable,
    private readonly nowMs: () => number,
    private readonly statuses = new Statuses(),
  ) {}

  begin(given: TaskRule): Task {
    const outer = given.isNested ? currentWork() : undefined;
    const ofTransport = outer && this.open.get(outer);
    const isWatched = given.isNested && (hasContext() ? ofTransport?.rule.isWatched : this.watchedCount > 0);
    ofTransport?.drop();
    // Its own failures, such as messages without a handler, are no streak while others are handled.
    if (ofTransport && this.routes.isFailing(ofTransport.rule.name))
      this.routes.succeeded(ofTransport.rule.name, this.nowMs());
    const task = new Task(isWatched ? { ...given, isWatched } : given, new Work(this.nowMs()), this.end, this.refuse);
    task.work.name = given.name;
    task.work.topic = given.topic ?? ofTransport?.rule.topic;
    if (this.open.size < OPEN_MAX) this.open.set(task.work, task);
    if (given.isWatched) this.watchedCount += 1;
    return task;
  }

  /**
   * A consumer gets no work any more, though the program has not stopped it. Undo that when it is subscribed again.
   * The time in which its broker is away does not count.
   */
  unsubscribed(name: string, error?: unknown, isBrokerAway?: Loss['isBrokerAway']): Undo {
    const failure: Failure = { class: 'local', code: 'unsubscribed', error };
    const loss = { name, failure, isBrokerAway, sinceMs: this.nowMs() };
    if (this.losses.size < LOSSES_MAX) this.losses.add(loss);
    return () => {
      if (this.losses.delete(loss) && this.routes.isFailing(name)) this.routes.succeeded(name, this.nowMs());
    };
  }

  /** Counts the tasks that hang by now, and marks the consumers that stand still. */
  review(nowMs: number): void {
    const { routes } = this;
    for (const loss of this.losses)
      if (loss.isBrokerAway?.(nowMs)) loss.sinceMs = nowMs;
      else routes.lost(loss.name, nowMs, loss.sinceMs, loss.failure);
    for (const task of this.open.values()) {
      const { rule, work } = task;
      if (task.isOpenEnded || (rule.isWatched && this.isInsideWatched(task))) continue;
      const verdict = routes.verdictOn(rule, work, nowMs);
      const isCounted = task.isHung && (verdict !== 'stuck' || routes.isFailing(rule.name));
      if (verdict === 'lost') task.drop();
      else if (verdict !== 'running' && !isCounted) routes.failed(rule.name, nowMs, work, HUNG);
      task.isHung ||= verdict !== 'running';
      if (verdict === 'stuck') routes.stuck(rule.name, nowMs);
    }
  }

  /** Those that began before that time, unless later ones have overtaken them. */
  waiting(beforeMs: number): { route: string; work: Work }[] {
    return [...this.open.values()]
      .filter(({ work, isOpenEnded }) => work.startedMs < beforeMs && !isOpenEnded)
      .filter(({ rule, work }) => rule.isWatched || !this.routes.isOvertaken(rule.name, work))
      .map(({ rule, work }) => ({ route: rule.name, work }));
  }

  /** Infinity if none is under way but streams. */
  oldestStartMs(): number {
    for (const { work, isOpenEnded } of this.open.values()) if (!isOpenEnded) return work.startedMs;
    return Infinity;
  }

  /** Without a context, a handler of another transport may have been taken for that of a Kafka consumer. */
  private isInsideWatched({ rule }: Task): boolean {
    return !rule.isNested || hasContext() || this.watchedCount > 0;
  }

  /** A stream that is refused after its first value has ended as a task, and is refused only in the totals. */
  private readonly refuse = (task: Task, error: unknown, status: number): void => {
    this.statuses.add(status);
    if (!task.work.isOver) noteThrown(error, task.work, this.nowMs());
    this.end(task, undefined, status);
  };

  private readonly end = (
    { rule, work, isHung, isOpenEnded }: Task,
    failure?: Failure | null,
    status?: number,
  ): void => {
    if (work.isOver) return;
    const nowMs = this.nowMs();
    if (isOpenEnded) work.isTimed = false;
    this.open.delete(work);
    if (rule.isWatched && !rule.isNested) this.watchedCount -= 1;
    if (failure === undefined) {
      this.routes.answered(rule.name, nowMs - work.startedMs);
      this.routes.succeeded(rule.name, nowMs, work, status);
    } else if (failure !== null && !isHung) this.routes.failed(rule.name, nowMs, work, failure);
    work.end();
  };
}
