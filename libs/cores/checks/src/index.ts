export { isLost } from './check-state.js';
export { type CheckTask, CheckWatch, type Question } from './check-watch.js';
export { FILE, type FileChange, fileChanges, isListed } from './file-members.js';
export { findRegistered, type Found } from './lookup.js';
export { type CheckReading, isUnanswered, NO_READING } from './reading.js';
export { hasSecrets, type Origin, registeredOf, withChecks } from './registered.js';
export type { Opinion } from './second-opinion.js';
export { fullBeat, type KnownNode } from './small-beat.js';
