export { type SeenNode } from './node-table.js';
export { type BackendState, Registry } from './registry.js';
