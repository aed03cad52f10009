/** This file combines the seats of one consumer group at one moment, and finds the partitions that none of them holds. */
import type { Seat, Seats } from './seats.js';

/** A holder is a process that has not ended, with its seat in one group. */
export interface Holder {
  readonly nodeId: string;
  readonly incarnation: number;
  readonly service: string;
  readonly seat: Seat;
  readonly seats: Seats;
}

export interface TopicCensus {
  readonly partitionCount: number;
  /** No member is known to hold these partitions. */
  readonly unheld: readonly number[];
  /** Counts the records that the members handle in each millisecond. */
  readonly rate: number;
  /**
   * True if only some members of a service subscribe to the topic, as while a release adds or drops it. Clients may then
   * give partitions to a member that ignores them.
   */
  readonly isChanging: boolean;
  /** These services are in the group, and do not subscribe to the topic at all. */
  readonly bystanders: readonly string[];
}

export interface Census {
  /** Holds the topics whose number of partitions is known. */
  readonly topics: ReadonlyMap<string, TopicCensus>;
  /** True if every holder has said what it holds since the latest change in the group. */
  readonly isComplete: boolean;
}

/**
 * A rebalance changes several seats, and their reports arrive one by one. A report counts only if it is at least as new
 * as the latest change, because old and new reports together would show gaps that never existed, or hide real ones.
 */
export function takeCensus(holders: readonly Holder[], nowMs: number): Census {
  const changedAtMs = Math.max(...holders.map(({ seat }) => seat.changedAtMs));
  const current = holders.filter(
    ({ seat, seats }) => seat.isSettled && seats.atMs >= changedAtMs && nowMs <= seats.freshUntilMs,
  );
  const topics = new Map<string, TopicCensus>();
  for (const topic of new Set(holders.flatMap(({ seat }) => [...seat.topics.keys()]))) {
    const census = countTopic(topic, holders, current);
    if (census.partitionCount > 0) topics.set(topic, census);
  }
  return { topics, isComplete: current.length === holders.length };
}

function countTopic(topic: string, holders: readonly Holder[], current: readonly Holder[]): TopicCensus {
  const subscribing = new Set<string>();
  const others: Holder[] = [];
  let [partitionCount, rate] = [0, 0];
  for (const holder of holders) {
    const ofSeat = holder.seat.topics.get(topic);
    if (ofSeat === undefined) others.push(holder);
    else subscribing.add(holder.service);
    partitionCount = Math.max(partitionCount, ofSeat?.partitionCount ?? 0);
    rate += ofSeat?.rate ?? 0;
  }
  const held = new Set(current.flatMap(({ seat }) => seat.topics.get(topic)?.held ?? []));
  const unheld: number[] = [];
  for (let partition = 0; partition < partitionCount; partition++) if (!held.has(partition)) unheld.push(partition);
  return {
    partitionCount,
    unheld,
    rate,
    isChanging: others.some(({ service, seat }) => subscribing.has(service) || seat.isTruncated),
    bystanders: [...new Set(others.map(({ service }) => service))].sort(),
  };
}
