/** The result of one poll of a Kafka cluster. Offsets are exact up to 2^53. */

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
  /**
   * Only while a group of KIP-848 moves this partition to another member: the ids of the members that have not yet
   * given up what they were told to.
   */
  readonly awaited?: readonly string[] | undefined;
}

export interface GroupReading {
  readonly group: string;
  /** `rebalancing` means that the whole group stops, which never happens in a KIP-848 group. */
  readonly phase:
    | 'settled'
    | 'rebalancing'
    | 'newer-protocol'
    | 'share'
    | 'streams'
    | 'refused'
    | 'unavailable'
    | 'unlisted';
  readonly partitions: readonly PartitionReading[];
  /** Whether the brokers let us remove a member; absent unless they were asked. */
  readonly mayRemove?: boolean | undefined;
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
