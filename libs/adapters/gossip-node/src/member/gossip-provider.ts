/** Loads gossip for a service whose settings turn it on. */
import { isGossipOn } from '@muster/config';
import type { GossipConfig, GossipHost, ServiceGossip } from './service-gossip.js';

/** Not yet started; null when it is off. Rejects with a `ConfigError` when it is on and has no key. */
export async function gossipOf(config: GossipConfig, host: GossipHost): Promise<ServiceGossip | null> {
  if (!isGossipOn(config.gossip)) return null;
  const loaded = await import('./service-gossip.js');
  return new loaded.ServiceGossip(config, host);
}

/** `gossipOf` as a NestJS provider, so that gossip starts and stops with the application. */
export const gossipProvider = (config: GossipConfig, host: GossipHost) => ({
  provide: 'GOSSIP',
  useFactory: (): Promise<ServiceGossip | null> => gossipOf(config, host),
});
