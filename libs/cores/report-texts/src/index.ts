export { describeEnvironmentDifferences, formatVersions, describeTargetDifferences } from './differences.js';
export {
  type CommandName,
  COMMANDS,
  findCommandName,
  formatDescribeTopicCommand,
  formatDnsPodsCommand,
  formatAdoptCommand,
  formatForgetCommand,
  formatResolveCommand,
  formatLeaderlessCommand,
  formatLookupCommand,
  formatRemovePeerCommand,
  formatTopicAclsCommand,
  formatWhyCommand,
  keepKnownCommands,
} from './commands.js';
export { findDatabaseAdvice } from './database-advice.js';
export { findRuntimeAdvice, type RuntimeAdvice } from './runtime-advice.js';
export { findKnownError } from './known-errors.js';
export { formatPodSentence, reportedOf, withPodLastWords } from './reported.js';
export {
  formatCallsBetween,
  formatFailure,
  formatTargetHeadline,
  chooseCallNouns,
  formatTargetSummary,
} from './targets.js';
export { dependenciesOf } from './target-view.js';
export { describeDependencyGaps, describeServiceGaps, describeUncountedWork, listUncountedWork } from './unobserved.js';
