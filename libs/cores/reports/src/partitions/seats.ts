/** This file keeps what one process has last said of its Kafka consumers. Its consumers in one group form one seat. */
import type { Assignment, Beat } from '@muster/contracts';
import { ASSIGNMENT_FRESH_MS } from '../policy/partitions.js';

export interface SeatTopic {
  readonly held: readonly number[];
  /** This is 0 if the client does not know it. */
  readonly partitionCount: number;
  readonly handled: number;
  /** Counts the records handled in each millisecond since the report before. */
  readonly rate: number;
}

export interface Seat extends Pick<Assignment, 'group' | 'kafka' | 'sessionMs'> {
  /** The seat is not settled while one of its consumers waits for an assignment. */
  readonly isSettled: boolean;
  readonly isTruncated: boolean;
  readonly topics: ReadonlyMap<string, SeatTopic>;
  /** This is the time of the first report in which the seat held what it holds now. */
  readonly changedAtMs: number;
}

export interface Seats {
  /** Maps the id that `identifyGroup` gives to the seat in that group. */
  readonly byGroup: ReadonlyMap<string, Seat>;
  readonly atMs: number;
  readonly sentMonoMs: number;
  readonly freshUntilMs: number;
}

/** Groups with one name on two Kafka clusters have nothing to do with each other. */
const identifyGroup = ({ group, kafka = '' }: Assignment): string => `${kafka} ${group}`;

const describeHolding = ({ isSettled, topics }: Pick<Seat, 'isSettled' | 'topics'>): string =>
  [isSettled, ...Array.from(topics, ([topic, { held }]) => `${topic} ${held.join()}`)].join();

/** Returns the seats after a heartbeat. Most heartbeats have no assignments, and leave the seats as they are. */
export function updateSeats(earlier: Seats | undefined, beat: Beat, nowMs: number): Seats | undefined {
  const assignments = beat.results?.assignments;
  if (assignments === undefined) return earlier;
  const { sentMonoMs } = beat;
  const spanMs = sentMonoMs - (earlier?.sentMonoMs ?? sentMonoMs);
  const byGroup = new Map<string, Seat>();
  for (const [id, consumers] of Map.groupBy(assignments, identifyGroup)) {
    const before = earlier?.byGroup.get(id);
    const seat = buildSeat(consumers, before, spanMs);
    const isUnchanged = before !== undefined && describeHolding(before) === describeHolding(seat);
    byGroup.set(id, { ...seat, changedAtMs: isUnchanged ? before.changedAtMs : nowMs });
  }
  return { byGroup, atMs: nowMs, sentMonoMs, freshUntilMs: nowMs + beat.intervalMs + ASSIGNMENT_FRESH_MS };
}

function buildSeat(
  consumers: readonly Assignment[],
  before: Seat | undefined,
  spanMs: number,
): Omit<Seat, 'changedAtMs'> {
  const { group, kafka } = consumers[0] as Assignment;
  const topics = new Map<string, SeatTopic>();
  for (const { topic, held, partitionCount = 0, handled } of consumers.flatMap((consumer) => consumer.topics)) {
    const other = topics.get(topic);
    const total = handled + (other?.handled ?? 0);
    const added = Math.max(0, total - (before?.topics.get(topic)?.handled ?? total));
    topics.set(topic, {
      held: [...(other?.held ?? []), ...held],
      partitionCount: Math.max(partitionCount, other?.partitionCount ?? 0),
      handled: total,
      rate: spanMs > 0 ? added / spanMs : 0,
    });
  }
  return {
    group,
    kafka,
    sessionMs: Math.max(...consumers.map(({ sessionMs }) => sessionMs)),
    isSettled: !consumers.some(({ isJoining }) => isJoining),
    isTruncated: consumers.some(({ isTruncated }) => isTruncated),
    topics,
  };
}
