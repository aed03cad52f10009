export { type Labels, type LabelTable, type Row } from './counters/label-table.js';
export { BOUNDS_MS, type Counters, WorkCounters } from './counters/work-counters.js';
export { type Annotations, PerformanceHistory } from './performance/history.js';
export { areChartsComplete, chooseChartsToKeep, performanceOfProblem } from './performance/of-problems.js';
export { type PerformanceFacts, performanceOf, type PerformanceQuery } from './performance/query.js';
export { attributed } from './performance/time-split.js';
export { type Codec, type Slot, TimeSeries } from './performance/time-series.js';
export { performanceOfServices } from './performance/of-services.js';
