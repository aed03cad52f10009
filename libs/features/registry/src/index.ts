export { type SeenNode } from './node-table.js';
export { noteChange } from './told/change-log.js';
export { clusterEvent } from './told/cluster-events.js';
export { holderOf, isCarriedOut, ORDERED, orderReason, stillBeats, unknownMember } from './told/order-words.js';
export { type BackendState, Registry } from './registry.js';
