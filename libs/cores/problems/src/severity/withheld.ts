/** Decides what users suffer from what Muster itself withholds. */
import { tallyRequests } from '../symptoms/of-work.js';
import { isStagingCopy } from '../symptoms/of-withheld.js';
import type { KeptOutSymptom, ShedSymptom } from '../symptoms/symptom.js';
import type { Context } from '../topology/topology.js';
import type { Harm } from './harm.js';
import { isOutage } from './lost-work.js';

/**
 * A team may use Muster only to watch, so an exclusion pages only once calls to the service fail. Leases are withheld
 * unseen, so members of an environment that may be production always page.
 */
export function assessKeptOut({ key, members }: KeptOutSymptom, { topology }: Context): Harm {
  const areCallsFailing = topology.targets.some((target) => target.key === key && target.failing.length > 0);
  const lacksLeases = members.some((member) => member.excluded?.cause === 'environment' && !isStagingCopy(member));
  return { key, kind: areCallsFailing || lacksLeases ? 'kept-out' : 'unrouted' };
}

export function assessShed({ key, service, failed }: ShedSymptom, { facts }: Context): Harm {
  const failedShare = failed / Math.max(1, failed + tallyRequests(service.all, facts).count);
  const isLarge = isOutage({ count: failed, isFailure: true, ofService: failedShare });
  return { key, kind: isLarge ? 'requests-fail' : 'some-fail', failedShare };
}
