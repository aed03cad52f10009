export { noteChange } from './events/change-log.js';
export { clusterEvent } from './events/cluster-events.js';
export {
  holderOf,
  isCarriedOut,
  parseEraseTextsRequest,
  parseResolveRequest,
  parseTestNotificationRequest,
  parseMuteRequest,
  parseSilenceRequest,
  parseUnsilenceRequest,
  authorName,
  type ActionAuthor,
  PAST_TENSE,
  actionReason,
  type MemberOrder,
  parseMemberOrder,
  stillBeats,
  unknownMember,
} from './events/action-texts.js';
export { wholeIn } from './queries/whole.js';
export { BeatReceiver, BeatsController } from './http/beats.controller.js';
export { ClusterReads } from './http/cluster-reads.js';
export { ClusterController } from './http/cluster.controller.js';
export {
  ApiEraseTexts,
  ApiResolve,
  ApiMute,
  ApiSilence,
  ApiUnsilence,
  ApiAction,
  ApiRead,
  ApiTestNotification,
  NODE_ID,
  UNKNOWN_MEMBER,
} from './http/descriptions.js';
export { StreamsController } from './http/streams.controller.js';
export { clusterPart, type Cursor, eventIdOf } from './live/cursor.js';
export { entryFrames, EventStream, frame } from './live/event-stream.js';
export { slicedFrame } from './live/frame-queue.js';
export { type Change as LiveChange } from './live/live-history.js';
export { type LiveWatchOptions } from './live/live-watch.js';
export { knownCursor, type WatchQuery } from './live/watch-query.js';
export { WatchServer } from './live/watch-server.js';
export { coordinatorsOf } from './past/coordinators.js';
export { indexOf, NEWEST, pageOf, pastQuery, type PastQuery, refuseForeign } from './past/event-pages.js';
export { historyOf, minutesOf, type Turn } from './past/history.js';
export { onwardPage, onwardQuery, sinceOf } from './past/onward-pages.js';
export { type ClusterRequest, consistencyOf, Incoming, queryOf } from './queries/cluster-request.js';
export { MEMBER_FILTERS, memberQuery, type MemberTest } from './queries/member-query.js';
export { type MemberPart, type StatusPart, statusQuery } from './queries/status-query.js';
export { decodeHttpBeats } from './http/http-beats.js';
export {
  invalidRegistration,
  Registrar,
  REGISTRATION_BODY_BYTES,
  registrationAction,
  REGISTRATIONS_PATH,
  RegistrationsController,
} from './http/registrations.controller.js';
export { type PerformanceRequest } from './queries/performance-query.js';
export { problemHistoryQuery } from './queries/problem-history-query.js';
export type { ProblemQuery } from './queries/problem-query.js';
export { refuseOutdatedUndo } from './events/undo.js';
