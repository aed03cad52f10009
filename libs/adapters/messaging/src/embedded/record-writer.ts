/**
 * Writes records and committed offsets, and decides when they are acknowledged and shown to readers.
 *
 * What arrives in one turn of the event loop shares one transaction. A record is acknowledged only once it is on the
 * disk. Readers wait as long, because a power cut would otherwise give its offset to another record, which they would
 * skip. Heartbeats and committed offsets wait for no sync: a late heartbeat does harm, and a lost one does none.
 */
import { BusError, HEARTBEATS_TOPIC } from '@muster/contracts';
import type { BrokerConnection } from './broker-connection.js';
import type { BrokerSettings } from './broker-options.js';
import type { SentRecord, StoredRecord } from './record-codec.js';
import { numbered, type RecordStore, type StoredPartition } from './record-store.js';
import { StoreSyncer } from './store-syncer.js';

export interface Request {
  readonly connection: BrokerConnection;
  readonly requestId: number;
  /** The client does not wait for the answer. */
  readonly isUnhurried?: boolean;
}

export interface PlacedRecord {
  readonly record: SentRecord;
  readonly at: StoredPartition;
}

interface Publication extends Request {
  readonly placed: readonly PlacedRecord[];
}

type Appended = ReadonlyMap<StoredPartition, readonly StoredRecord[]>;

/** While a checkpoint lasts, heartbeats beyond this many are passed on without being stored later. */
const UNSTORED_MAX = 100_000;

export class RecordWriter {
  readonly #syncer: StoreSyncer;
  readonly #records: Publication[] = [];
  readonly #heartbeats: Publication[] = [];
  readonly #commits: (Request & { perform(): void })[] = [];
  /** Heartbeats that were passed on during a checkpoint. */
  readonly #unstored: { readonly at: StoredPartition; readonly record: StoredRecord }[] = [];
  readonly #postponed: (() => void)[] = [];
  #nextFlush: NodeJS.Immediate | null = null;

  constructor(
    private readonly store: RecordStore,
    private readonly settings: BrokerSettings,
    private readonly onReadable: (at: StoredPartition, records: readonly StoredRecord[]) => void,
  ) {
    this.#syncer = new StoreSyncer(store.db, settings, () => {
      this.flush();
      for (const work of this.#postponed.splice(0)) work();
    });
  }

  /** False during a checkpoint, and for good after a failed sync: a write could replace the only intact copy. */
  get isWritable(): boolean {
    return !this.isCheckpointing && this.#syncer.failure === null;
  }

  get isCheckpointing(): boolean {
    return this.#syncer.isCheckpointing;
  }

  /** Runs `work` now, or when the checkpoint has ended. */
  whenWritable(work: () => void): void {
    if (this.isCheckpointing) this.#postponed.push(work);
    else work();
  }

  publish(request: Request, topic: string, placed: readonly PlacedRecord[]): void {
    (topic === HEARTBEATS_TOPIC.name ? this.#heartbeats : this.#records).push({ ...request, placed });
    this.#flushSoon();
  }

  commit(request: Request, perform: () => void): void {
    this.#commits.push({ ...request, perform });
    this.#flushSoon();
  }

  /** Writes what waits. Heartbeats are passed on even if nothing can be written. */
  flush(): void {
    const { failure } = this.#syncer;
    if (failure !== null) this.#refuse([...this.#records.splice(0), ...this.#commits.splice(0)], failure);
    if (this.isWritable) this.#write();
    else this.#passOnHeartbeats();
    this.#syncer.wake();
  }

  async close(): Promise<void> {
    this.flush();
    await this.#syncer.settled();
    if (this.#nextFlush !== null) clearImmediate(this.#nextFlush);
    this.#syncer.close();
  }

  #flushSoon(): void {
    this.#nextFlush ??= setImmediate(() => {
      this.#nextFlush = null;
      this.flush();
    });
  }

  #passOnHeartbeats(): void {
    const heartbeats = this.#heartbeats.splice(0);
    const appended = appendAll(heartbeats, (at, sent, nowUnixMs) => {
      const record = numbered(at, sent, nowUnixMs);
      if (this.#unstored.length < UNSTORED_MAX) this.#unstored.push({ at, record });
      return record;
    });
    this.#acknowledge(heartbeats, appended);
  }

  #write(): void {
    const { store } = this;
    const [records, heartbeats] = [this.#records.splice(0), this.#heartbeats.splice(0)];
    const [commits, unstored] = [this.#commits.splice(0), this.#unstored.splice(0)];
    if (records.length + heartbeats.length + commits.length + unstored.length === 0) return;
    let [newRecords, newHeartbeats]: Appended[] = [];
    try {
      store.transaction(() => {
        for (const { at, record } of unstored) store.insert(at, record);
        newRecords = appendAll(records, store.append.bind(store));
        newHeartbeats = appendAll(heartbeats, store.append.bind(store));
        for (const commit of commits) commit.perform();
      });
    } catch (error) {
      this.settings.logger.error(
        { error: String(error), dataFile: this.settings.dataFile },
        'the embedded bus could not write',
      );
      return this.#refuse([...records, ...heartbeats, ...commits], String(error));
    }
    this.#acknowledge([...commits, ...heartbeats], newHeartbeats);
    if (records.length > 0)
      this.#syncer.sync((failure) =>
        failure === null ? this.#acknowledge(records, newRecords) : this.#refuse(records, failure),
      );
  }

  #acknowledge(requests: readonly Request[], appended: Appended = new Map()): void {
    for (const { connection, requestId, isUnhurried } of requests) {
      if (isUnhurried === true) connection.answerWithNext(requestId);
      else connection.answer(requestId, {});
    }
    for (const [at, records] of appended) {
      at.readable = Math.max(at.readable, (records.at(-1)?.offset ?? -1) + 1);
      this.onReadable(at, records);
    }
  }

  #refuse(requests: readonly Request[], why: string): void {
    const error = new BusError('BUS_FAILED', true, `the broker could not write to ${this.settings.dataFile}: ${why}`);
    for (const { connection, requestId } of requests) connection.refuse(requestId, error);
  }
}

function appendAll(publications: readonly Publication[], append: RecordStore['append']): Appended {
  const appended = new Map<StoredPartition, StoredRecord[]>();
  const nowUnixMs = Date.now();
  for (const { placed } of publications)
    for (const { record, at } of placed) {
      if (!appended.has(at)) appended.set(at, []);
      appended.get(at)?.push(append(at, record, nowUnixMs));
    }
  return appended;
}
