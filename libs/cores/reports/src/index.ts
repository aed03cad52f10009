export {
  type Address,
  addressIn,
  dependencyKeyOf,
  hostIn,
  isDestination,
  isPrivateName,
  type Owner,
  nameOf,
  ownersAmong,
  productOf,
  targetNameOf,
} from './addresses.js';
export { Baselines, type BaselinesView, type Increment, type StoredBaselines } from './baselines/baselines.js';
export { concurrencyOf } from './baselines/load.js';
export { type SlowWork } from './baselines/series.js';
export {
  addTotals,
  addUse,
  countAbove,
  exceededMs,
  noTotals,
  noUse,
  type Totals,
  type Use,
} from './baselines/totals.js';
export { demandOf } from './call-jumps.js';
export { type Labels, type LabelTable, type Row } from './counters/label-table.js';
export { BOUNDS_MS, type Counters, WorkCounters } from './counters/work-counters.js';
export { isOtherRelease, trackOf } from './releases.js';
export { isOfRollout, type Rollout } from './rollouts.js';
export { destinationsOf } from './destinations.js';
export { isAwaitedHandler, isHandler, isInTotals, isJob, isOfQueue, isRequest, isTarget } from './routes.js';
export { environmentDifferences, formatVersions, rollbackOf, targetDifferences } from './text/differences.js';
export { databaseAdviceOf } from './text/database-advice.js';
export { knownErrorOf } from './text/known-errors.js';
export { formatNearLimit, formatPod } from './text/endings.js';
export {
  commonest,
  failingAmong,
  hasStopped,
  failureCountOf,
  type Figures,
  isUnreached,
  leadingOf,
  sinceMsOf,
  sumOf,
  WINDOW_MS,
  witnessesOf,
} from './failing.js';
export { classOf, isConnectionLost, quotes } from './legacy.js';
export { type Rejection } from './outcomes/answers.js';
export { grownShareOf } from './outcomes/chance.js';
export type { Rise } from './outcomes/failure-share.js';
export { exceedsCount } from './outcomes/chance.js';
export { failedShareOf } from './outcomes/plateau.js';
export { type Outcomes } from './outcomes/outcomes.js';
export { type Absence } from './outcomes/traffic.js';
export { POD_TICK_MS, type PodAnswer, type PodLookup, PodLookups } from './pod-lookups.js';
export * from './policy.js';
export { podSentenceOf, reportedOf, withPodLastWords } from './text/reported.js';
export { type PodReport, Reports } from './reports.js';
export { type Crashes, type Report, type ReportsView } from './view.js';
export { type Change, type NewAddress, replacedBy } from './starts.js';
export { isBroker, systemOf } from './systems.js';
export { findServerError, type ServerError } from './server-errors.js';
export { errorOf, isConnections, servicesOf, stateOf, stepOf, worstOf } from './target-state.js';
export { formatFailure, formatWork, headlineOf, nounsOf, summaryOf } from './text/targets.js';
export { dependenciesOf } from './target-view.js';
export { type Calls, type Identity, type Target, type TargetFacts, targetsOf } from './targets.js';
export { ALL_ROUTES, type Tally } from './version-test.js';
export { type Annotations, PerformanceHistory, type Snapshot } from './performance/history.js';
export { dueForSnapshot, keepSnapshot, performanceOfProblem } from './performance/of-problems.js';
export { type PerformanceFacts, performanceOf, type PerformanceQuery } from './performance/query.js';
export { attributed } from './performance/time-split.js';
export { type Codec, type Slot, TimeSeries } from './performance/time-series.js';
