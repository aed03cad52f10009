export { type DetectorConfig, detectorConfig } from './config.js';
export { DetectorSet, type Reading, type Rhythm, type Stage } from './detector-set.js';
export { PHI_MAX } from './phi.js';
