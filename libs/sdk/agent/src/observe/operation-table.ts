/** The calls to one database by operation: which take the most time, and which wait or fail. Its memory is bounded. */
import {
  type OperationFigures,
  OPERATIONS_MAX,
  TRAFFIC_WINDOW_MS,
  TROUBLED_OPERATIONS_MAX,
  type TroubledOperation,
} from '@muster/contracts';
import { responsiveMsAt } from '../runtime/stalls.js';
import type { RouteOf, Routed } from './routed.js';

/** Further ones have no name, until others have been idle for an interval. */
const NAMES_MAX = 256;
const RUNNING_MAX = 1000;
/** A call that never ended is forgotten when one that began this much later has been answered. */
const KEPT_MS = 600_000;
/** Calls that begin together end in any order. */
const OVERTAKEN_TIMES_USUAL = 5;
/** An interval that is this much slower raises the usual only by elapsed time: e-fold in `learningMs`. */
const USUAL = { times: 2, learningMs: 600_000, weight: 0.2 };

class Operation {
  n = 0;
  ms = 0;
  failed = 0;
  slowestMs = -1;
  /** Of its slowest call in this interval. */
  work: Routed | undefined;
  usualMs: number | undefined;
  /** Since the last pause in its failures. */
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

export interface Running {
  readonly name: string;
  /** On the clock of `responsiveMsAt`. */
  readonly startedMs: number;
  readonly work: Routed | undefined;
  /** Among the calls under way; -1 if it is not listed. */
  place: number;
  /** Also one that says nothing against the server, such as a duplicate key. */
  hasError: boolean;
}

export class OperationTable {
  private readonly byName = new Map<string, Operation>();
  private readonly running: Running[] = [];
  /** When the newest call began that has been answered. */
  private answeredMs = -Infinity;

  begin(name: string, startedMs: number, work: Routed | undefined): Running {
    const one = { name, startedMs, work, place: -1, hasError: false };
    if (this.running.length < RUNNING_MAX) one.place = this.running.push(one) - 1;
    return one;
  }

  remove(one: Running): void {
    const last = one.place < 0 ? undefined : this.running.pop();
    if (last !== undefined && last !== one) this.running[(last.place = one.place)] = last;
    one.place = -1;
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

  /** Ends an interval. Those that are not among the largest are summed up under an empty name. */
  take(spanMs: number, routeOf: RouteOf): OperationFigures[] {
    const used = [...this.byName.values()].filter(({ n }) => n > 0).sort((a, b) => b.ms - a.ms);
    const largest = used.filter(({ name }) => name !== '').slice(0, OPERATIONS_MAX - 1);
    const rest = new Operation('');
    for (const one of used)
      for (const field of largest.includes(one) ? [] : (['n', 'ms', 'failed'] as const)) rest[field] += one[field];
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
    for (const one of used) one.endInterval(spanMs);
    for (const one of this.running.filter(({ startedMs }) => this.answeredMs - startedMs > KEPT_MS)) this.remove(one);
    return figures;
  }

  /** The one that has waited longest comes first, and then the commonest. */
  troubled(nowMs: number, slowFromMs: number, routeOf: RouteOf): TroubledOperation[] {
    const atMs = responsiveMsAt(nowMs);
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
    for (const one of this.byName.values())
      if (recentFailuresOf(one, atMs) > 0) entryOf(one.name, one.failing?.work, 0).failed = recentFailuresOf(one, atMs);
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
