/**
 * Counts the calls to one database by operation, and reports which operations take the most time, wait or fail. Its
 * memory is bounded. All times are on a clock that stops while the process stalls, so that a stall blames no query.
 */
import type { OperationFigures, TroubledOperation } from '@muster/contracts';
import { OPERATIONS_MAX, TRAFFIC_WINDOW_MS, TROUBLED_OPERATIONS_MAX } from '../limits.js';
import { addPlaced, type Placed, removePlaced } from '../placed.js';
import type { RouteOf, Routed } from './routed.js';

/** Further operations are counted without a name, until others have been idle for an interval and make room. */
const NAMES_MAX = 256;
const RUNNING_MAX = 1000;
/** A call that never ended is forgotten when a call that began this much later has been answered. */
const KEPT_MS = 600_000;
/** A call counts as overtaken only by one that began several usual durations later, since close calls end in any order. */
const OVERTAKEN_TIMES_USUAL = 5;
/** An interval that is `times` slower than usual raises the usual duration only by elapsed time, e-fold in `learningMs`. */
const USUAL = { times: 2, learningMs: 600_000, weight: 0.2 };

class Operation {
  n = 0;
  ms = 0;
  failed = 0;
  slowestMs = -1;
  /** The work that has made the slowest call in this interval. */
  work: Routed | undefined;
  usualMs: number | undefined;
  /** Counts the failures since the operation last went without one for a whole window. */
  failing: { count: number; atMs: number; work: Routed | undefined } | undefined;

  constructor(readonly name: string) {}

  endInterval(spanMs: number): void {
    const meanMs = this.ms / this.n;
    const { usualMs = meanMs } = this;
    if (this.ms > 0 && this.failed < this.n)
      this.usualMs =
        meanMs > USUAL.times * usualMs
          ? usualMs * (1 + spanMs / USUAL.learningMs)
          : usualMs + USUAL.weight * (meanMs - usualMs);
    [this.n, this.ms, this.failed, this.slowestMs, this.work] = [0, 0, 0, -1, undefined];
  }
}

/** A call of one operation that is under way. */
export interface Running extends Placed {
  readonly name: string;
  readonly startedMs: number;
  readonly work: Routed | undefined;
  /** True after any error, even one that says nothing against the server, such as a duplicate key. */
  hasError: boolean;
}

export class OperationTable {
  private readonly byName = new Map<string, Operation>();
  private readonly running: Running[] = [];
  /** The time at which the newest call began that has been answered. */
  private answeredMs = -Infinity;

  /** Lists the shell's own record of the call, from which the waiting operations are worked out on demand. */
  begin(call: Running): void {
    if (this.running.length < RUNNING_MAX) addPlaced(this.running, call);
  }

  remove(call: Running): void {
    removePlaced(this.running, call);
  }

  add({ name, startedMs, work, hasError }: Running, durationMs: number, hasFailed: boolean): void {
    const operation = this.byName.get(name) ?? this.named(this.byName.size < NAMES_MAX ? name : '');
    operation.n += 1;
    operation.ms += Math.max(0, durationMs);
    if (durationMs > operation.slowestMs) [operation.slowestMs, operation.work] = [durationMs, work];
    if (hasFailed || hasError) operation.failed += 1;
    if (!hasFailed) return void (this.answeredMs = Math.max(this.answeredMs, startedMs));
    const atMs = startedMs + durationMs;
    operation.failing = { count: 1 + recentFailuresOf(operation, atMs), atMs, work };
  }

  /** Ends an interval. Operations that are not among the most time-consuming are summed up under an empty name. */
  take(spanMs: number, routeOf: RouteOf): OperationFigures[] {
    const used = [...this.byName.values()].filter(({ n }) => n > 0).sort((a, b) => b.ms - a.ms);
    const largest = used.filter(({ name }) => name !== '').slice(0, OPERATIONS_MAX - 1);
    const rest = new Operation('');
    for (const operation of used)
      for (const field of largest.includes(operation) ? [] : (['n', 'ms', 'failed'] as const))
        rest[field] += operation[field];
    const figures = [...largest, ...(rest.n > 0 ? [rest] : [])].map(({ name, n, ms, failed, usualMs, work }) => ({
      of: name,
      n,
      ms: Math.round(10 * ms) / 10,
      ...(failed > 0 && { failed }),
      ...(usualMs !== undefined && { usualMs: Number(usualMs.toPrecision(2)) }),
      ...(name !== '' && routeOf(work)),
    }));
    if (this.byName.size >= NAMES_MAX)
      for (const { name, n } of this.byName.values()) if (n === 0) this.byName.delete(name);
    for (const operation of used) operation.endInterval(spanMs);
    for (const call of this.running.filter(({ startedMs }) => this.answeredMs - startedMs > KEPT_MS)) this.remove(call);
    return figures;
  }

  /** Lists the operations that wait or fail. The one that has waited longest comes first, and then the commonest. */
  troubled(atMs: number, slowFromMs: number, routeOf: RouteOf): TroubledOperation[] {
    const all = new Map<string, Omit<TroubledOperation, 'route'> & Pick<Running, 'work'>>();
    const entryOf = (of: string, work: Routed | undefined, ms: number): TroubledOperation => {
      const entry = all.get(of) ?? { of, waiting: 0, overtaken: 0, failed: 0, ms: Math.round(ms), work };
      all.set(of, entry);
      return entry;
    };
    const waiting = this.running.filter(({ startedMs }) => atMs - startedMs >= slowFromMs);
    for (const { name, startedMs, work } of waiting.sort((a, b) => a.startedMs - b.startedMs)) {
      const entry = entryOf(name, work, atMs - startedMs);
      const usualMs = this.byName.get(name)?.usualMs ?? Infinity;
      entry.waiting += 1;
      if (this.answeredMs - startedMs > Math.min(slowFromMs, OVERTAKEN_TIMES_USUAL * usualMs)) entry.overtaken += 1;
    }
    for (const operation of this.byName.values())
      if (recentFailuresOf(operation, atMs) > 0)
        entryOf(operation.name, operation.failing?.work, 0).failed = recentFailuresOf(operation, atMs);
    const others = [...all.values()];
    const oldest = others.splice(0, Math.min(1, waiting.length));
    return [...oldest, ...others.sort((a, b) => b.waiting + b.failed - a.waiting - a.failed)]
      .slice(0, TROUBLED_OPERATIONS_MAX)
      .map(({ work, ...entry }) => ({ ...entry, ...routeOf(work) }));
  }

  private named(name: string): Operation {
    const operation = this.byName.get(name) ?? new Operation(name);
    this.byName.set(name, operation);
    return operation;
  }
}

const recentFailuresOf = ({ failing }: Operation, atMs: number): number =>
  failing !== undefined && atMs - failing.atMs < TRAFFIC_WINDOW_MS ? failing.count : 0;
