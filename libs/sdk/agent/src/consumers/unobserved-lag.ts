/** Says on the service's page that a Kafka client gives no end offsets. */
import { groupInCheck } from '@muster/consumption';
import type { Watch } from './watch.js';

let note: ((what: string) => void) | undefined;

/** Nothing is noted until an agent has started, and has called this. */
export const onUnobservedLag = (take: (what: string) => void): void => void (note = take);

export function noteLagUnobserved({ judge }: Watch, why: string): void {
  note?.(`the lag of the consumer group ${groupInCheck(judge.group)} (${why})`);
}
