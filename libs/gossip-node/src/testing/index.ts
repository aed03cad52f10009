/** What `loadTrials` loads. */
export { GossipNode } from '../gossip-node.js';
export { falseFailures, propagation, quietBytesPerSecond } from './scenarios.js';
export { bearSpoilt } from './spoilt-packets.js';
