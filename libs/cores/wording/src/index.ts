export { formatExit, formatNearLimit, formatHandled, formatWork } from './exit.js';
export { exitOf, faultDetailOf, hasOldFigures, isConsumerCheck, stuckFaultOf, withExit } from './facts.js';
export { formatFailedCheck, formatFailedWork, formatFault, formatSymptom, formatSymptoms } from './fault.js';
export * from './format.js';
export {
  faultFields,
  reasonOf,
  reasonFields,
  formatAddresses,
  formatAuthor,
  formatReason,
  formatWeakness,
  PAST_TENSE,
  PLAIN_WORDS,
  updateOf,
  type Weakness,
  type Wording,
} from './reason.js';
export { IT, type Subject, THEY } from './subject.js';
export * from './consumer-verdict.js';
