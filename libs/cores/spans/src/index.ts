/** Reduces OpenTelemetry's spans to the results of a heartbeat. Begin reading at `span-counter.ts`. */
export { Coverage, type Gap, type Sampling } from './coverage.js';
export type { SpanError } from './errors/span-error.js';
export { SPAN_LIMITS } from './limits.js';
export type { Connection } from './unfinished/connections.js';
export { type Now, SpanCounter, type SpanSight } from './span-counter.js';
