/** One consumer's work on one partition. It is called for every record, so it only counts; each poll adds the time. */

/** Attempts at one offset that did not get past it. */
export interface Failure {
  readonly offset: number;
  count: number;
  error: string;
  /** Since the first attempt that failed, and since the latest. */
  forMs: number;
  quietMs: number;
  /** False once the partition was away: another member may have got past the record meanwhile. */
  isCurrent: boolean;
}

/** A record whose handler has succeeded, but perhaps too late for its offset to be committed. */
export interface SlowRecord {
  readonly offset: number;
  /** `evicted`: the group has removed the consumer since. `repeated`: it then had to read the record again. */
  state: 'handled' | 'evicted' | 'repeated';
  readonly tookMs: number;
  forMs: number;
  /** Time in the group without a handler at work. */
  idleMs: number;
}

/** Kafka's default of `group.min.session.timeout.ms`. */
const SESSION_MS_MIN = 6000;

export class PartitionWork {
  /** Of the record that is being handled, or is next. -1: not known yet. */
  offset = -1;
  endOffset = -1;
  /** The latest end offset that the client has learnt. Unlike `endOffset`, it outlasts a new assignment. */
  seenEnd = -1;
  /** Where the client first fetched from, which stands for `offset` until a record is handled. -1: not known. */
  firstOffset = -1;
  /** The number of partitions of the topic. 0: not known. */
  partitionCount = 0;
  /** Records that the handler holds; 0 while it does not run. */
  inHand = 0;
  /** Records finished since the last poll. */
  handled = 0;
  /** Observed time in the handler without progress. */
  stillMs = 0;
  isPaused = false;
  /** The handler asked to be called again later, and has not succeeded since. */
  isPostponed = false;
  failure: Failure | null = null;
  /** The handler succeeds, and then goes back to the same offset, as one that seeks after an error does. */
  repetition: Failure | null = null;
  slow: SlowRecord | null = null;
  /** The first offset that the repetition has not reached. */
  private unreached = -1;
  private isEndNew = false;
  /** Where the records of an open transaction begin, if the consumer must not read those. */
  private stableEnd = Infinity;

  constructor(
    readonly topic: string,
    readonly partition: number,
  ) {}

  get waiting(): number {
    return this.offset < 0 ? 0 : Math.max(0, this.endOffset - this.offset);
  }

  get hasOpenTransaction(): boolean {
    return this.stableEnd !== Infinity;
  }

  /**
   * The client reads only committed records, and has learnt the last stable offset. If that is below the high
   * watermark, every end offset is cut off there until the next call, because later records wait for their producer.
   */
  noteStableEnd(stableEnd: number, highWatermark: number): void {
    this.stableEnd = stableEnd >= 0 && stableEnd < highWatermark ? stableEnd : Infinity;
  }

  /** The client has just learnt the end offset. A negative one means that it does not know. */
  fetched(endOffset: number, fromOffset = -1): void {
    if (!(endOffset >= 0)) return;
    this.seenEnd = Math.min(endOffset, this.stableEnd);
    this.isEndNew = true;
    if (this.firstOffset < 0 && fromOffset >= 0) this.firstOffset = fromOffset;
  }

  /** The end offset that came with a record or a batch. It may be from an old fetch, so only a higher one is news. */
  noteEnd(endOffset: number): void {
    if (!(endOffset >= 0)) return;
    this.endOffset = Math.min(endOffset, this.stableEnd);
    if (this.endOffset > this.seenEnd) this.fetched(endOffset);
  }

  /** Returns -1 if the client has learnt no end offset since the last call. */
  takeSeenEnd(): number {
    const end = this.isEndNew ? this.seenEnd : -1;
    this.isEndNew = false;
    return end;
  }

  started(offset: number, records: number): void {
    if (this.slow !== null && offset > this.slow.offset) this.slow = null;
    else if (this.slow?.state === 'evicted') this.slow.state = 'repeated';
    if (offset < this.offset) {
      this.repetition = counted(this.repetition, offset, '');
      this.unreached = this.offset;
    } else if (offset >= this.unreached) this.repetition = null;
    this.offset = offset;
    this.inHand = records;
  }

  /** The record at `offset` is done, and the handler goes on with its batch. */
  advanced(offset: number): void {
    if (offset < this.offset) return;
    this.passed(offset, 1);
    if (this.inHand > 1) this.inHand--;
  }

  /** The handler returned, done with everything up to and including `offset`. */
  finished(offset: number): void {
    this.passed(offset, Math.max(1, this.inHand));
    this.inHand = 0;
  }

  failed(error: string): void {
    this.released();
    this.isPostponed = false;
    this.failure = counted(this.failure, this.offset, error);
  }

  postponed(): void {
    this.released();
    this.isPostponed = true;
  }

  /** The handler ended without a result and without a fault of its own. */
  released(): void {
    this.inHand = this.stillMs = 0;
  }

  private passed(offset: number, records: number): void {
    if (this.stillMs >= SESSION_MS_MIN && this.handled === 0)
      this.slow ??= { offset, state: 'handled', tookMs: this.stillMs, forMs: this.stillMs, idleMs: 0 };
    else if (offset === this.slow?.offset) this.slow = null;
    this.offset = offset + 1;
    this.handled += records;
    this.isPostponed = false;
    // A consumer that starts again repeats the records before the bad one: that is no recovery.
    if (this.failure !== null && offset >= this.failure.offset) this.failure = null;
  }
}

function counted(before: Failure | null, offset: number, error: string): Failure {
  const failure =
    before?.offset === offset ? before : { offset, count: 0, error, forMs: 0, quietMs: 0, isCurrent: true };
  failure.count++;
  failure.quietMs = 0;
  failure.isCurrent = true;
  if (error !== '') failure.error = error;
  return failure;
}
