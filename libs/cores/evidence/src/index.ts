export { BrakeWatch } from './brake-watch.js';
export { decide, type Proposal } from './decide.js';
export { DuplicateIds, duplicateReason } from './duplicate-ids.js';
export { type Effect, type Note } from './effect.js';
export { failuresToSpread, type Survey, toSurvey } from './gossip-evidence.js';
export { type Lane, type Now, type ObserverInput } from './input.js';
export { type Next } from './next.js';
export { newestBeats, type NewestBeat } from './newest-beats.js';
export { profileOf } from './node-facts.js';
export { type ObservedPulse } from './node-table.js';
export { Observer } from './observer.js';
export { TICK_MS } from './policy.js';
export { reapReason } from './reap-reason.js';
export { type AgreedView, type ObserverOptions, type ObserverRules } from './rules.js';
export { type Finding, type Observation, WELL, WITHHELD_CAUSES, type Withheld } from './observation.js';
export {
  ObserverRunner,
  type ProbeAnswer,
  type ProbeTask,
  type Settlement,
  type Submission,
} from './observer-runner.js';
export { faultIn, faultOf, isSameFault } from './fault.js';
export { ResultHistory } from './result-history.js';
export { OutlierEjection } from './outlier-ejection.js';
export type { Backlog } from './backlog.js';
export type { EntryPointOutage } from './entry-points.js';
