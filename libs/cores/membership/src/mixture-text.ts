/** What is said of a mixture, and what to do about it. */
import type { Mixture } from './mixtures.js';

const NAMED_MAX = 4;

export function formatMixture({ kind, service, origins }: Mixture): Record<'text' | 'remedy', string> {
  const named = origins.length > NAMED_MAX ? [...origins.slice(0, NAMED_MAX), 'elsewhere'] : origins;
  const list = `${named.slice(0, -1).join(', ')} and ${named.at(-1)}`;
  if (kind === 'program')
    return {
      text: `${service} is the name of different programs, ${list}`,
      remedy:
        'give each its own MUSTER_SERVICE; if they are a server and its worker, give both the tag muster-program=shared',
    };
  return {
    text: `${service ?? 'this cluster'} has members ${list}`,
    remedy: 'run one Muster for each environment; if these are one, give all the same MUSTER_ENVIRONMENT',
  };
}
