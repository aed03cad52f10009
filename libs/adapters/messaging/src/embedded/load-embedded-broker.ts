/** Loads the broker only where one is started: clients run on Node 20, which lacks `node:sqlite`. */
import type { EmbeddedBrokerOptions } from './broker-options.js';
import type { EmbeddedBroker } from './start-embedded-broker.js';

export async function startEmbeddedBroker(options: EmbeddedBrokerOptions): Promise<EmbeddedBroker> {
  const broker = await import('./start-embedded-broker.js');
  return broker.startEmbeddedBroker(options);
}
