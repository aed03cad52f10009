export { BacklogJudge } from './backlog-judge.js';
export { checkNameOf, checkOf, idCheckNameOf, isReportedAs, reportIn, withBlame } from './check.js';
export { groupInCheck } from './group-name.js';
export {
  type BrokerAnswer,
  ConsumerJudge,
  type ConsumerState,
  type FetchWatch,
  type KafkaRefusal,
  POLL_INSIDE_MS,
  type StuckCause,
} from './inside/consumer-judge.js';
export { type PartitionWork } from './inside/partition-work.js';
export { GroupJudge, POLL_OUTSIDE_MS } from './outside/group-judge.js';
export { KafkaJudge } from './outside/kafka-judge.js';
export { type Doubt } from './outside/partition-track.js';
export type { GroupReading, KafkaReading, Owner, PartitionReading, Recognise } from './outside/reading.js';
export { withAbandonedGroups, MemberReports, type ReportingMember } from './member-reports.js';
export { RemedyTurns } from './remedy-turns.js';
export {
  type Death,
  type GroupSeat,
  missingRightText,
  permissionFor,
  type Removal,
  removalText,
  seatsIn,
  unclaimed,
} from './hand-over.js';
