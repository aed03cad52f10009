/** The many hosts that a service takes from its data. Some of them always fail, so they count only together. */
import { grownShareOf, TOGETHER_MIN, WORSE_SHARE } from '@muster/reports';
import { timeOf } from '../input/facts.js';
import type { Context } from '../topology/topology.js';
import type { CallsSymptom, ExternalSymptom } from './symptom.js';

export function ofExternalHosts(all: readonly CallsSymptom[], { facts }: Context): ExternalSymptom[] {
  const external = all.filter(({ target }) => target.isExternal);
  return Array.from(
    Map.groupBy(external, ({ service }) => service),
    ([service, calls]): ExternalSymptom => {
      const rise = facts.reports?.baselines.get(service.name)?.outcomes.hosts.rise;
      const failing = calls.filter((one) => one.calls.some(({ failures }) => failures?.streak));
      const isMaterial =
        rise !== undefined &&
        failing.length >= TOGETHER_MIN &&
        rise.latestShare >= Math.max(grownShareOf(rise.usualShare), rise.usualShare + WORSE_SHARE.more);
      const sinceUnixMs = timeOf(isMaterial ? rise.ms : 0, facts);
      return { kind: 'external', key: service.key, service, calls, rise, isMaterial, sinceUnixMs };
    },
  );
}
