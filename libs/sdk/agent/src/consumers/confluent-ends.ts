/**
 * Reads the end offsets of a consumer of Confluent's client. librdkafka fetches ahead in a thread of its own, and shows
 * the high watermarks of its latest fetch. It shows a last stable offset only if a broker is asked for it.
 */
import type { PartitionWork } from '@muster/consumption';
import type { TopicPartition } from '@muster/contracts';
import { safely } from '../hooks/guards.js';
import { noteLagUnobserved } from './unobserved-lag.js';
import type { Watch } from './watch.js';

interface Watermarks {
  readonly highOffset?: number;
}

export interface InternalClient {
  getWatermarkOffsets?(topic: string, partition: number): Watermarks;
  /** Asks at the isolation level of the consumer, so the answer ends where the records end that it may read. */
  queryWatermarkOffsets?(
    topic: string,
    partition: number,
    timeoutMs: number,
    callback: (error: unknown, offsets?: Watermarks) => void,
  ): void;
}

interface Seen {
  readonly work: PartitionWork;
  readonly offset: number;
  highWatermark: number;
  /** Whether a broker has been asked since its offset last moved. */
  wasAsked: boolean;
  /** The latest reading at which its offset had moved, or at which the broker was asked about it. */
  checkedAt: number;
}

/** A question occupies a thread of libuv's pool, so there is one at a time, and it is given up after this long. */
const QUESTION_MS_MAX = 1000;
/** A broker is asked about a partition that has stood still before its end for this many readings. */
const STILL_READINGS = 2;

/** One offset alone may be a transaction marker. */
const hasUnread = ({ work }: Seen): boolean => !work.isPaused && work.offset >= 0 && work.seenEnd - work.offset > 1;

export class ConfluentEnds {
  /** True while records seem to wait that may belong to an open transaction. Even an idle consumer must be read then. */
  hasDoubt = false;
  private readonly seen = new WeakMap<PartitionWork, Seen>();
  private readings = 0;
  private isAsking = false;

  constructor(private readonly watch: Watch) {}

  read(client: InternalClient | null | undefined, held: readonly TopicPartition[]): void {
    this.hasDoubt = false;
    if (held.length === 0) return;
    if (client?.getWatermarkOffsets === undefined)
      return noteLagUnobserved(this.watch, 'its client shows no end offsets');
    this.readings++;
    const partitions = held.flatMap(({ topic, partition }) => {
      const work = this.watch.judge.findHeld(topic, partition);
      const highWatermark = safely(() => client.getWatermarkOffsets?.(topic, partition))?.highOffset ?? -1;
      return work === undefined ? [] : this.note(work, highWatermark);
    });
    const unread = partitions.filter(hasUnread);
    this.hasDoubt = client.queryWatermarkOffsets !== undefined && unread.some(({ wasAsked }) => !wasAsked);
    const [stillest] = unread.sort((a, b) => a.checkedAt - b.checkedAt);
    const isDue = stillest !== undefined && this.readings - stillest.checkedAt >= STILL_READINGS;
    if (isDue && !this.isAsking) safely(() => this.ask(client, stillest));
  }

  private note(work: PartitionWork, highWatermark: number): Seen {
    // A handler that has passed the last stable offset shows that the transaction has ended.
    if (work.hasOpenTransaction && work.offset > work.seenEnd) work.noteStableEnd(-1, highWatermark);
    work.fetched(highWatermark);
    let seen = this.seen.get(work);
    if (seen === undefined || work.offset !== seen.offset || work.inHand > 0) {
      seen = { work, offset: work.offset, highWatermark, wasAsked: false, checkedAt: this.readings };
      this.seen.set(work, seen);
    }
    seen.highWatermark = highWatermark;
    return seen;
  }

  private ask(client: InternalClient, seen: Seen): void {
    const { work, highWatermark } = seen;
    if (client.queryWatermarkOffsets === undefined) return;
    seen.checkedAt = this.readings;
    seen.wasAsked = true;
    let isAnswered = false;
    client.queryWatermarkOffsets(work.topic, work.partition, QUESTION_MS_MAX, (error, offsets) => {
      isAnswered = true;
      this.isAsking = false;
      if (error) return;
      work.noteStableEnd(offsets?.highOffset ?? -1, highWatermark);
      work.fetched(highWatermark);
    });
    // A client that is not connected calls back at once.
    this.isAsking = !isAnswered;
  }
}
