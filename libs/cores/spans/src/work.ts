/** Counts the span of a request or a message together with its calls, and links a failure to the call at fault. */
import type { Results, Span } from '@muster/contracts';
import { CountedWork, type Counter, type Evidence, Statuses, Totals, UNKNOWN } from '@muster/counting';
import type { Calls, CountedCall } from './calls.js';
import type { SpanError } from './errors/span-error.js';
import { readClient } from './reading/client.js';
import type { WorkSpan } from './reading/work.js';
import { Stalls } from './stalls.js';

/** Holds what the spans below one span have shown. */
export interface Below {
  readonly calls: CountedCall[];
  /** The latest error of a span that is no call, such as that of a controller, or at last of the work itself. */
  error: SpanError | undefined;
}

export class Work {
  readonly totals = new Totals();
  private readonly statuses = new Statuses();
  private readonly stalls = new Stalls();
  private unmatched = 0;

  constructor(
    private readonly counter: Counter,
    private readonly calls: Calls,
  ) {}

  /** Counts the span of a request in the totals of the member. */
  countInTotals({ kind, status, outcome }: WorkSpan): void {
    this.totals.observe(outcome.is, kind === 'request' && status >= 500 ? status : undefined);
    this.statuses.add(status);
  }

  /** Counts work that has ended no span. It has no duration, because nobody knows when it began. */
  countUnfinished(name: string, code: string, nowMs: number): void {
    if (!name.startsWith('handler ')) this.totals.observe('failed');
    const work = Object.assign(new CountedWork(nowMs), { isTimed: false });
    const failure = { class: code === 'hung' ? 'timeout' : 'other', code } as const;
    this.counter.routes.count(name, nowMs, work, { is: 'failed', failure });
  }

  count(span: Span, { name, status, outcome, isOpenEnded, topic }: WorkSpan, below: Below, nowMs: number): void {
    const { routes } = this.counter;
    const work = new CountedWork(nowMs - (span.endUnixMs - span.startUnixMs));
    work.client = readClient(span);
    // A 404 for an unknown route adds no route to the table, because scanners ask for any number of paths.
    if (status === 404 && !routes.has(name)) {
      this.unmatched += 1;
      return routes.unmatched(work, nowMs);
    }

    work.topic = topic;
    work.isTimed = !this.stalls.noteEnd(name, span, nowMs) && !isOpenEnded;
    addUses(work, span, below.calls);
    for (const call of below.calls) {
      call.work.name = name;
      this.noteOutcome(call, work, nowMs);
    }
    const { error } = below;
    if (outcome.is === 'failed') {
      const failure = {
        class: error?.class ?? outcome.class,
        code: outcome.code ?? error?.code ?? error?.name ?? 'Error',
      };
      const evidence = this.gatherEvidence(error, below.calls, nowMs);
      return routes.count(name, nowMs, work, { is: 'failed', failure: { ...failure, error }, evidence });
    }
    if (error !== undefined) this.counter.errors.addError({ source: 'thrown', error }, work, nowMs);
    routes.count(name, nowMs, work, outcome.is === 'unknown' ? UNKNOWN : { is: 'succeeded', status });
  }

  /** Counts a write, or the error of a call. The counts show a loss even if the work catches that error. */
  noteOutcome(call: CountedCall, work: CountedWork | undefined, nowMs: number): void {
    const { target, operation, isWrite, error, failure } = call;
    if (target.isIgnored) return;
    const { errors } = this.counter;
    const isCallFailure = failure !== undefined && failure.class !== 'schema';
    if (error !== undefined)
      errors.addError({ source: 'call', error, via: target.url, operation, isWrite, isCallFailure }, work, nowMs);
    else if (isWrite && operation !== undefined) errors.addWrite(target.url, operation, work, nowMs);
  }

  /** Returns the totals since the start, up to the latest `totals.takeErrorRate`. */
  report(): Results {
    const { totals, statuses, unmatched } = this;
    return { count: 0, failed: 0, ...totals.totals(), ...statuses.totals(), ...(unmatched > 0 && { unmatched }) };
  }

  private gatherEvidence(error: SpanError | undefined, calls: readonly CountedCall[], nowMs: number): Evidence {
    if (error === undefined) return {};
    const failed = calls.filter(({ failure }) => failure !== undefined);
    const same = failed.findLast((call) => call.error?.text === error.text);
    if (same?.failure) return { thrown: { target: same.target, failure: same.failure }, hasErrorOfCall: true };
    const isExplained = failed.some(({ failure }) => failure?.class === error.class);
    const thrown = isExplained ? undefined : this.calls.blameUnreached(error, nowMs);
    return { thrown, hasErrorOfCall: thrown !== undefined };
  }
}

/** Replays the starts and ends of the calls in their order, so that the time of parallel calls counts once. */
function addUses(work: CountedWork, span: Span, calls: readonly CountedCall[]): void {
  const toOwnClock = (unixMs: number): number =>
    work.startedMs + Math.min(Math.max(unixMs, span.startUnixMs), span.endUnixMs) - span.startUnixMs;
  const steps = calls.flatMap((call) => {
    // A server without an address is left out, unless it has failed, because no report names it.
    const use = call.target.isIgnored && call.failure === undefined ? undefined : work.use(call.target);
    if (use === undefined) return [];
    if (call.isOpenEnded) work.isTimed = false;
    if (call.failure === undefined) use.hasRecovered = true;
    else [use.failure, use.hasRecovered] = [call.failure, false];
    const [startMs, endMs] = [toOwnClock(call.startUnixMs), toOwnClock(call.endUnixMs)];
    use.count += 1;
    use.serverMs += endMs - startMs;
    return [
      { atMs: startMs, apply: () => use.begin(startMs) },
      { atMs: endMs, apply: () => use.end(endMs) },
    ];
  });
  for (const { apply } of steps.sort((a, b) => a.atMs - b.atMs)) apply();
}
