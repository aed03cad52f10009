export { ClusterView, positionOf } from './cluster-view.js';
export { type Adoption, Follower } from './follower.js';
export { type Connection } from './source.js';
