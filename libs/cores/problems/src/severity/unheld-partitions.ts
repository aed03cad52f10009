/** Rates the records that a consumer group loses, because no member holds their partitions. */
import { estimateLostRate, sumBy } from '@muster/reports';
import type { Facts } from '../input/facts.js';
import type { UnheldSymptom } from '../symptoms/symptom.js';
import type { Harm } from './harm.js';
import { isOutage } from './lost-work.js';

/**
 * Nobody sees the lost records, so they are estimated from the usual rate of each topic. A new leader knows no usual
 * rate, and therefore a problem that has paged stays critical.
 */
export function assessUnheldPartitions({ key, gap, reader }: UnheldSymptom, facts: Facts, wasCritical: boolean): Harm {
  const lostRate = sumBy(gap.topics, estimateLostRate);
  const workRate = facts.reports?.baselines.get(reader.name)?.ledger.all.goodWork?.expectGood(1) ?? 0;
  const ofService = lostRate === 0 ? 0 : lostRate / Math.max(workRate, gap.usualRate);
  const losses = gap.topics.map((topic) => ({
    count: estimateLostRate(topic) * gap.sinceMs,
    isFailure: true,
    ofSeries: topic.partitions.length / topic.partitionCount,
  }));
  const pages = isOutage({ count: lostRate * gap.sinceMs, isFailure: true, ofService }) || losses.some(isOutage);
  const lostShare = Math.max(...losses.map(({ ofSeries }) => ofSeries));
  return { key, kind: pages || wasCritical ? 'records-unread' : 'some-unread', lostShare };
}
