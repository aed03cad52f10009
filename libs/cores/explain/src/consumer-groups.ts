/** Texts about consumer groups that the page and the command line share. */
import type { ConsumerGroup, ConsumerGroups } from '@muster/contracts';
import { formatVerdict, isOfPartition } from '@muster/wording';

/** Why a group is in its state: one line for each consumer that is stuck, else its detail, if it has one. */
export function reasonsOf({ detail, reasons = [] }: ConsumerGroup): string[] {
  const [first] = reasons;
  if (reasons.length <= 1 && first?.reasonFacts === undefined) return detail === '' ? [] : [detail];
  return reasons.map(({ nodeId, reason, reasonFacts }) => {
    const text = reasonFacts === undefined ? reason : formatVerdict(reasonFacts);
    const needsNoName = reasons.length === 1 && reasonFacts !== undefined && isOfPartition(reasonFacts);
    return nodeId === null || needsNoName ? text : `${nodeId}: ${text}`;
  });
}

/** What cannot be seen or done in each Kafka. */
export const kafkaProblems = ({ kafkas }: ConsumerGroups): string[] =>
  kafkas.flatMap(({ name, problem, handOver }) =>
    [problem, handOver?.problem ?? ''].filter((text) => text !== '').map((text) => `Kafka "${name}": ${text}`),
  );
