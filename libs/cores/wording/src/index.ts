export { formatExit, formatNearLimit, formatHandled, formatWork } from './exit.js';
export { exitOf, faultDetailOf, isConsumerCheck, reasonOf, stuckFaultOf } from './facts.js';
export { formatFailedShare, formatFault, formatSymptom, formatSymptoms } from './fault.js';
export * from './format.js';
export { formatAddresses, formatReason, formatWeakness, PAST_TENSE, PLAIN_WORDS, type Wording } from './reason.js';
export { IT, type Subject, THEY } from './subject.js';
export * from './consumer-verdict.js';
