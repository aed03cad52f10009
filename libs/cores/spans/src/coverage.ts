/** Learns from the spans what runs, and how much of its work they show. A heartbeat declares no more than that. */
import type { EvidenceKind, Runtime, Span, SpanAttributes, Uncounted } from '@muster/contracts';
import { readText } from './attributes.js';

const SCOPES_MAX = 100;
/** A sampler writes its threshold into the trace state. A threshold of 0 keeps every span. */
const SAMPLED = /(?:^|,)\s*ot=(?:[^,]*;)?(?:th:0*[1-9a-f]|p:[1-9])/;
/** The counts are taken to be incomplete for this long after a span was sampled, late or shed. */
const INCOMPLETE_MS = 60_000;
/** Spans that are not counted are reported for this long after the last one. */
const UNCOUNTED_MS = 3_600_000;
/** Callers count as deciding once they have begun this share of about this many traces. One stray header does not. */
const OF_CALLERS = { share: 0.2, count: 50 };
const SCOPE = /^[\w@./-]{1,100}$/;
const RUNTIMES: ReadonlyMap<unknown, string> = new Map([
  ['nodejs', 'node'],
  ...['python', 'java', 'go', 'dotnet', 'ruby', 'php', 'rust', 'erlang', 'cpp'].map((name) => [name, name] as const),
]);
const VERSION = /^(?:go)?(\d[\w.+-]{0,63})$/;
const RELEASE = /^[\w.+-]{1,64}$/;

/** Each of these reasons makes the counts lower than the work. */
export type Gap = 'sampled' | 'late' | 'shed' | 'consumer-cannot-fail';

/** Says who decides which work gets a span: the program's own sampler, its callers, or nobody, because all does. */
export type Sampling = 'own' | 'callers' | 'none';

export class Coverage {
  runtime: Runtime | undefined;
  release: string | undefined;
  readonly seen = { spans: 0, requests: 0, messages: 0, calls: 0 };
  readonly gaps = new Set<Gap>();
  private readonly failingScopes = new Set<string>();
  private resource: SpanAttributes | undefined;
  private readonly lossesAtMs = { sampled: -Infinity, late: -Infinity, shed: -Infinity };
  private readonly uncountedAtMs = new Map<string, number>();
  /** Counts the recent work, and the part of it whose trace a caller has begun. */
  private readonly traces = { all: 0, ofCallers: 0 };

  /** `sampling` is what the program's settings choose. A sampler need not leave a mark in its spans. */
  constructor(private readonly sampling: Sampling) {}

  noteSpan({ resource, traceState }: Span, nowMs: number): void {
    this.seen.spans += 1;
    if (traceState !== '' && SAMPLED.test(traceState)) this.noteLoss('sampled', nowMs);
    if (resource === this.resource) return;
    this.resource = resource;
    const name = RUNTIMES.get(readText(resource, 'language'));
    const version = VERSION.exec(readText(resource, 'runtimeVersion') ?? '')?.[1];
    if (name !== undefined) this.runtime = { name, ...(version !== undefined && { version }) };
    this.release = RELEASE.exec(readText(resource, 'release') ?? '')?.[0] ?? this.release;
  }

  noteLoss(gap: Exclude<Gap, 'consumer-cannot-fail'>, nowMs: number): void {
    this.gaps.add(gap);
    this.lossesAtMs[gap] = nowMs;
  }

  /** Notes a request or message that is counted. */
  noteWork({ kind, parentId, isParentLocal }: Span): void {
    const { traces } = this;
    const kept = 1 - 1 / OF_CALLERS.count;
    this.seen[kind === 'consumer' ? 'messages' : 'requests'] += 1;
    traces.all = traces.all * kept + 1;
    traces.ofCallers = traces.ofCallers * kept + Number(parentId !== '' && !isParentLocal);
  }

  /** Notes a span of work that is not counted. */
  noteUncounted({ scope }: Span, nowMs: number): void {
    const name = SCOPE.test(scope) ? scope : 'an unnamed library';
    if (this.uncountedAtMs.size < SCOPES_MAX || this.uncountedAtMs.has(name)) this.uncountedAtMs.set(name, nowMs);
  }

  /** True if spans have lately come and were not read, so that their absence says nothing about the program. */
  hasDroppedSpans(nowMs: number): boolean {
    return nowMs - Math.max(this.lossesAtMs.late, this.lossesAtMs.shed) < INCOMPLETE_MS;
  }

  listUncounted(nowMs: number): Uncounted[] {
    const sampler = this.findSampler(nowMs);
    const scopes = [...this.uncountedAtMs].filter(([, atMs]) => nowMs - atMs < UNCOUNTED_MS);
    return [
      ...(sampler === undefined ? [] : [{ kind: 'sampled', name: sampler }]),
      ...scopes.map(([name]) => ({ kind: 'spans', name })),
    ];
  }

  /** True if the span of this message would have shown a failure. An unknown instrumentation proves that by failing. */
  canShowFailure(span: Span, wrapsHandler: boolean, nowMs: number): boolean {
    const { scope, hasError } = span;
    if (hasError && !wrapsHandler && this.failingScopes.size < SCOPES_MAX) {
      this.failingScopes.add(scope);
      this.uncountedAtMs.delete(scope);
    }
    if (hasError || wrapsHandler || this.failingScopes.has(scope)) return true;
    this.gaps.add('consumer-cannot-fail');
    this.noteUncounted(span, nowMs);
    return false;
  }

  /** A kind of span is declared only once one has come, because each needs an instrumentation of its own. */
  listEvidence(nowMs: number): EvidenceKind[] {
    const { seen, gaps } = this;
    const isComplete = this.findSampler(nowMs) === undefined && !this.hasDroppedSpans(nowMs);
    const kinds: readonly (readonly [EvidenceKind, boolean])[] = [
      ['work', seen.requests + seen.messages > 0],
      ['calls', seen.calls > 0],
      ['handler-failures', seen.messages > 0 && !gaps.has('consumer-cannot-fail')],
      ['full-counts', seen.spans > 0 && isComplete],
    ];
    return kinds.flatMap(([kind, isObserved]) => (isObserved ? kind : []));
  }

  /** Work that a caller has not sampled leaves no trace, so any caller that decides may thin the counts. */
  private findSampler(nowMs: number): string | undefined {
    if (this.sampling === 'own') return 'its sampler';
    const { all, ofCallers } = this.traces;
    if (this.sampling === 'callers' && ofCallers > OF_CALLERS.share * all) return 'its callers';
    return nowMs - this.lossesAtMs.sampled < INCOMPLETE_MS ? 'its sampler' : undefined;
  }
}
