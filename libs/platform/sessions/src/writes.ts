/**
 * Writes session changes without lost updates, however many processes share a session.
 *
 * Each write is a compare-and-set, retried after a conflict. Changes that arrive during a write of this process are
 * batched into the next one.
 */
import { setTimeout as sleep } from 'node:timers/promises';
import type { SharedStore } from '@muster/shared-store';
import { type Lifetimes, ttlOf } from './core/lifetime.js';
import { type Change, changed, decoded, encoded, type SessionRecord } from './core/record.js';
import { ended, SessionError } from './session-error.js';

export interface WritesOptions {
  readonly store: SharedStore;
  readonly lifetimes: Lifetimes;
  /** Size limit of a session as UTF-8 JSON. */
  readonly bytesMax: number;
  readonly nowUnixMs: () => number;
}

interface QueuedChange {
  readonly change: Change;
  readonly resolve: (record: SessionRecord) => void;
  readonly reject: (error: unknown) => void;
}

interface Held {
  readonly record: SessionRecord;
  readonly version: string;
}

/** Limit on conflicts per write. Each means that another writer succeeded, so far fewer are usual. */
const ATTEMPTS_MAX = 200;
const PAUSE_MS_MAX = 100;
/** Limit on the changes queued in this process. */
const WAITING_MAX = 100_000;

export class Writes {
  private readonly queues = new Map<string, QueuedChange[]>();
  private waiting = 0;

  constructor(private readonly options: WritesOptions) {}

  async change(key: string, change: Change): Promise<SessionRecord> {
    if (this.waiting >= WAITING_MAX)
      throw new SessionError('SESSION_BUSY', `${this.waiting} changes of sessions wait already: try again later`);
    this.waiting += 1;
    try {
      return await new Promise((resolve, reject) => {
        const one = { change, resolve, reject };
        const queue = this.queues.get(key);
        if (queue !== undefined) return void queue.push(one);
        this.queues.set(key, [one]);
        void this.drain(key);
      });
    } finally {
      this.waiting -= 1;
    }
  }

  private async drain(key: string): Promise<void> {
    let held: Held | null = null;
    for (let queue = this.queues.get(key); queue !== undefined && queue.length > 0; queue = this.queues.get(key)) {
      this.queues.set(key, []);
      try {
        held = await this.write(key, queue, held);
      } catch (error) {
        held = null;
        for (const { reject } of queue) reject(error);
      }
    }
    this.queues.delete(key);
  }

  /** Returns the stored record and version, from which the next write can start. */
  private async write(key: string, queue: readonly QueuedChange[], known: Held | null): Promise<Held> {
    const { store, lifetimes, nowUnixMs } = this.options;
    for (let held = known, attempt = 0; ; held = null, attempt++) {
      held ??= await this.read(key);
      const ttlMs = held === null ? null : ttlOf(lifetimes, held.record.endsUnixMs, nowUnixMs());
      if (held === null || ttlMs === null) throw ended();
      const { record, done, refused } = this.apply(held.record, queue);
      const version =
        done.length === 0 ? held.version : await store.put(key, encoded(record), { expected: held.version, ttlMs });
      if (version !== undefined) {
        for (const { resolve } of done) resolve(record);
        for (const { one, error } of refused) one.reject(error);
        return { record, version };
      }
      if (attempt >= ATTEMPTS_MAX)
        throw new SessionError(
          'SESSION_BUSY',
          `others changed this session ${attempt} times meanwhile: try again later`,
        );
      await sleep(Math.random() * Math.min(PAUSE_MS_MAX, 2 ** attempt));
    }
  }

  private async read(key: string): Promise<Held | null> {
    const found = await this.options.store.get(key);
    const record = found === undefined ? null : decoded(found.value);
    return found === undefined || record === null ? null : { record, version: found.version };
  }

  /** Applies the changes as one batch. If that fails or is too large, applies them one by one. */
  private apply(
    record: SessionRecord,
    queue: readonly QueuedChange[],
  ): { record: SessionRecord; done: QueuedChange[]; refused: { one: QueuedChange; error: unknown }[] } {
    try {
      const all = queue.reduce((before, { change }) => changed(before, change), record);
      this.checkSize(all);
      return { record: all, done: [...queue], refused: [] };
    } catch {
      // The loop below finds the change that failed.
    }
    const done: QueuedChange[] = [];
    const refused: { one: QueuedChange; error: unknown }[] = [];
    let now = record;
    for (const one of queue) {
      try {
        const next = changed(now, one.change);
        this.checkSize(next);
        now = next;
        done.push(one);
      } catch (error) {
        refused.push({ one, error });
      }
    }
    return { record: now, done, refused };
  }

  private checkSize(record: SessionRecord): void {
    checkSize(record, this.options.bytesMax);
  }
}

export function checkSize(record: SessionRecord, bytesMax: number): void {
  const bytes = Buffer.byteLength(encoded(record));
  if (bytes > bytesMax)
    throw new SessionError(
      'SESSION_TOO_LARGE',
      `the session would have ${bytes} bytes, and may have ${bytesMax}: keep large things elsewhere, and their names here`,
    );
}
