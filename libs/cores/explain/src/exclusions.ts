/** What is said of a member that is listed and gets nothing. */
import type { Exclusion } from '@muster/contracts';
import { plain, withStop } from '@muster/wording';
import { asCommand } from './advice.js';

export const formatWithheld = ({ cause }: Exclusion): string =>
  cause === 'environment' ? 'no requests or leases' : 'no requests';

export const exclusionSentence = (exclusion: Exclusion): string =>
  `It gets ${formatWithheld(exclusion)}: ${withStop(plain(exclusion.detail))}`;

/** `adopt`: the command that adopts the member. Omit it where a button does that. */
export function exclusionRemedy({ cause }: Exclusion, adopt?: string): string {
  if (cause === 'address')
    return 'Let it announce an address at which the gateways reach it, with MUSTER_NODE_ADVERTISE_HOST, and for a published port MUSTER_NODE_ADVERTISE_PORT.';
  if (cause !== 'environment')
    return 'Start it with an agent token in MUSTER_TOKEN, and let it reach the coordinators. Register a checked member again with a token.';
  const step = adopt === undefined ? 'adopt it.' : `run ${asCommand(adopt)}`;
  return `Point it at the Muster of its own environment, or correct its MUSTER_ENVIRONMENT. To move the service to that environment instead, ${step}`;
}
