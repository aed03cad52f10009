export {
  asSentence,
  capital,
  plain,
  spellCount,
  spellDuration,
  spellNames,
  spellNumber,
  spellSeconds,
  spellShare,
  spellShort,
  spellZone,
} from './spelling.js';
export { briefly, isServing, type State, stateOf, STATES, stateWord } from './brief.js';
export { causeOf, EVIDENCE_WORDS, failedCheckIn, isOfFailedRequests, ORDERED, spellFailedCheck } from './cause.js';
export { isConsumerCheck, spellSymptom, type Symptom, WELL_FROM, worstTerm, worstSymptom } from './symptom.js';
export { brakeSentences, brakeTitle, type ListedMember, together, type IncidentRow, incidentRows } from './many.js';
export { brakeHappened, happened, happenedTogether } from './event.js';
export {
  ASK_SUPERVISOR,
  doubtSentence,
  isVerdictAgreed,
  type Reader,
  remedies,
  stuckRemedy,
  titleOf,
  verdictSentence,
  whatToDo,
  whatWouldChange,
} from './why.js';
export {
  spellDamping,
  spellDeadlines,
  spellDoubled,
  spellLane,
  spellLoop,
  spellObserver,
  spellRhythm,
  spellUnreached,
} from './details.js';
export { howWeKnow, type Step } from './known.js';
export {
  availabilityFacts,
  availabilitySentence,
  membersAtSentence,
  servicesSentence,
  shownCondition,
  spellAvailability,
  spellOutage,
  spellTotal,
  unknownSentence,
} from './history.js';
export { kafkaProblems, reasonsOf } from './consumer-groups.js';
export { spellCheck } from './checked.js';
export { spellLeaseEnding, spellLeaseHolder, STALE_LEASES } from './leases.js';
export { formatCalls } from './calls.js';
export { lastWordsIn, NO_LAST_WORDS, withLastWords, withoutLastWords } from './last-words.js';
export { affectedSentence } from './affected.js';
export { affectedIn, concerns, findProblem, type ShownService, withProblems } from './problem-lookup.js';
export { problemMarkdown, spellReturns } from './problem-markdown.js';
export { affectedName, affectedTree, type Branch, rootOf } from './problem-tree.js';
