/** Texts about consumer groups that the page and the command line share. */
import type { ConsumerGroup, ConsumerGroups } from '@muster/contracts';

/**
 * Why a group is in its state: one line for each consumer that is stuck, else its detail, if it has one.
 * The diagnosis parses these lines, so display them through `rewordStored`.
 */
export function reasonsOf({ detail, reasons = [] }: ConsumerGroup): string[] {
  if (reasons.length <= 1) return detail === '' ? [] : [detail];
  return reasons.map(({ nodeId, reason }) => (nodeId === null ? reason : `${nodeId}: ${reason}`));
}

/** What cannot be seen or done in each Kafka. */
export const kafkaProblems = ({ kafkas }: ConsumerGroups): string[] =>
  kafkas.flatMap(({ name, problem, handOver }) =>
    [problem, handOver?.problem ?? ''].filter((text) => text !== '').map((text) => `Kafka "${name}": ${text}`),
  );
