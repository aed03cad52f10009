export { mayHaveBeenDone } from './action-outcome.js';
export { type AdvicePart, asCommand, listCommands, shortenAdvice, splitAdvice } from './advice.js';
export { teamsByService } from './teams.js';
export * from '@muster/wording';
export { exclusionGroupsOf } from './exclusion-groups.js';
export { briefly, type State, stateOf, STATES, stateWord } from './brief.js';
export { causeOf, EVIDENCE_LABELS, isOrder } from './cause.js';
export { WELL_FROM, worstTerm, worstSymptom, worstWeakness } from './symptom.js';
export { brakeSentences, brakeTitle, type ListedMember, together, type IncidentRow, incidentRows } from './many.js';
export { brakeHappened, happened, happenedTogether, type ToldChange } from './event.js';
export {
  ASK_SUPERVISOR,
  doubtSentence,
  isVerdictAgreed,
  NO_LAST_WORDS,
  type Reader,
  remedies,
  titleOf,
  verdictSentence,
  whatToDo,
  whatWouldChange,
} from './why.js';
export {
  formatDamping,
  formatDeadlines,
  formatDoubled,
  formatLane,
  formatLoop,
  formatObserver,
  formatRhythm,
  formatUnreached,
} from './details.js';
export { howWeKnow, type Step } from './known.js';
export {
  availabilityFacts,
  availabilitySentence,
  membersAtSentence,
  servicesSentence,
  shownCondition,
  formatAvailability,
  formatOutage,
  formatTotal,
  unknownSentence,
} from './history.js';
export { kafkaProblems, reasonsOf } from './consumer-groups.js';
export { formatCheck } from './checked.js';
export { formatLeaseEnding, formatLeaseHolder, STALE_LEASES } from './leases.js';
export { formatCalls, summaryOfHosts, targetStateOf, aliasSentence } from './calls.js';
export { affectedSentence, impactSentence, symptomTitles } from './affected.js';
export {
  affectedIn,
  concerns,
  findProblem,
  formatServiceState,
  hasKey,
  type ShownService,
  formatTaking,
  withProblems,
} from './problem-lookup.js';
export { problemMarkdown, formatReturns } from './problem-markdown.js';
export { affectedName, affectedTree, type Branch, rootOf } from './problem-tree.js';
export {
  describeLostWork,
  formatEnd,
  formatLostWork,
  isAccepted,
  listTimeline,
  measureLastedMs,
  measurePeriod,
} from './problem-end.js';
export * from './performance.js';
export { describeAcknowledgement, describeOverlap, describeSentAlerts, listReceiverNames } from './silences.js';
export { findTimeZoneFault, formatUtcOffset, TimeZone } from './time-zones.js';
export { LIMIT_LASTING_MS, LIMIT_QUIET_MS, LimitLedger, type ReachedLimit, type Refuse } from './limit-ledger.js';
export { findLimit, formatLoss, type Limit, type LimitName, LIMITS } from './limits.js';
export { adviseOnHindrance, formatHindrance } from './hindrances.js';
export { exclusionRemedy } from './exclusions.js';
export { markSentence } from './marks.js';
