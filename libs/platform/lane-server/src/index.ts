export { LaneMetrics } from './lane-metrics.js';
export { type HelperAnswer } from './lane.js';
export { type LaneUpdate, Lanes, type LanesOptions } from './lanes.js';
