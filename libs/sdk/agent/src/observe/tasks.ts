/** Follows messages and jobs that are under way. No caller may be waiting for them, so only this process sees them hang. */
import { errorClassOf } from '@muster/base';
import {
  addPlaced,
  type Failure,
  identifyClient,
  removePlaced,
  type RouteTable,
  Statuses,
  SUCCEEDED,
  type Totals,
  UNKNOWN,
  type WorkOutcome,
} from '@muster/counting';
import { isEnabled } from '../hooks/disabled.js';
import { type Outcome, safely, type Undo } from '../hooks/guards.js';
import { currentWork, hasContext, within } from './context.js';
import { countFailure, countSuccess, countUnknown } from './count-work.js';
import { classOf } from './failure.js';
import { noteThrown } from './handled-errors.js';
import { Work } from './work.js';

export interface TaskRule {
  /** The name is `handler Orders.create`, `handler of queue mails`, or `job Reports.send` if a schedule starts the task. */
  readonly name: string;
  /** The Kafka topic from which the task's record has come. */
  readonly topic?: string;
  /** If true, this class does not judge whether the task hangs, because the watch of its Kafka consumer does. */
  readonly isWatched?: boolean;
  /** If true, the task runs inside the task of its transport, and is counted instead of that task. */
  readonly isNested?: boolean;
  /** If true, a client has asked for the task directly, so it counts in the totals of the process, as a request does. */
  readonly isInTotals?: boolean;
  /** The time after which a task hangs if no task of its name has ever ended. By default such a task may take any time. */
  readonly limitMs?: number;
}

/** A loss is a consumer whose subscription has ended without the program's doing. */
interface Loss {
  readonly name: string;
  readonly failure: Failure;
  readonly isBrokerAway: ((nowMs: number) => boolean) | undefined;
  sinceMs: number;
}

/** Beyond this many open tasks, a further task is counted when it ends, but is not noticed if it hangs. */
const OPEN_MAX = 10_000;
const LOSSES_MAX = 100;
const HUNG: Failure = { class: 'timeout', code: 'hung' };
const ABANDONED: WorkOutcome = { is: 'failed', failure: { class: 'timeout', code: 'abandoned' } };
/** A task is not timed if its outcome comes this long after its handler has returned, because that time is not its own. */
const LATE_OUTCOME_MS = 100;

/** Classifies an error that the application has thrown. The look into it is guarded, because its getters may throw. */
export const thrownFailure = (error: unknown): Failure => ({
  class: safely(() => classOf(error)) ?? 'other',
  code: errorClassOf(error),
  error,
});

export class Task implements Outcome {
  isHung = false;
  /** True if the task serves a stream, which may be idle for any time. */
  isOpenEnded = false;
  /** When the handler has returned, if the outcome came or comes later. */
  returnedAtMs: number | undefined;
  place = -1;

  constructor(
    readonly rule: TaskRule,
    readonly work: Work,
    /** A task that has begun later has a higher number. */
    readonly serial: number,
    private readonly nowMs: () => number,
    /** An `outcome` of null ends the task without counting it. */
    private readonly end: (task: Task, outcome: WorkOutcome | null) => void,
    private readonly refuse: (task: Task, error: unknown, status: number) => void,
  ) {}

  /** Runs the application's handler, so that its calls belong to this task. */
  run<T>(handler: () => T): T {
    return within(this.work, handler);
  }

  /** Runs a handler, and ends the task with its outcome. Use it only if the library awaits the result and catches errors. */
  runAwaited(handler: () => unknown, outcome: Omit<Outcome, 'drop'> = this): Promise<unknown> {
    try {
      // The result is wrapped in a promise, because a query builder runs its query each time that its `then` is called.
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

  /** Notes that the handler has done its part, and that the library has yet to confirm. The task can no longer hang. */
  returned(): void {
    this.returnedAtMs ??= this.nowMs();
  }

  /** Call it only when the final outcome was seen to be good. */
  succeeded(): void {
    safely(() => this.end(this, SUCCEEDED));
  }

  /** Ends a task whose final outcome cannot be seen. */
  unknown(): void {
    safely(() => this.end(this, UNKNOWN));
  }

  failed(error: unknown, failure?: Failure): void {
    safely(() => this.end(this, { is: 'failed', failure: failure ?? thrownFailure(error) }));
  }

  /** Ends a task that has answered with a deliberate error. That counts like an HTTP answer with this status of 4xx. */
  refused(error: unknown, status: number): void {
    safely(() => this.refuse(this, error, status));
  }

  drop(): void {
    safely(() => this.end(this, null));
  }
}

/** True while the handler of a task should end soon. */
const isOwed = ({ isOpenEnded, returnedAtMs }: Task): boolean => !isOpenEnded && returnedAtMs === undefined;

export class Tasks {
  /** The hooks begin their tasks in this instance, and do nothing while it is null. */
  static current: Tasks | null = null;
  /** Holds the tasks that are under way, in any order. */
  private readonly open: Task[] = [];
  private readonly losses = new Set<Loss>();
  private readonly readsClients = isEnabled('clients');
  private watchedCount = 0;
  private begunCount = 0;

  /** `statuses` and `totals` hold the sums of the process. */
  constructor(
    private readonly routes: RouteTable,
    private readonly nowMs: () => number,
    private readonly statuses = new Statuses(),
    private readonly totals?: Totals,
  ) {}

  /** `recordKey` is the key of the task's Kafka record, which stands for its client. */
  begin(given: TaskRule, recordKey?: unknown): Task {
    const outer = given.isNested ? currentWork() : undefined;
    const ofTransport = outer && this.open.findLast(({ work }) => work === outer);
    const isWatched = given.isNested && (hasContext() ? ofTransport?.rule.isWatched : this.watchedCount > 0);
    ofTransport?.drop();
    // A handled message ends the transport's own streak of failures, such as that of messages without a handler.
    if (ofTransport && this.routes.isFailing(ofTransport.rule.name))
      this.routes.endStreak(ofTransport.rule.name, this.nowMs());
    const rule = isWatched ? { ...given, isWatched } : given;
    const task = new Task(rule, new Work(this.nowMs()), this.begunCount++, this.nowMs, this.end, this.refuse);
    task.work.name = given.name;
    // An exception filter runs in the context of the transport, and may pass the record on.
    if (ofTransport) ofTransport.work.successor = task.work;
    task.work.topic = given.topic ?? ofTransport?.rule.topic;
    if (this.readsClients) task.work.client = ofTransport?.work.client ?? identifyClient({ user: readKey(recordKey) });
    if (this.open.length < OPEN_MAX) addPlaced(this.open, task);
    if (given.isWatched) this.watchedCount += 1;
    return task;
  }

  /**
   * Notes that a consumer gets no more work, although the program has not stopped it. Call the returned function when
   * the consumer is subscribed again. The time in which its broker is away does not count against the consumer.
   */
  unsubscribed(name: string, error?: unknown, isBrokerAway?: Loss['isBrokerAway']): Undo {
    const failure: Failure = { class: 'local', code: 'unsubscribed', error };
    const loss = { name, failure, isBrokerAway, sinceMs: this.nowMs() };
    if (this.losses.size < LOSSES_MAX) this.losses.add(loss);
    return () => {
      if (this.losses.delete(loss) && this.routes.isFailing(name)) this.routes.endStreak(name, this.nowMs());
    };
  }

  /** Ends a task whose caller has left. That is a failure only if the caller could have expected an answer by then. */
  abandon(task: Task): void {
    const isLate = isOwed(task) && this.routes.isAbandoned(task.rule.name, this.nowMs() - task.work.startedMs);
    this.end(task, isLate ? ABANDONED : null);
  }

  /** Counts the tasks that hang by now, and marks the consumers that stand still. */
  review(nowMs: number): void {
    const { routes } = this;
    for (const loss of this.losses)
      if (loss.isBrokerAway?.(nowMs)) loss.sinceMs = nowMs;
      else routes.markUnsubscribed(loss.name, nowMs, loss.sinceMs, loss.failure);
    for (const task of this.listOldestFirst()) {
      const { rule, work } = task;
      if (!isOwed(task) || (rule.isWatched && this.isInsideWatched(task))) continue;
      const verdict = routes.judgeTask(rule.name, work, nowMs, rule.limitMs);
      const isCounted = task.isHung && (verdict !== 'stuck' || routes.isFailing(rule.name));
      if (verdict === 'lost') task.drop();
      else if (verdict !== 'running' && !isCounted) countFailure(routes, rule.name, nowMs, work, HUNG);
      task.isHung ||= verdict !== 'running';
      if (verdict === 'stuck') routes.markStuck(rule.name, nowMs);
    }
  }

  /** Lists the open tasks that began before that time, except those that later tasks have overtaken. */
  waiting(beforeMs: number): { route: string; work: Work }[] {
    return this.listOldestFirst()
      .filter((task) => task.work.startedMs < beforeMs && isOwed(task))
      .filter(({ rule, work }) => rule.isWatched || !this.routes.isOvertaken(rule.name, work))
      .map(({ rule, work }) => ({ route: rule.name, work }));
  }

  /** Returns when the oldest open task began. Streams are ignored, and without any other task the result is Infinity. */
  oldestStartMs(): number {
    return this.open.reduce((ms, task) => (isOwed(task) ? Math.min(ms, task.work.startedMs) : ms), Infinity);
  }

  private listOldestFirst(): Task[] {
    return this.open.toSorted((a, b) => a.serial - b.serial);
  }

  /** Without a context, a nested task may have been taken for a Kafka consumer's by mistake, so one must still be open. */
  private isInsideWatched({ rule }: Task): boolean {
    return !rule.isNested || hasContext() || this.watchedCount > 0;
  }

  private readonly refuse = (task: Task, error: unknown, status: number): void => {
    if (task.work.isOver) return;
    this.statuses.add(status);
    noteThrown(error, task.work, this.nowMs());
    this.end(task, { is: 'succeeded', status });
  };

  private readonly end = (task: Task, outcome: WorkOutcome | null): void => {
    const { rule, work, isHung, isOpenEnded } = task;
    if (work.isOver) return;
    const nowMs = this.nowMs();
    const returnedAtMs = task.returnedAtMs ?? nowMs;
    if (isOpenEnded || nowMs - returnedAtMs >= LATE_OUTCOME_MS) work.isTimed = false;
    removePlaced(this.open, task);
    if (rule.isWatched && !rule.isNested) this.watchedCount -= 1;
    if (rule.isInTotals && outcome !== null) this.totals?.observe(outcome.is);
    if (outcome?.is === 'succeeded' || outcome?.is === 'unknown')
      this.routes.answered(rule.name, returnedAtMs - work.startedMs);
    if (outcome?.is === 'succeeded') countSuccess(this.routes, rule.name, nowMs, work, outcome.status);
    else if (outcome?.is === 'unknown') countUnknown(this.routes, rule.name, nowMs, work);
    else if (outcome !== null && !isHung) countFailure(this.routes, rule.name, nowMs, work, outcome.failure);
    work.end();
  };
}

/** A key that a deserializer has turned into an object is not read, because its getters may have effects. */
function readKey(key: unknown): string | Buffer | undefined {
  if (Buffer.isBuffer(key)) return key;
  return typeof key === 'string' || typeof key === 'number' ? String(key) : undefined;
}
