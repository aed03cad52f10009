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
} from './addresses.js';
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
export { computeCallDemand } from './call-jumps.js';
export { identifyError } from './caught-errors/error-series.js';
export { type CaughtError, isUnplanned, rankError } from './caught-errors/service-errors.js';
export { findTopicOfInput } from './flows/period.js';
export type { DryTopic } from './flows/topic-flow.js';
export type { MissedJob } from './jobs/job.js';
export type { FailedProgram } from './jobs/program.js';
export { isOtherRelease, identifyTrack } from './releases.js';
export { isOfRollout, type Rollout } from './rollouts.js';
export { listSubscribedDestinations } from './destinations.js';
export {
  isAwaitedHandler,
  isHandler,
  isInTotals,
  isJob,
  isOfQueue,
  isOverflow,
  isRequest,
  isTarget,
} from './routes.js';
export {
  describeEnvironmentDifferences,
  formatVersions,
  findRollbackVersion,
  describeTargetDifferences,
} from './text/differences.js';
export {
  type CommandName,
  COMMANDS,
  findCommandName,
  formatDescribeTopicCommand,
  formatDnsPodsCommand,
  formatForgetCommand,
  formatResolveCommand,
  formatLeaderlessCommand,
  formatLookupCommand,
  formatRemovePeerCommand,
  formatTopicAclsCommand,
  formatWhyCommand,
  keepKnownCommands,
} from './text/commands.js';
export { findDatabaseAdvice } from './text/database-advice.js';
export { findRuntimeAdvice, type RuntimeAdvice } from './text/runtime-advice.js';
export { findKnownError } from './text/known-errors.js';
export { formatNearLimit, formatPod } from './text/endings.js';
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
} from './failing.js';
export { classifyFailure } from './failure-class.js';
export type { DeadLetterLoss } from './flows/dead-letters.js';
export type { Clients, Form, Loss } from './ledger/loss.js';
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
export { POD_TICK_MS, type PodAnswer, type PodLookup, PodLookups } from './pod-lookups.js';
export * from './policy.js';
export { formatPodSentence, reportedOf, withPodLastWords } from './text/reported.js';
export { type PodReport, Reports } from './reports.js';
export { type Crashes, type Report, type ReportsView } from './view.js';
export { type Change, type NewAddress, listReplacedAddresses } from './starts.js';
export { isBroker, findSystemByScheme } from './systems.js';
export { findServerError, type ServerError } from './server-errors.js';
export {
  findErrorToShow,
  isConnections,
  listCallingServices,
  computeTargetState,
  findFailingStep,
  findCommonestFailure,
} from './target-state.js';
export {
  formatCallsBetween,
  formatFailure,
  formatTargetHeadline,
  chooseCallNouns,
  formatTargetSummary,
} from './text/targets.js';
export { formatWork } from './text/work.js';
export { dependenciesOf } from './target-view.js';
export {
  type Calls,
  type Identity,
  type Target,
  type TargetFacts,
  listCallTargets,
  createResolver,
  type Resolver,
} from './targets.js';
export { ALL_ROUTES } from './version-test.js';
export { BUCKETS } from './durations.js';
export { OTHER_TARGETS } from './ledger/service-ledger.js';
export { addMargins } from './baselines/slow-periods.js';
export { describeDependencyGaps, describeServiceGaps } from './text/unobserved.js';
export { type Destination, isSubscribed, listUnreadTargets } from './unread-destinations.js';
export type { CoverageFacts } from './partitions/coverage.js';
export { estimateLostRate, type Gap, type TopicGap } from './partitions/group-coverage.js';
