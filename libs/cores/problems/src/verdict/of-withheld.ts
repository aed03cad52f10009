/** Makes the verdict on what Muster itself withholds. */
import type { Fault } from '../input/fault.js';
import type { Watched } from '../input/facts.js';
import { MUSTER_SUSPECT } from './suspects.js';
import type { Judge } from './verdict.js';

function findFaultOfExclusion({ excluded }: Watched): Fault {
  if (excluded === undefined) return 'member-evicted';
  return excluded.cause === 'environment' ? 'environment-excluded' : 'address-excluded';
}

export const judgeWithheld: Judge<'withheld'> = ({ symptoms: [first] }) => {
  const byMuster = { kind: 'failing', suspect: MUSTER_SUSPECT } as const;
  if (first?.kind === 'kept-out') {
    const { service, members } = first;
    return { ...byMuster, fault: members[0] && findFaultOfExclusion(members[0]), service: service.name, members };
  }
  if (first?.kind !== 'shed') return { ...byMuster, fault: 'join-refused' };
  return first.isOwnLimit
    ? { ...byMuster, fault: 'gateway-limit' }
    : { kind: 'failing', fault: 'overload', faultyService: first.service };
};
