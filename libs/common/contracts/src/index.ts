export { answerOf, answerSchema, namedSchemas, statusAnswer } from './api-schemas.js';
export {
  logCountSchema,
  logsAcceptedSchema,
  type MissingParts,
  storedEventsSchema,
  type StoredLog,
  storedLogSchema,
  storedLogsSchema,
} from './log-answers.js';
export { type HotFunction, hotFunctionSchema, type PoolJobKind, type ThreadPool, threadPoolSchema } from './strain.js';
export type { BackupHead, Imported, RestoreTarget } from './backup.js';
export {
  ALL_TOPICS,
  deadLetterTopic,
  EVENTS_TOPIC,
  HEARTBEATS_READING,
  HEARTBEATS_TOPIC,
  LOGS_TOPIC,
  MEMBERSHIP_TOPIC,
  type TopicSpec,
} from './topics.js';
export { decode, type Decoded, decodeJson, describeIssues, encode, type Format, whyTooManyValues } from './decoded.js';
export { ACCESS_PATH, type AccessReport, accessReportSchema, type MemberToken } from './access-report.js';
export { type Brake, BRAKE_STEPS, type BrakeStep, brakeSchema } from './brake.js';
export {
  EVIDENCE_CLASSES,
  type Evidence,
  type EvidenceClass,
  evidenceClassSchema,
  evidenceSchema,
  type Why,
  whySchema,
} from './why.js';
export {
  AGENT_MESSAGE_FORMAT,
  type AgentMessage,
  agentMessageSchema,
  COORDINATOR_MESSAGE_FORMAT,
  type CoordinatorMessage,
  type OutlierMessage,
  coordinatorMessageSchema,
  decodeAgentMessage,
  decodeCoordinatorMessage,
  LANE_LINE_BYTES_MAX,
  LANE_PATH,
  LANE_PROTOCOL,
  type ProbeTarget,
  probeTargetSchema,
} from './lane.js';
export {
  LANE_REQUEST_BYTES_MAX,
  type LaneAnswer,
  laneAnswerSchema,
  type LaneRequest,
  laneRequestSchema,
  VIA_PATH,
  VIA_TAG,
  type ViaPath,
  type ViaTag,
} from './relay.js';
export {
  decodeProbeAnswer,
  PROBE_ANSWER_FORMAT,
  PROBE_RESULTS,
  type ProbeAnswer,
  probeAnswerSchema,
  type ProbeResult,
  probeResultSchema,
} from './probe.js';
export { IDENTITY_HEADER, IDENTITY_PATH, PROOF_TAG } from './identity-question.js';
export {
  incarnationSchema,
  nameFault,
  nodeIdSchema,
  probeUrlSchema,
  type Resources,
  resourcesSchema,
  roomForAddress,
  serviceSchema,
  tagsSchema,
  publicUrl,
  urlSchema,
  zoneSchema,
} from './identity.js';
export * from './own-services.js';
export * from './shed.js';
export type { Span, SpanAttributes, SpanEvent } from './spans.js';
export { BEAT_FORMAT, BEAT_VALUES_MAX, decodeBeat, decodeBeatJson, decodeBeatsJson, encodeBeat } from './beat-codec.js';
export {
  type Beat,
  beatSchema,
  type Faulted,
  FAULTED_MAX,
  faultedSchema,
  type Results,
  resultsSchema,
  type Unreached,
  UNREACHED_MAX,
  UNREACHED_WHYS,
  unreachedSchema,
  type CheckResult,
  checkResultSchema,
  type Vitals,
  vitalsSchema,
} from './beat.js';
export { BeatDecoder, encodeCompactBeat } from './compact-beat.js';
export { isPlainUrl, readBeat } from './beat-reader.js';
export {
  decodeMember,
  encodeMember,
  isLive,
  MEMBER_FORMAT,
  MEMBER_MARKS,
  type Answerer,
  answererSchema,
  type Exclusion,
  identityAnswerSchema,
  type Failing,
  failingSchema,
  type MemberMark,
  memberMarkSchema,
  type MemberRecord,
  memberRecordSchema,
  type MemberStatus,
  memberStatusSchema,
} from './member.js';
export {
  type BrakeEvent,
  type BrakeEventType,
  CLUSTER_EVENT_FORMAT,
  type ClusterEvent,
  clusterEventSchema,
  decodeClusterEvent,
  encodeClusterEvent,
  EVENT_NODES_MAX,
  isMemberEvent,
  MEMBER_UPDATED,
  type MemberEvent,
  memberEventType,
  type MemberEventType,
} from './cluster-event.js';
export { decodeLog, encodeLog, LOG_FORMAT, LOG_INPUT_FORMAT } from './log-codec.js';
export {
  LOG_LEVELS,
  type LogInput,
  logInputSchema,
  type LogLevel,
  logLevelSchema,
  type LogRecord,
  logRecordSchema,
} from './log-record.js';
export { JSON_NESTING_MAX, type JsonSurvey, surveyJson } from './json-survey.js';
export {
  type BriefFacts,
  briefFactsSchema,
  type BriefMember,
  briefMemberSchema,
  type BriefMessage,
  briefMessageSchema,
  type BriefStatus,
  briefStatusSchema,
  WATCH_DETAILS,
  type WatchDetail,
  watchDetailSchema,
  type WorstTerm,
  worstTermSchema,
} from './brief-watch.js';
export {
  type ClusterHistory,
  clusterHistorySchema,
  type EventPage,
  eventPageSchema,
  EVENTS_LIMIT_DEFAULT,
  EVENTS_LIMIT_MAX,
  HISTORY_MINUTES_DEFAULT,
  HISTORY_MINUTES_MAX,
  type PastEvents,
  pastEventsSchema,
} from './cluster-past.js';
export type {
  Availability,
  Condition,
  Durations,
  MemberChange,
  MemberHistory,
  MembersAt,
  Outage,
  Period,
  ServiceHistory,
  ServicesHistory,
} from './history.js';
export { PARAMETER_SCHEMAS, queryParameter } from './parameter-schemas.js';
export { HISTORY_LIMITS, historyPaths } from './history-paths.js';
export {
  type CoordinatorsView,
  coordinatorsViewSchema,
  type CoordinatorView,
  coordinatorViewSchema,
} from './coordinators-view.js';
export { type FleetHealth, fleetHealthSchema } from './fleet-health.js';
export {
  type ClusterStatus,
  clusterStatusSchema,
  type HealthGate,
  healthGateSchema,
  type MemberStatusView,
  memberStatusViewSchema,
  type NextStatus,
  nextStatusSchema,
  type Pulse,
  pulseSchema,
  type ScoreTerm,
  scoreTermSchema,
  type WatchMessage,
  watchMessageSchema,
} from './cluster-status.js';
export {
  type BeatResult,
  beatResultSchema,
  type BeatsResponse,
  beatsResponseSchema,
  type ErrorBody,
  errorBodySchema,
  type KnownIncarnation,
  knownIncarnationSchema,
  type OperatorRequest,
  operatorRequestSchema,
  type OperatorResult,
  operatorResultSchema,
  SPEAKS_FOR_HEADER,
} from './coordinator-api.js';
export {
  clusterIdSchema,
  type Consistency,
  CONSISTENCIES,
  consistencySchema,
  FORWARDED_HEADER,
  type FoundingPromise,
  foundingPromiseSchema,
  NONCE_HEADER,
  RAFT_STATES,
  type RaftIntroduction,
  raftIntroductionSchema,
  type Hindrance,
  hindranceSchema,
  type RaftJoin,
  type RaftJoinAnswer,
  raftJoinAnswerSchema,
  type RaftJoinNonce,
  raftJoinNonceSchema,
  raftJoinSchema,
  type RaftPeer,
  raftPeerSchema,
  type RaftRestoreAnswer,
  raftRestoreAnswerSchema,
  raftRestoreSchema,
  type RaftState,
  raftStateSchema,
  type RaftStatus,
  raftStatusSchema,
  type RaftTransferAnswer,
  raftTransferAnswerSchema,
  raftTransferSchema,
  type RaftUpgradeAnswer,
  raftUpgradeAnswerSchema,
  raftUpgradeSchema,
  raftUrlSchema,
  READ_HEADERS,
  SAVED_STATE_FORMAT,
  type SavedState,
  savedStateSchema,
  SIGNATURE_HEADER,
  storeIdSchema,
} from './raft.js';
export {
  BusError,
  type BusErrorCode,
  type BusRefusal,
  type BusRecord,
  type BusStatus,
  type MessageBus,
  type OutgoingRecord,
  partitionKey,
  type RecordBatch,
  type PartitionOffsets,
  RetryLater,
  type SubscribeOptions,
  type Subscription,
  type TopicPartition,
} from './message-bus.js';
export { type Logger } from './logger.js';
export {
  type ConsumerGroup,
  type ConsumerGroups,
  consumerGroupsSchema,
  type ConsumptionState,
  type GroupPartition,
  remedyRequestSchema,
  type GroupBacklog,
  type RemedyTurn,
  remedyTurnSchema,
} from './consumer-groups.js';
export {
  type ConsumerCrash,
  type ConsumerVerdict,
  consumerVerdictSchema,
  type Standstill,
} from './consumer-verdict.js';
export {
  decodeEventMessage,
  decodeHeartbeatMessage,
  decodeLogMessage,
  decodeMembershipMessage,
  type MembershipChange,
  type TopicMessage,
} from './topic-messages.js';
export {
  type ClusterServices,
  clusterServicesSchema,
  SERVICE_STATES,
  type ServiceChange,
  type ServiceState,
  type ServiceStatus,
} from './service-status.js';
export { sortedJsonPieces } from './sorted-json.js';
export { type Checked, checkedSchema, type CheckOutcome, type CheckSeen, type ConsulService } from './checked.js';
export {
  type Check,
  type CheckRequest,
  checkSchema,
  isCheckUrl,
  REGISTRATION_BODIES,
  type RegistrationAction,
  type RegistrationKind,
  type RegistrationRequest,
  type RegistrationResult,
  registrationResultSchema,
  registrationSchema,
  type RegistrationTarget,
} from './registration.js';
export { decodeSmallBeat, isSmallBeat, type SmallBeat, smallBeatSchema } from './small-beat.js';
export * from './dependencies.js';
export * from './environment.js';
export {
  type EvidenceKind,
  type Runtime,
  type Uncounted,
  UNCOUNTED_MAX,
  UNCOUNTED_NAME_LENGTH_MAX,
} from './observation.js';
export * from './assignments.js';
export * from './backlogs.js';
export * from './error-counts.js';
export * from './jobs.js';
export * from './topic-flows.js';
export * from './exits.js';
export * from './member-terms.js';
export {
  type Exit,
  exitSchema,
  type FaultDetail,
  faultDetailSchema,
  type Reason,
  type ReasonOf,
  reasonSchema,
  type Symptom,
} from './reasons.js';
export * from './traffic.js';
export * from './trends.js';
export * from './topology.js';
export * from './problems.js';
export * from './problem-history.js';
export * from './silences.js';
export * from './silence-requests.js';
export * from './recording.js';
export * from './leases.js';
export * from './peers.js';
export * from './performance.js';
export * from './turned-away.js';
