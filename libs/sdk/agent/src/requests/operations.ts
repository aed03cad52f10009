/**
 * Counts the operations inside a request, such as the root fields of GraphQL and the procedures of tRPC. They are
 * counted instead of the request, whose route is shared by all of them, and whose status may hide their errors.
 */
import { copyText, type Failure, type RouteTable, type Statuses, type Totals } from '@muster/counting';
import { fieldsOf, safely } from '../hooks/guards.js';
import { countFailure, countSuccess, countUnknown } from '../observe/count-work.js';
import type { Refusal } from '../observe/faults.js';
import { noteThrown } from '../observe/handled-errors.js';
import { thrownFailure } from '../observe/tasks.js';
import type { Work } from '../observe/work.js';
import { PlainErrors } from './plain-errors.js';

/** An operation has ended well if it has none of these. A failure overrules a refusal, and both overrule `isUnknown`. */
export interface Outcome {
  failure?: Failure | undefined;
  refusal?: Refusal | undefined;
  isUnknown?: boolean;
}

export interface Operation extends Outcome {
  /** The name is a constant of the program, such as `Mutation.pay` or `procedure cart.get`. */
  readonly name: string;
  isOpen: boolean;
  /** Lists the aliases under which the errors of a GraphQL field appear in the answer. They never leave the process. */
  readonly keys?: string[];
}

/** Further operations of one request are not counted, so that a huge batch costs little and weighs little. */
export const OPERATIONS_MAX = 64;
const KIND_LENGTH_MAX = 400;

const isWell = ({ failure, refusal }: Outcome): boolean => failure === undefined && refusal === undefined;

/** Keeps the first failure of an operation, and its first refusal. A failure overrules a refusal when it is counted. */
export function addOutcome(operation: Operation, { failure, refusal }: Outcome): void {
  operation.failure ??= failure;
  operation.refusal ??= refusal;
}

/** Errors are told apart by the two frames in which they were made, because their messages may hold varying data. */
function kindOfError(error: unknown): string {
  const { stack, message } = fieldsOf(error);
  const frames = /\n {4}at .*(?:\n.*)?/.exec(String(stack))?.[0];
  return copyText((frames ?? String(message).replaceAll(/\d+/g, '')).slice(0, KIND_LENGTH_MAX));
}

export class OperationCounter {
  /** The hooks count in this instance, and do nothing while it is null. */
  static current: OperationCounter | null = null;
  /** Holds the executions that have just ended, and whose request is not known. The oldest comes first. */
  private readonly unclaimed: (readonly [readonly Operation[], Work])[] = [];
  private readonly plainErrors = new PlainErrors();

  constructor(
    private readonly routes: RouteTable,
    private readonly totals: Totals,
    private readonly statuses: Statuses,
    private readonly nowMs: () => number,
  ) {}

  /** Each operation gets the duration and the calls of the whole work, because its caller has waited for all of it. */
  count(operations: readonly Operation[], work: Work): void {
    const { errors, isTimed } = work;
    const nowMs = this.nowMs();
    // The errors that the work has met belong to the operations that went wrong, or else to the first one.
    const firstOfWell = operations.every(isWell) ? operations[0] : undefined;
    for (const operation of operations) {
      const { name, refusal } = operation;
      const failure = operation.failure ?? this.judgeUnfailed(operation, work.client, nowMs);
      const isUnknown = failure === undefined && refusal === undefined && operation.isUnknown;
      work.errors = operation === firstOfWell || !isWell(operation) ? errors?.slice() : undefined;
      work.isTimed = isTimed;
      this.totals.observe(failure ? 'failed' : isUnknown ? 'unknown' : 'succeeded');
      if (failure !== undefined) countFailure(this.routes, name, nowMs, work, failure);
      else if (isUnknown) countUnknown(this.routes, name, nowMs, work);
      else {
        if (refusal === undefined) this.routes.answered(name, nowMs - work.startedMs, work);
        else this.statuses.add(refusal.status);
        noteThrown(refusal?.error, work, nowMs);
        countSuccess(this.routes, name, nowMs, work, refusal?.status);
      }
      // The computing time and the sent records must count only once.
      work.selfMs = 0;
      work.sent = undefined;
    }
  }

  /**
   * Takes an execution whose request is not known, as before Node 24. A server answers in the same turn of the event
   * loop in which the execution ends, so the next answer claims it. If none follows, it is counted as work of its own.
   */
  offer(operations: readonly Operation[], work: Work): void {
    if (this.unclaimed.push([operations, work]) === 1) setImmediate(this.countUnclaimed).unref();
  }

  claim(): readonly Operation[] | undefined {
    return this.unclaimed.shift()?.[0];
  }

  /** Returns a failure if the operation's plain error shows that it is broken. */
  private judgeUnfailed(operation: Operation, client: number | undefined, atMs: number): Failure | undefined {
    const { name, refusal, isUnknown } = operation;
    if (refusal === undefined && !isUnknown) this.plainErrors.noteAnswer(name, client);
    if (!refusal?.isPlain) return undefined;
    const kind = safely(() => kindOfError(refusal.error)) ?? '';
    return this.plainErrors.noteError(name, { kind, client, atMs }) ? thrownFailure(refusal.error) : undefined;
  }

  private readonly countUnclaimed = (): void => {
    for (const [operations, work] of this.unclaimed.splice(0)) safely(() => this.count(operations, work));
  };
}
