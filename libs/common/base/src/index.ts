export { listenHost, unmappedIp, urlHost } from './addresses.js';
export { type BackOff, backOffMs, jitteredBackOffMs } from './back-off.js';
export { isHarmlessWord } from './redaction/harmless-words.js';
export { isSwitchedOff } from './is-switched-off.js';
export { jsonIn } from './json-in.js';
export { brokersIn } from './kafka-url.js';
export { LogThrottle } from './log-throttle.js';
export { savedText, undecodedAt, withLineFeeds } from './saved-text.js';
export { TickTimer, untilTickMs } from './shared-ticks.js';
export { onTimers, sleepOn, systemTimers, type Timer, TIMERS, type Timers, timersIn } from './timers.js';
export {
  activeSpan,
  endAfter,
  inSpan,
  type ReceivedHeaders,
  type Span,
  type SpanAttributes,
  type SpanKind,
  type Tracer,
  withSpans,
} from './tracing.js';
export { withinMs, withinMsOrThrow } from './within-ms.js';
export { pathOf } from './path-of.js';
export { messageOf } from './message-of.js';
export { type Evidence, NO_EVIDENCE } from './redaction/evidence.js';
export { redact, redactByShape } from './redaction/redact.js';
export {
  errorClassOf,
  harmlessCode,
  hasShapeOfCode,
  isOrdinaryWord,
  redactedError,
  redactedMessage,
} from './redaction/redacted-error.js';
export { redactStored } from './redaction/redact-stored.js';
