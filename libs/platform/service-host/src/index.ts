export { Access, type AccessOptions } from './access/access.js';
export { accessOf } from './access/access-of.js';
export { type AnonymousCheck, anonymousCheck } from './access/anonymous.js';
export { refuseLockOut } from './access/lock-out.js';
export { type Admission, type Entry, type Gate } from './access/gate.js';
export {
  AGENT_LANE,
  Allow,
  type Audience,
  BEATS_BODY_BYTES,
  type Exceptions,
  isOpenedBy,
  roleFor,
  SMALL_BODY_BYTES,
  type StatedRoute,
} from './access/route-rule.js';
export { admitsAsAgent, dataGate, speaksFor, tokenGate } from './access/token-gate.js';
export {
  type MemberClaim,
  coordinatorToken,
  type Grant,
  nameOf,
  readTokens,
  type Role,
  ROLES,
  type Token,
} from './access/tokens.js';
export { whileAllowed } from './access/while-allowed.js';
export { type ApiDocument } from './openapi/api-document.js';
export { AppError, type AppErrorOptions } from './app-error.js';
export { AppErrorFilter } from './app-error.filter.js';
export { type Claim } from './bodies/byte-budget.js';
export { countJson } from './bodies/count-json.js';
export { parkBody, roomToBuild } from './bodies/held-bodies.js';
export { liftRequestTimeout } from './client-errors.js';
export { errorResponse, type ErrorResponse } from './error-response.js';
export { whyForeign } from './foreign-page.js';
export { type FrontThreads, HttpFront, type RawHandler, type UpgradeHandler } from './http-front.js';
export { refuseGrpc } from './http2/grpc-refusal.js';
export {
  CONNECTION_WINDOW_BYTES,
  type Http2Options,
  releaseListeners,
  sessionMegabytesFor,
} from './http2/http2-connections.js';
export { isGrpcCall, wasReset } from './http2/stream-request.js';
export { StreamResponse } from './http2/stream-response.js';
export { HostModule, SERVICE_CONFIG, SERVICE_ENV } from './host.module.js';
export { ApiContract, ApiJsonBody, ApiParameters, ApiRefusals, requestSchema } from './openapi/decorators.js';
export { type ProcessPort, runService } from './run-service.js';
export { type HostedConfig, isLoopback, ownNamesOf, SERVICE_HOST, type ServiceHost } from './service-host.js';
export { type FrontHandlers, type RunningService, type ServiceDefinition, startService } from './start-service.js';
export { type Relayed } from './threads/relay.js';
export { startThreadFront } from './threads/thread-front.js';
export { listenFailure } from './start-failure.js';
export { letFinish } from './stop-deadlines.js';
export { lastingFilesMax, openFilesMax, requireFileToWait, RESERVED_FILES } from './open-files.js';
export { chooseEncoding, type Encoding } from './choose-encoding.js';
export { JoinRefusals, type RefusedJoin } from './access/join-refusals.js';
export { isFromThisMachine } from './tls/plain-callers.js';
