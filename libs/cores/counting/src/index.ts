/** Counts finished work and calls, and returns the results of a heartbeat. Begin reading at `counter.ts`. */
export { CountedTarget, POOL_TIMEOUT, type Waits } from './calls/counted-target.js';
export { OperationTable, type Running } from './calls/operation-table.js';
export type { Routed, RouteOf } from './calls/routed.js';
export { isAddress, selectReports, takeOperations, TargetTable, withReportedVia } from './calls/target-table.js';
export { type ClientAddress, identifyClient, readClientAddress } from './clients/client-key.js';
export { UNWRITTEN } from './clients/hurt-table.js';
export { ClientSketch, deriveClientKey } from './clients/sketch.js';
export { type CountedResults, Counter, type Observed } from './counter.js';
export { JUST_BEFORE_MS } from './work/error-table.js';
export { type ErrorReader, type Failure, type Handled, isCallersFault, type MetError } from './failure.js';
export { Histogram } from './figures/histogram.js';
export { Histograms } from './figures/histograms.js';
export { ResultWindow } from './figures/result-window.js';
export { Sampler } from './figures/sampler.js';
export { Statuses } from './figures/statuses.js';
export { Totals } from './figures/totals.js';
export { DESTINATION } from './limits.js';
export { copyText, memoized } from './names/memoized.js';
export { OperationNames } from './names/operation-names.js';
export { cachedStatements, cachedSummaries } from './names/sql-cache.js';
export type { Dialect } from './names/sql-lexer.js';
export { computeDigest, handlerOfQueue, hashOf, WorkNames } from './names/work-names.js';
export { addPlaced, removePlaced } from './placed.js';
export {
  classOfGrpcFault,
  classOfSqlState,
  classOfStatus,
  GRPC_FAULTS,
  isProbeRequest,
  isWaitingUrl,
} from './protocols.js';
export type { Sight } from './sight.js';
export { nameUncounted } from './uncounted.js';
export { type Evidence, findAwaitedTarget, findOrigin, type Origin } from './work/blame.js';
export { CountedWork } from './work/counted-work.js';
export { SUCCEEDED, UNKNOWN, type WorkOutcome } from './work/outcome.js';
export { FAILURE_KEPT_MS, type RouteTable } from './work/route-table.js';
export { UNCOUNTED_WORK } from './work/uncounted-errors.js';
export type { Use } from './work/use.js';
