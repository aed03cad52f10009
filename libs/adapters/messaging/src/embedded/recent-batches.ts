/**
 * The records that were written last, encoded for readers. Every coordinator reads every heartbeat, and selecting them
 * from SQLite for each would be half of the broker's work.
 */
import { encodeStored, type StoredRecord } from './record-codec.js';
import type { StoredPartition } from './record-store.js';

type Partition = Pick<StoredPartition, 'id' | 'low'>;

/** Two seconds of the heartbeats of 10,000 members. */
const BYTES_MAX = 12 * 1024 * 1024;
const BATCHES_MAX = 256;

export class RecentBatches {
  /** By partition and first offset, oldest first. */
  readonly #batches = new Map<string, { readonly count: number; readonly bytes: Buffer }>();
  #bytes = 0;

  /** `records` are committed, and have consecutive offsets. */
  add(at: Partition, records: readonly StoredRecord[]): void {
    const bytes = encodeStored(records);
    this.#batches.set(`${at.id} ${records[0]?.offset}`, { count: records.length, bytes });
    this.#bytes += bytes.length;
    for (const [key, oldest] of this.#batches) {
      if (this.#bytes <= BYTES_MAX && this.#batches.size <= BATCHES_MAX) break;
      this.#batches.delete(key);
      this.#bytes -= oldest.bytes.length;
    }
  }

  /** Whole batches from `offset` on, within the limits. Null if none begins there or fits. */
  read(at: Partition, offset: number, recordsMax: number, bytesMax: number): Buffer | null {
    if (offset < at.low) return null;
    const found: Buffer[] = [];
    for (let count = 0, bytes = 0; ;) {
      const batch = this.#batches.get(`${at.id} ${offset + count}`);
      if (batch === undefined) break;
      count += batch.count;
      bytes += batch.bytes.length;
      if (count > recordsMax || bytes > bytesMax) break;
      found.push(batch.bytes);
    }
    return found.length > 1 ? Buffer.concat(found) : (found[0] ?? null);
  }
}
