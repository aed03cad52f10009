/**
 * Finds services whose calls to external hosts fail. External hosts are the many hosts that a service takes from its
 * data, such as the webhooks of customers. Some of those hosts always fail, so they are judged only together.
 */
import { computeGrownShare, type FailedWork, FAILURES_MIN, PATTERN_FROM, PERIOD, WORSE } from '@muster/reports';
import { convertToUnixMs } from '../input/facts.js';
import type { Context } from '../topology/topology.js';
import type { CallsSymptom, ExternalSymptom } from './symptom.js';

export function findExternalSymptoms(callSymptoms: readonly CallsSymptom[], { facts }: Context): ExternalSymptom[] {
  const external = callSymptoms.filter(({ target }) => target.isExternal);
  const callsByService = Map.groupBy(external, ({ service }) => service);
  return Array.from(callsByService, ([service, calls]): ExternalSymptom => {
    const hosts = facts.reports?.baselines.get(service.name)?.ledger.hosts;
    const rise = hosts?.loss;
    const isMaterial = hosts !== undefined && calls.filter(hasStreak).length >= PATTERN_FROM && hasShareJumped(hosts);
    const sinceUnixMs = convertToUnixMs(isMaterial ? (rise?.sinceMs ?? 0) : 0, facts);
    return { kind: 'external', key: service.key, service, calls, rise, isMaterial, sinceUnixMs };
  });
}

const hasStreak = ({ calls }: CallsSymptom): boolean => calls.some(({ failures }) => failures?.streak);

/** The jump must have lasted for a few periods, because one customer's hosts may all fail together. */
function hasShareJumped({ loss, usualShare, sinceChange }: FailedWork): boolean {
  const { count, failed, ms } = sinceChange;
  const hasLasted =
    Math.min(ms, loss?.sinceMs ?? 0) >= FAILURES_MIN * PERIOD.ms && count >= FAILURES_MIN * PERIOD.count;
  return hasLasted && failed / count >= Math.max(computeGrownShare(usualShare), usualShare + WORSE.more);
}
