/**
 * Declares a span of OpenTelemetry as the OTLP receiver hands it to the core that counts spans. A span is full of users'
 * data, so it never leaves the process of `muster run`, except unchanged to the program's own backend.
 */

/** Only texts, numbers and booleans are kept. Of a list, only the first element is kept. */
export type SpanAttributes = ReadonlyMap<string, string | number | boolean>;

export interface SpanEvent {
  readonly name: string;
  readonly attributes: SpanAttributes;
}

export interface Span {
  /** All spans of one resource in a request share the same object. */
  readonly resource: SpanAttributes;
  /** The name of the instrumentation scope, such as `opentelemetry.instrumentation.flask`. */
  readonly scope: string;
  /** The ids are hexadecimal in lower case. `parentId` is empty for a root span. */
  readonly traceId: string;
  readonly id: string;
  readonly parentId: string;
  /** Is set if the span's flags say that its parent is in the same process. Older SDKs do not say. */
  readonly isParentLocal?: true;
  readonly traceState: string;
  readonly name: string;
  readonly kind: 'internal' | 'server' | 'client' | 'producer' | 'consumer';
  /** The times are by the program's clock, and have fractions of a millisecond. */
  readonly startUnixMs: number;
  readonly endUnixMs: number;
  readonly attributes: SpanAttributes;
  readonly events: readonly SpanEvent[];
  /** True if the status is `ERROR`. */
  readonly hasError: boolean;
  readonly statusMessage: string;
}
