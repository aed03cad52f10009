export { CoordinatorChoice } from './coordinator-choice.js';
export { type DeadlineRules, SHORTEN_AFTER_MS } from './deadlines.js';
export { forLog, Lessor, stepsOf } from './lessor.js';
export {
  type HolderStep,
  type Holding,
  type LeaderStep,
  type Lease,
  type LeaseChange,
  type LeaseLimits,
  LEASES_FROM,
  type LeasesCommand,
  type LeasesSnapshot,
  type LogPosition,
  type MembershipChange,
  type SavedLeases,
  type StaleTerm,
  WITNESSES_FROM,
} from './lease.js';
export { LeaseTable } from './lease-table.js';
export { FAILURE_THRESHOLD_DEFAULT, RunHistory } from './run-history.js';
export type { JobView, Serves } from './succession.js';
export {
  attemptMsOf,
  lateMsOf,
  IMPAIRED_RENEW_MS,
  IMPAIRED_TICK_DELAY_MS,
  isStale,
  JOB_AFTER_CRASH_MS,
  marginMsOf,
  renewMsOf,
  REPORT_GAP_MS,
  standByMsOf,
  stopMsOf,
  TTL_MS_DEFAULT,
  TTL_MS_MIN,
} from './tenure.js';
export { givingWayText, type LeaseEventText, eventTextOf, pauseText, quoted } from './texts.js';
export type { ScriptView } from './script-runs.js';
