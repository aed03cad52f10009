export { type Copy, copiesFor, type Holding, releasable } from './handover.js';
export { mergePages, type Place, type SortedPage } from './merge.js';
export { ALL_PARTS, holdersOf, PART_COUNT, partOf, partsOf } from './placement.js';
export { furthest, hasReached, type Offsets, type Progress } from './progress.js';
export { type PartQuery, type Holder, partsByHolders, Scatter } from './scatter.js';
