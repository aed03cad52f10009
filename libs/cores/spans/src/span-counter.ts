/**
 * Reduces the spans of one program to the results of its heartbeats, with the tables that the agent has for Node.
 *
 * A call is counted for its target when its span arrives. It then waits for the span of its work, which ends later and
 * may come in the next batch. Spans in between only pass their calls on. No span is kept.
 */
import type { Results, RouteReport, Span } from '@muster/contracts';
import { Counter, type ErrorReader, type RouteOf, type WorkNames } from '@muster/counting';
import { Calls } from './calls.js';
import type { Coverage } from './coverage.js';
import { readError } from './errors/span-error.js';
import { SPAN_LIMITS } from './limits.js';
import { GoRoutes } from './reading/go-routes.js';
import { isRunOfJob, readMessage } from './reading/message.js';
import { isOfServer, readServed, wasLeftOpen } from './reading/work.js';
import { Recent } from './recent.js';
import type { Connection } from './unfinished/connections.js';
import { Unfinished } from './unfinished/unfinished.js';
import { type Below, Work } from './work.js';

export interface SpanSight {
  /** Redacts a `SpanError`. */
  readonly errors: ErrorReader;
  readonly names: WorkNames;
  /** True if the program itself holds this text, so that it is no user's data. */
  readonly isInProgram: (text: string) => boolean;
  readonly coverage: Coverage;
}

/** `ms` is on a steady clock. `unixMs` is only compared with the times in spans. */
export interface Now {
  readonly ms: number;
  readonly unixMs: number;
}

/** An empty `via` would claim that no call was at fault, but a call without an instrumentation makes no span. */
function withoutEmptyVia(route: RouteReport): RouteReport {
  const { via, ...failures } = route.failures;
  return via ? route : { ...route, failures };
}

export class SpanCounter {
  private readonly counter: Counter;
  private readonly calls: Calls;
  private readonly work: Work;
  private readonly unfinished: Unfinished;
  private readonly goRoutes: GoRoutes;
  private readonly counted = new Recent<true>(SPAN_LIMITS.repeated);
  private readonly belowByParent = new Recent<Below>(SPAN_LIMITS.waiting);
  /** A router and the server around it may each make a span of one request. The inner one has the route, and counts. */
  private readonly parentsOfWork = new Recent<true>(SPAN_LIMITS.repeated);

  constructor(
    private readonly sight: SpanSight,
    nowMs: number,
  ) {
    const { errors, names } = sight;
    // Sends are not reported as flows, because many of them end after their work or make no span at all.
    this.counter = new Counter({ errors, names, hasContext: () => true, usesKafka: () => false }, nowMs);
    const routeOf: RouteOf = (work) => (work?.name === undefined ? {} : { route: names.showWork(work.name) });
    this.calls = new Calls(errors, routeOf, nowMs);
    this.work = new Work(this.counter, this.calls);
    this.goRoutes = new GoRoutes(sight.isInProgram);
    this.unfinished = new Unfinished(this.work, this.counter.routes);
  }

  add(spans: readonly Span[], now: Now): void {
    const { coverage } = this.sight;
    // The spans of a batch are grouped by their instrumentation, so a parent may stand before its children.
    for (const span of orderChildrenFirst(spans)) {
      coverage.noteSpan(span, now.ms);
      if (!(span.endUnixMs >= span.startUnixMs) || !(span.startUnixMs > 0)) continue;
      if (now.unixMs - span.endUnixMs > SPAN_LIMITS.lateMs) coverage.noteLoss('late', now.ms);
      else this.addOnce(span, now.ms);
    }
  }

  /** Takes the connections of the program's port. Call it about once a second. */
  look(connections: readonly Connection[], nowMs: number): void {
    this.unfinished.look(connections, nowMs, this.sight.coverage.hasDroppedSpans(nowMs));
  }

  /** Returns the results for one heartbeat, and the share of requests that has failed since the last one. */
  take(nowMs: number): { readonly results: Results | undefined; readonly errorRate: number } {
    const { counter, work } = this;
    if (!this.sight.coverage.hasDroppedSpans(nowMs)) this.unfinished.markStuckWorker(nowMs);
    const errorRate = work.totals.takeErrorRate();
    counter.routes.keepBusiest(nowMs);
    const observed = {
      routes: counter.routes.report(nowMs).map(withoutEmptyVia),
      calls: this.calls.report(nowMs),
      callDurations: this.calls.targets.durations.take(nowMs),
    };
    const operations = this.calls.takeOperations(nowMs);
    const counted = { ...counter.takeResults(observed, nowMs), ...(operations && { operations }) };
    const totals = work.report();
    const isEmpty = totals.count === 0 && Object.keys(counted).length === 0;
    return { results: isEmpty ? undefined : { ...totals, ...counted }, errorRate };
  }

  private addOnce(span: Span, nowMs: number): void {
    const key = span.traceId + span.id;
    if (span.id !== '' && this.counted.get(key)) return;
    this.counted.set(key, true, nowMs);
    const below = this.belowByParent.take(key) ?? { calls: [], error: undefined };
    this.unfinished.tasks.noteSpan(key);
    if (isOfServer(span) || span.kind === 'consumer') return this.addWork(span, below, nowMs);

    // A library may make a span around that of its driver. The driver's span is the call.
    const call = span.kind === 'internal' || below.calls.length > 0 ? undefined : this.calls.count(span, nowMs);
    if (call !== undefined) {
      this.sight.coverage.seen.calls += 1;
      below.calls.push(call);
    } else if (isRunOfJob(span)) below.error = readError(span);
    else if (span.kind === 'internal') below.error = readError(span) ?? below.error;
    if (span.parentId === '') for (const own of below.calls) this.work.noteOutcome(own, undefined, nowMs);
    else if (below.calls.length > 0 || below.error !== undefined) this.passUp(span, below, nowMs);
  }

  private addWork(span: Span, { calls, error: inner }: Below, nowMs: number): void {
    const { coverage } = this.sight;
    const [own, isMessage] = [readError(span), span.kind === 'consumer'];
    const below = { calls, error: own ?? inner };
    const hasFailedCall = calls.some(({ failure }) => failure !== undefined);
    const work = isMessage ? readMessage(span, below.error, hasFailedCall) : readServed(span, own, this.goRoutes);
    const isWork = typeof work === 'object';
    if (!isMessage && this.isAroundOther(span, isWork, nowMs)) return;
    const wasLost = !isMessage && this.unfinished.noteServed(span, isWork, nowMs);
    if (work === 'unknown') coverage.noteUncounted(span, nowMs);
    if (!isWork || (isMessage && !coverage.canShowFailure(span, work.wrapsHandler === true, nowMs))) return;
    coverage.noteWork(span);
    if (isMessage) this.unfinished.tasks.noteEnd(work.name, calls, span.endUnixMs - span.startUnixMs, nowMs);
    else if (!wasLost) this.work.countInTotals(work);
    this.work.count(span, work, below, nowMs);
  }

  /** True if the span only wraps that of the same request. Later requests may lie below one that was left open. */
  private isAroundOther(span: Span, isWork: boolean, nowMs: number): boolean {
    const { traceId, id, parentId } = span;
    if (isWork && parentId !== '') this.parentsOfWork.set(traceId + parentId, true, nowMs);
    return this.parentsOfWork.take(traceId + id) === true && !wasLeftOpen(span);
  }

  private passUp({ traceId, parentId }: Span, { calls, error }: Below, nowMs: number): void {
    const key = traceId + parentId;
    const below = this.belowByParent.get(key) ?? { calls: [], error: undefined };
    below.error = error ?? below.error;
    for (const call of calls)
      if (below.calls.length < SPAN_LIMITS.callsOfWork) below.calls.push(call);
      else if (call.failure !== undefined) below.calls.splice(-1, 1, call);
    this.belowByParent.set(key, below, nowMs, Math.max(1, calls.length));
    const call = calls.at(-1);
    if (call !== undefined && !this.counted.get(key)) this.unfinished.tasks.noteCall(key, call, nowMs);
  }
}

/** Orders spans by their ends. A clock may be too coarse to tell a parent's end from its child's, so the start decides then. */
function orderChildrenFirst(spans: readonly Span[]): Span[] {
  const isWork = ({ kind }: Span): number => Number(kind === 'server' || kind === 'consumer');
  return spans.toSorted((a, b) => a.endUnixMs - b.endUnixMs || b.startUnixMs - a.startUnixMs || isWork(a) - isWork(b));
}
