/** Finds consumer groups whose members used to hold all partitions, and no longer do. */
import type { Gap } from '@muster/reports';
import { buildConsumerGroupKey, convertToUnixMs } from '../input/facts.js';
import type { JudgedProblem } from '../input/past.js';
import type { Context } from '../topology/topology.js';
import type { UnheldSymptom } from './symptom.js';

export const isOfUnheldPartitions = ({ faultKind }: JudgedProblem): boolean => faultKind === 'partitions-unheld';

/** Groups with one name on different Kafkas share a key, and the one whose gap is oldest stands for them. */
export function findUnheldSymptoms({ facts, topology }: Context): UnheldSymptom[] {
  const gaps = (facts.reports?.coverage.listGaps() ?? []).sort((a, b) => b.sinceMs - a.sinceMs);
  return Array.from(Map.groupBy(gaps, buildConsumerGroupKey), ([key, namesakes]): UnheldSymptom => {
    const gap = namesakes.find(({ isLasting }) => isLasting) ?? (namesakes[0] as Gap);
    const bystanders = gap.topics[0]?.bystanders ?? [];
    const [reader = ''] = gap.services.filter((name) => !bystanders.includes(name));
    return {
      kind: 'unheld',
      key,
      gap,
      reader: topology.getService(reader),
      isMaterial: gap.isLasting,
      sinceUnixMs: convertToUnixMs(gap.sinceMs, facts),
    };
  });
}
