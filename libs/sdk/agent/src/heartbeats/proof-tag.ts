/** Says how a coordinator can find out whether the address of this member leads to it. */
import { type Beat, PROOF_TAG } from '@muster/contracts';
import { isEnabled } from '../hooks/disabled.js';
import type { AgentOptions } from '../options/options.js';
import { answersIdentity } from '../requests/identity-answer.js';
import { lateIdentityIn } from '../identity/preloaded.js';

export function proofTagOf(options: AgentOptions): Beat['tags'] {
  const ofPreload = lateIdentityIn(options);
  const proofs = [
    ...(options.httpUrl !== undefined && answersIdentity(options) ? ['http'] : []),
    ...(ofPreload?.holdsPort === true && isEnabled('identity') ? ['port'] : []),
  ];
  // The preload always has the tag, because without one it is taken to hold its port.
  return proofs.length === 0 && ofPreload === undefined ? {} : { [PROOF_TAG]: proofs.join('+') || 'none' };
}
