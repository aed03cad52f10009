import type { Rumour } from '@muster/gossip-node';
import { memberOf } from './members.js';

/** What gossip has long been saying about `memberOf(nodeId)`. */
export function rumourOf(nodeId: string, facts: Partial<Rumour> = {}): Rumour {
  const { incarnation, service, zone, tags, resources, httpUrl } = memberOf(nodeId);
  const card = { cluster: 'muster', incarnation, service, zone, tags, resources, httpUrl, isDraining: false };
  return { ...card, nodeId, is: 'alive', sinceMs: 0, ...facts };
}
