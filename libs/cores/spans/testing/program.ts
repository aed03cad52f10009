/** Plays a program that exports spans, on virtual time. Its errors leave as they are, without redaction. */
import { type Results, resultsSchema, type Span } from '@muster/contracts';
import { type ErrorReader, WorkNames } from '@muster/counting';
import { type Connection, Coverage, SpanCounter, type SpanError } from '../src/index.js';

const START_UNIX_MS = 1_800_000_000_000;

export type Attributes = Record<string, string | number | boolean>;

export interface Draft extends Partial<Pick<Span, 'kind' | 'name' | 'scope' | 'traceState' | 'statusMessage'>> {
  readonly attributes?: Attributes;
  readonly ms?: number;
  /** How long before the export the span has ended. */
  readonly agoMs?: number;
  readonly exception?: { readonly type: string; readonly message: string; readonly stacktrace?: string };
  readonly children?: readonly Draft[];
}

const read = (error: unknown) => error as SpanError | undefined;
const errors: ErrorReader = {
  hasMessages: true,
  readClass: (error) => read(error)?.name ?? 'Error',
  describeFailure: ({ code, error }) => ({
    code,
    ...(error !== undefined && { error: `${read(error)?.name}: ${read(error)?.message}`.slice(0, 200) }),
    ...(read(error)?.at && { at: read(error)?.at }),
  }),
  describeHandled: ({ source }) => ({ source, error: '' }),
  identify: (error) => ({ name: read(error)?.name ?? '' }),
  readMessage: (error) => read(error)?.message.slice(0, 200) ?? '',
  findPlace: (error) => read(error)?.at,
  isDuplicateKey: (error) => read(error)?.code === '23505',
  listCauses: (error) => [error],
};

export class Program {
  readonly coverage = new Coverage('callers');
  nowMs = 0;
  private readonly counter: SpanCounter;
  private readonly resource = new Map([['telemetry.sdk.language', 'python']]);
  private idCount = 0;

  constructor(texts: readonly string[] = []) {
    const isInProgram = (text: string): boolean => texts.includes(text);
    this.counter = new SpanCounter(
      { errors, names: new WorkNames(() => true), isInProgram, coverage: this.coverage },
      0,
    );
    // The first heartbeat begins the intervals of histograms and errors.
    this.counter.take(0);
  }

  /** Returns the spans of one trace, each child before its parent. */
  trace(draft: Draft, parentId = '', depth = 0, agoMs = draft.agoMs ?? 0): Span[] {
    const {
      kind = 'server',
      name = '',
      scope = '',
      traceState = '',
      statusMessage = '',
      exception,
      ms = 20 - depth * 4,
    } = draft;
    const id = (this.idCount += 1).toString(16);
    const endUnixMs = START_UNIX_MS + this.nowMs - agoMs - depth;
    const ofException = Object.entries(exception ?? {}).map(([key, value]) => [`exception.${key}`, value] as const);
    const span: Span = {
      resource: this.resource,
      scope,
      traceId: 'a',
      id,
      parentId,
      traceState,
      name,
      kind,
      statusMessage,
      startUnixMs: endUnixMs - ms,
      endUnixMs,
      attributes: new Map(Object.entries(draft.attributes ?? {})),
      events: exception ? [{ name: 'exception', attributes: new Map(ofException) }] : [],
      hasError: exception !== undefined || statusMessage !== '',
    };
    return [...(draft.children ?? []).flatMap((child) => this.trace(child, id, depth + 1, agoMs)), span];
  }

  export(spans: readonly Span[]): this {
    this.counter.add(spans, { ms: this.nowMs, unixMs: START_UNIX_MS + this.nowMs });
    return this;
  }

  look(connections: readonly Connection[]): void {
    this.counter.look(connections, this.nowMs);
  }

  run(...drafts: Draft[]): this {
    return this.export(drafts.flatMap((draft) => this.trace(draft)));
  }

  /** Lets time pass, and returns the results of a heartbeat, which must be valid. */
  beat(afterMs = 1000): Results {
    return resultsSchema.parse(this.counter.take((this.nowMs += afterMs)).results ?? { count: 0, failed: 0 });
  }
}
