export {
  type Address,
  addressIn,
  buildDependencyKey,
  stripPort,
  isDestination,
  isPrivateName,
  type Owner,
  formatAddressName,
  createOwnerFinder,
  findProductName,
  formatTargetName,
  type Member,
} from './targets/addresses.js';
export { Baselines, type BaselinesView, type Increment, type StoredBaselines } from './baselines/baselines.js';
export { computeConcurrency } from './baselines/load.js';
export { type SlowWork } from './baselines/series.js';
export {
  addTotals,
  addUse,
  countAbove,
  exceededMs,
  noTotals,
  createUse,
  type Totals,
  type Use,
  computeIncrease,
} from './baselines/totals.js';
export { computeCallDemand } from './processes/call-jumps.js';
export { identifyError } from './ledger/caught-errors/error-series.js';
export { type CaughtError, isUnplanned, rankError } from './ledger/caught-errors/service-errors.js';
export { findTopicOfInput } from './ledger/flows/period.js';
export type { LostCalls } from './ledger/flows/call-outcomes.js';
export type { Untaken } from './ledger/flows/queue-account.js';
export { listDestinations } from './ledger/flows/queues.js';
export { hasLostCalls } from './targets/lost-calls.js';
export type { DryTopic } from './ledger/flows/topic-flow.js';
export type { MissedJob } from './jobs/job.js';
export type { FailedProgram } from './jobs/program.js';
export { isOtherRelease, identifyTrack } from './releases/releases.js';
export type { Comparison, Work } from './releases/release-record.js';
export { isOfRollout, type Rollout } from './releases/rollouts.js';
export { isReaderOf, listSubscribedDestinations } from './targets/destinations.js';
export {
  isAwaitedHandler,
  isGraphqlField,
  isHandler,
  isUncountedWork,
  isInTotals,
  isJob,
  isOfQueue,
  isOverflow,
  isRequest,
  isTarget,
} from './ledger/routes.js';
export { formatPod } from './processes/last-words.js';
export {
  findLargestGroup,
  selectOutageReports,
  hasStopped,
  countFailuresOrStreak,
  type Figures,
  isUnreached,
  preferUnreachedCalls,
  measureTroubleMs,
  sumBy,
  WINDOW_MS,
  type Judging,
  keepCallsToSameServers,
} from './ledger/window.js';
export { classifyFailure } from './ledger/failure-class.js';
export type { DeadLetterLoss } from './ledger/flows/dead-letters.js';
export type { Clients, Form, Loss, Toll } from './ledger/loss.js';
export type { Rejection } from './ledger/rejected-work.js';
export { findLeast, isLoss, MANY_FAILURES, NEARLY_ALL } from './ledger/table.js';
export type { FailedLoss, FailedWork } from './ledger/failed-work.js';
export {
  computeGrownShare,
  computeTallyShare,
  exceedsCount,
  haveOtherShares,
  isMostBeyondChance,
  type Tally,
} from './learning/chance.js';
export type { Ledger } from './ledger/ledger.js';
export type { LostTraffic } from './ledger/traffic.js';
export { POD_TICK_MS, type PodAnswer, type PodLookup, PodLookups } from './processes/pod-lookups.js';
export * from './policy/index.js';
export { type PodReport, Reports } from './reports.js';
export { type Crashes, type Report, type ReportsView } from './view.js';
export { type Change, type NewAddress, listReplacedAddresses } from './releases/starts.js';
export { isBroker, findSystemByScheme } from './targets/systems.js';
export { findServerError, type ServerError } from './targets/server-errors.js';
export {
  findErrorToShow,
  isConnections,
  listCallingServices,
  computeTargetState,
  findFailingStep,
  findCommonestFailure,
} from './targets/target-state.js';
export {
  type Calls,
  type Identity,
  type Target,
  type TargetFacts,
  listCallTargets,
  createResolver,
  type Resolver,
} from './targets/targets.js';
export { ALL_ROUTES } from './releases/version-test.js';
export { BUCKETS } from './processes/durations.js';
export { OTHER_TARGETS } from './ledger/service-ledger.js';
export { addMargins } from './baselines/slow-periods.js';
export { type Destination, isSubscribed, lacksHandler, listUnreadTargets } from './targets/unread-destinations.js';
export type { CoverageFacts } from './partitions/coverage.js';
export { estimateLostRate, type Gap, type TopicGap } from './partitions/group-coverage.js';
export { computePercentileMs, createBuckets } from './processes/durations.js';
export { countCallingMembers, isAnswered, listSucceedingServices } from './targets/target-state.js';
export { areAllCallsKnown, listAddressesOnlyIn } from './releases/starts.js';
export { addPodToLastWords } from './processes/last-words.js';
export { DESTINATION } from './targets/addresses.js';
export { isOnBehalfOfService } from './processes/shed.js';
export { RelayedRuns } from './jobs/relayed-runs.js';
