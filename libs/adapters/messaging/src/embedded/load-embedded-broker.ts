/** Loads the broker where one is started, and nowhere else: clients run on Node 20, which lacks its database. */
import type { EmbeddedBrokerOptions } from './broker-options.js';
import type { EmbeddedBroker } from './start-embedded-broker.js';

export async function startEmbeddedBroker(options: EmbeddedBrokerOptions): Promise<EmbeddedBroker> {
  const broker = await import('./start-embedded-broker.js');
  return broker.startEmbeddedBroker(options);
}
