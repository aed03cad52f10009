export {
  type ProblemState,
  type ProblemEdit,
  type Erasure,
  type Extent,
  type HistoryPage,
  type NotificationLogEntry,
  type StoredSilence,
  edited,
  EMPTY_PROBLEM_STATE,
  muteOf,
  MUTES_MAX,
  OPEN_MAX,
} from './state/problem-state.js';
export { GRACE_MS_DEFAULT, problemsOfView } from './step/of-view.js';
export { logName } from './state/log-name.js';
export { eraseTexts, erasure, redacted } from './state/quoted-texts.js';
export { type Findings, listed, openKeys, review, withPresent } from './state/review.js';
export { type Facts, MAJORITY_KEY, type Outage, type Watched } from './input/facts.js';
export { type Finding } from './verdict/verdict.js';
export { type Explanation, explanationOf } from './text/explanation.js';
export { majorityLost, notCounted, raftStalled } from './step/finding.js';
export { type ChatFormat, discordBody, googleChatBody, slackBody, teamsBody } from './notify/chats.js';
export { alertsBody, omittedAlert, testAlerts } from './notify/alertmanager.js';
export { webhookBody } from './notify/webhook.js';
export { emailOf } from './notify/email.js';
export { pagerDutyEvents, pagerDutyTest } from './notify/pagerduty.js';
export { type Routed, Routing, type Selection } from './notify/routing.js';
export { type Sender, textOf } from './notify/text.js';
export { fillLinks, findTemplateFault, type LinkSubject } from './notify/link-templates.js';
export { identityOf } from './notify/log-entry.js';
export { type ProblemNotification } from './notify/notification.js';
export { activeNotifications, dueNotifications, isOmittedDue, type NotifyOptions } from './notify/notifications.js';
export { NO_BACKOFF, type Backoff, backoffAfter, isDelivered, type Reply } from './notify/backoff.js';
export { type Attempt, ReceiverLog } from './notify/receiver-log.js';
export { Recipients } from './notify/recipients.js';
export { type Input, step, StepState, takeFindings, type Tick, withMeasuringTimes } from './step/step.js';
export { MemoryLeader, type Message } from './step/memory-leader.js';
export { type Header, type Line, RECORDING_FORMAT, type TickLine } from './recording/lines.js';
export { Recorder } from './recording/recorder.js';
export { described, Replay, type ReplayResult } from './recording/replay.js';
export { withoutTexts } from './recording/without-texts.js';
export { pingFault } from './notify/ping.js';
export { withSilences } from './silences/matching.js';
export { beginSilence, endSilence, listedSilences, type Silencing } from './silences/requests.js';
export { changeMute } from './silences/mutes.js';
export { noteMute, noteSilence } from './silences/timeline-notes.js';
export { problemHistory } from './state/past-problems.js';
export { aliasesOf } from './topology/identities.js';
export { resolveProblem } from './state/resolution.js';
export { LIMIT_KEY_PREFIX } from './symptoms/of-limits.js';
export type { Restart } from './input/facts.js';
export { rankSeverity } from './severity/severity.js';
export {
  hasPaged,
  isErased,
  isRecordExpired,
  listSurplusRecords,
  RECORD_LIMITS,
  type RecordSummary,
} from './state/records.js';
export { Peaks } from './state/peaks.js';
export { removeTrackingFields, type TrackedProblem } from './state/conditions.js';
