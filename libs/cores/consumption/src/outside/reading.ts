/** What the brokers of one Kafka said in one round of questions. Offsets are exact up to 2^53. */

export interface Owner {
  /** Given by Kafka; a consumer that starts again gets a new one. */
  readonly memberId: string;
  readonly clientId: string;
  readonly host: string;
}

export interface PartitionReading {
  readonly topic: string;
  readonly partition: number;
  /** Null: the group never committed one. */
  readonly committed: number | null;
  /** `end` is the last stable offset: records of open transactions do not wait for anybody yet. */
  readonly log: { readonly start: number; readonly end: number } | 'gone' | 'refused' | 'unavailable';
  readonly owner: Owner | null;
}

export interface GroupReading {
  readonly group: string;
  readonly phase: 'settled' | 'rebalancing' | 'newer-protocol' | 'refused' | 'unavailable';
  readonly partitions: readonly PartitionReading[];
}

export interface KafkaReading {
  readonly groups: readonly GroupReading[];
  /** False when a broker did not answer: groups that are missing may still exist. */
  readonly isComplete: boolean;
  /** What cannot be seen, and why; empty when all is well. */
  readonly problem: string;
}

/** The member of the cluster behind an owner, and the state that its agent reports for that consumer, if any. */
export type Recognise = (
  group: string,
  owner: Owner,
) => { readonly nodeId: string; readonly says: string | null } | null;
