export { SCORE_DEFAULTS, type ScoreConfig } from './config.js';
export { HealthTracker } from './health-tracker.js';
export { type Readings, type Rhythm, scoreOf } from './score.js';
