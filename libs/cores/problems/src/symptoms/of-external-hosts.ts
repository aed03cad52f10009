/**
 * Finds services whose calls to external hosts fail. External hosts are the many hosts that a service takes from its
 * data, such as the webhooks of customers. Some of those hosts always fail, so they are judged only together.
 */
import { computeGrownShare, type Rise, TOGETHER_MIN, WORSE_SHARE } from '@muster/reports';
import { convertToUnixMs } from '../input/facts.js';
import type { Context } from '../topology/topology.js';
import type { CallsSymptom, ExternalSymptom } from './symptom.js';

export function findExternalSymptoms(callSymptoms: readonly CallsSymptom[], { facts }: Context): ExternalSymptom[] {
  const external = callSymptoms.filter(({ target }) => target.isExternal);
  const callsByService = Map.groupBy(external, ({ service }) => service);
  return Array.from(callsByService, ([service, calls]): ExternalSymptom => {
    const rise = facts.reports?.baselines.get(service.name)?.outcomes.hosts.rise;
    const failingHostCount = calls.filter(hasStreak).length;
    const isMaterial = rise !== undefined && failingHostCount >= TOGETHER_MIN && hasShareJumped(rise);
    const sinceUnixMs = convertToUnixMs(isMaterial ? rise.ms : 0, facts);
    return { kind: 'external', key: service.key, service, calls, rise, isMaterial, sinceUnixMs };
  });
}

const hasStreak = ({ calls }: CallsSymptom): boolean => calls.some(({ failures }) => failures?.streak);

const hasShareJumped = ({ latestShare, usualShare }: Rise): boolean =>
  latestShare >= Math.max(computeGrownShare(usualShare), usualShare + WORSE_SHARE.more);
