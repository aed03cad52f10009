/** Says where an agent gets its coordinators from: a list, a function, or a search that starts at its `url`. */
import type { Logger } from '@muster/contracts';
import { withScheme } from '@muster/net';
import { followSeeds, type Seeds } from '../lane/discovery.js';
import { type AgentOptions, type CoordinatorSource, coordinatorUrl } from '../options/options.js';
import { seedsIn } from './preloaded.js';

/** Returns undefined for an agent that is given its coordinators. Throws if `url` is no address. */
export function seedsOf(options: AgentOptions): Seeds | undefined {
  const { coordinators, url } = options;
  if (coordinators !== undefined || url === undefined) return seedsIn(options);
  return { urls: [coordinatorUrl(withScheme(url.trim()))], isComplete: false };
}

export function coordinatorSourceOf(options: AgentOptions, logger: Pick<Logger, 'warn'>): CoordinatorSource {
  const { coordinators, token, tls } = options;
  const seeds = seedsOf(options);
  if (coordinators !== undefined || seeds === undefined) return coordinators ?? [];
  let reported: string | null = null;
  const readToken = (): string | undefined => (typeof token === 'function' ? token() : token)?.trim();
  return followSeeds(seeds, { token: readToken, tls }, (fault) => {
    if (fault !== null && fault !== reported) logger.warn({ fault }, `url leads to no coordinator yet: ${fault}`);
    reported = fault;
  });
}
