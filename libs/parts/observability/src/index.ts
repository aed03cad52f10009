export { Access, type AccessOptions } from './access/access.js';
export { accessOf } from './access/access-of.js';
export { type Admission, type Entry, type Gate } from './access/gate.js';
export {
  AGENT_LANE,
  Allow,
  allow,
  type Audience,
  BEATS_BODY_BYTES,
  SMALL_BODY_BYTES,
  type StatedRoute,
} from './access/route-rule.js';
export { dataGate, type Openness, roleFor, speaksFor, tokenGate } from './access/token-gate.js';
export {
  type MemberClaim,
  coordinatorToken,
  type Grant,
  nameOf,
  OWN_SERVICES,
  readTokens,
  type Role,
  ROLES,
  type Token,
} from './access/tokens.js';
export { whileAllowed } from './access/while-allowed.js';
export { type ApiDocument } from './api-document.js';
export { AppError, type AppErrorOptions } from './app-error.js';
export { AppErrorFilter } from './app-error.filter.js';
export { type Claim } from './bodies/byte-budget.js';
export { countJson } from './bodies/count-json.js';
export { roomToBuild } from './bodies/held-bodies.js';
export { liftRequestTimeout } from './client-errors.js';
export { errorResponse, type ErrorResponse } from './error-response.js';
export { whyForeign } from './foreign-page.js';
export { type CheckState, HealthRegistry, type NamedCheckState, type Readiness } from './health-registry.js';
export { type FrontThreads, type RawHandler, type UpgradeHandler } from './http-front.js';
export { HostModule, SERVICE_CONFIG } from './host.module.js';
export { LaneMetrics } from './lane-metrics.js';
export { entryFrames, EventStream, frame, type StreamEvent } from './live/event-stream.js';
export { type Change as LiveChange } from './live/live-history.js';
export { LiveWatch, type LiveWatchOptions } from './live/live-watch.js';
export { clusterPart, eventIdOf, type Place } from './live/place.js';
export {
  knownAsked,
  LAST_EVENT_ID,
  WATCH_DETAIL,
  WATCH_KNOWN,
  watchAsked,
  type WatchAsked,
} from './live/watch-asked.js';
export { createLogging, type Logging, type LoggingOptions } from './logging.js';
export { coordinatorsOf } from './past/coordinators.js';
export { indexOf, NEWEST, type PastAsked, pastAsked, pageOf, refuseForeign } from './past/event-pages.js';
export { historyOf, minutesAsked, type Turn } from './past/history.js';
export { filterSchema, memberQuery, type MemberTest } from './member-query.js';
export { createMetrics, METRICS, type MetricsLabels } from './metrics.js';
export { type ProcessPort, runService } from './run-service.js';
export { type HostedConfig, isLoopback, ownNamesOf, SERVICE_HOST, type ServiceHost } from './service-host.js';
export { type RunningService, type ServiceDefinition, startService } from './start-service.js';
export { type MemberPart, STATUS_PARAMETERS, type StatusPart, statusQuery } from './status-query.js';
export { type Relayed } from './threads/relay.js';
export { startThreadFront } from './threads/thread-front.js';
export { listenFailure } from './start-failure.js';
export { spanOf } from './tracing/trace-request.js';
