/** Counts the spans of outgoing calls for their targets, and reports those targets. */
import type { CallReport, Span, TopOperations } from '@muster/contracts';
import {
  classOfStatus,
  CountedTarget,
  type ErrorReader,
  type Failure,
  OperationTable,
  type Origin,
  type RouteOf,
  selectReports,
  takeOperations,
  TargetTable,
} from '@muster/counting';
import type { SpanError } from './errors/span-error.js';
import { DETAILED_TARGETS_MAX, TRAFFIC_WINDOW_MS } from './limits.js';
import { CallReader, type CallSpan, failureOfError } from './reading/call.js';
import { Recent } from './recent.js';
import { Stalls } from './stalls.js';

/** Holds what the work that has made a call needs to know about it. */
export interface CountedCall {
  readonly target: CountedTarget;
  readonly startUnixMs: number;
  readonly endUnixMs: number;
  readonly isOpenEnded: boolean;
  readonly operation: string | undefined;
  readonly isWrite: boolean;
  readonly error: SpanError | undefined;
  readonly failure: Failure | undefined;
  /** The name is filled in when the span of the work arrives. */
  readonly work: { name: string | undefined; readonly isOver: true };
}

/** Calls without an address are counted under this one, which is never reported. They still explain failed work. */
const NO_ADDRESS = 'unknown';
const METHODS_REMEMBERED = { count: 1000, ms: Infinity };
const OF_CONNECTING: ReadonlySet<unknown> = new Set(['connect', 'auth', 'overload']);

export class Calls {
  readonly targets = new TargetTable();
  private readonly reader = new CallReader();
  private readonly stalls = new Stalls();
  private readonly addressesByMethod = new Recent<string>(METHODS_REMEMBERED);

  constructor(
    private readonly errors: ErrorReader,
    private readonly routeOf: RouteOf,
    private operationsAtMs: number,
  ) {}

  /** Returns undefined if the span is not counted as a call. */
  count(span: Span, nowMs: number): CountedCall | undefined {
    const call = this.reader.read(span);
    if (call === undefined) return undefined;
    const { startUnixMs, endUnixMs } = span;
    const { operation, error, isOpenEnded = false } = call;
    const target = this.findOrAddTarget(call, nowMs);
    const refusal = noteAnswer(target, call.status, nowMs);
    const failure = call.failure ?? (refusal && target.refusals.isRefusing(nowMs) ? refusal : undefined);
    const work = { name: undefined, isOver: true } as const;
    const wasHeldUp = this.stalls.noteEnd(`${target.url} ${operation ?? call.method}`, span, nowMs);
    const durationMs = endUnixMs - startUnixMs;

    if (failure === undefined && (isOpenEnded || wasHeldUp)) target.addUntimed(nowMs);
    else {
      // A schema error does not count against the server, because the server did answer.
      target.add(nowMs, durationMs, failure?.class === 'schema' ? undefined : failure);
      const ended = { name: operation ?? '', startedMs: nowMs - durationMs, work, place: -1, hasError: !!error };
      target.operations?.add(ended, durationMs, failure !== undefined);
    }
    const isWrite = operation !== undefined && this.reader.operations.isWrite(operation);
    return {
      target,
      startUnixMs,
      endUnixMs,
      isOpenEnded,
      operation,
      isWrite,
      error,
      failure: failure ?? refusal,
      work,
    };
  }

  /**
   * Counts the error of some work against a server, and returns that server, if the error shows that the work could
   * not connect to it. Most drivers make no span of a connection.
   */
  blameUnreached(error: SpanError, nowMs: number): Origin | undefined {
    if (!OF_CONNECTING.has(error.class)) return undefined;
    const known = this.targets.list(error.driver).filter(({ isIgnored }) => !isIgnored);
    const named = selectNamed(known, error.text);
    const candidates = named.length === 0 && error.driver !== undefined && !error.unreached ? known : named;
    const target = candidates.length === 0 ? this.addUnreached(error, nowMs) : candidates[0];
    if (target === undefined || candidates.length > 1) return undefined;
    const failure = failureOfError(error, 'connect');
    target.add(nowMs, 0, failure);
    return { target, failure };
  }

  report(nowMs: number): CallReport[] {
    this.targets.keepBusiest(nowMs);
    const targets = this.targets.listReportable(nowMs);
    let detailedCount = 0;
    return selectReports(targets.map((target) => target.report(nowMs))).map((report) => {
      const target = report.failures && targets.find(({ url }) => url === report.to);
      const troubled = target?.operations?.troubled(nowMs, target.slowFromMs, this.routeOf) ?? [];
      return troubled.length > 0 && ++detailedCount <= DETAILED_TARGETS_MAX ? { ...report, troubled } : report;
    });
  }

  /** Returns the busiest operations once in each window, and undefined in between. */
  takeOperations(nowMs: number): TopOperations | undefined {
    const spanMs = Math.round(nowMs - this.operationsAtMs);
    if (spanMs < TRAFFIC_WINDOW_MS) return undefined;
    this.operationsAtMs = nowMs;
    const targets = takeOperations(this.targets.list(), spanMs, this.routeOf);
    return targets.length === 0 ? undefined : { upMs: Math.round(nowMs), spanMs, targets };
  }

  /** A program that has started during an outage has made no call from which its database could be known. */
  private addUnreached({ driver, unreached }: SpanError, nowMs: number): CountedTarget | undefined {
    if (driver === undefined || unreached === undefined) return undefined;
    const call = { scheme: driver, address: unreached, operation: '', error: undefined, failure: undefined };
    return this.findOrAddTarget(call, nowMs);
  }

  private findOrAddTarget(call: CallSpan, nowMs: number): CountedTarget {
    const { scheme, operation } = call;
    const address = this.findAddress(call, nowMs) ?? NO_ADDRESS;
    const known = this.targets.find(scheme, address);
    if (known !== undefined) return known;
    const target = new CountedTarget(scheme, address, address === NO_ADDRESS, this.errors);
    if (operation !== undefined && !target.isIgnored) target.operations = new OperationTable();
    return this.targets.add(target, nowMs);
  }

  /** A gRPC call that gets no connection has no address, so it counts for the server that last had that method. */
  private findAddress({ address, method, error }: CallSpan, nowMs: number): string | undefined {
    if (method === undefined) return address;
    const earlier = this.addressesByMethod.get(method);
    if (address !== undefined && address !== earlier) this.addressesByMethod.set(method, address, nowMs);
    return address ?? earlier ?? error?.unreached;
  }
}

/** Notes a status below 500. Returns a failure if that status refuses the caller's credentials or rate. */
function noteAnswer({ refusals }: CountedTarget, status: number | undefined, nowMs: number): Failure | undefined {
  if (status === undefined) return undefined;
  const known = classOfStatus(status);
  refusals.add(known !== undefined, nowMs);
  return known && { class: known, code: String(status) };
}

/** Selects the targets whose port the text names. The host decides only between several, because texts may have its IP. */
function selectNamed(targets: readonly CountedTarget[], text: string): CountedTarget[] {
  const numbers: readonly string[] = text.match(/(?<![\w.])\d{2,5}(?!\w|\.\d)/g) ?? [];
  const byPort = targets.filter(({ address }) => numbers.includes(address.slice(address.lastIndexOf(':') + 1)));
  return byPort.length < 2 ? byPort : byPort.filter(({ address }) => text.includes(address.replace(/:\d+$/, '')));
}
