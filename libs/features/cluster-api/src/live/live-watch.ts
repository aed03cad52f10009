/**
 * Serves the live view to readers that name a detail level; each message is serialised once per level.
 *
 * A reader that resumes from a position still in the history gets the changes since then, and all current readings. A
 * slow reader first misses pulses, and is then disconnected.
 */
import type { ServerResponse } from 'node:http';
import type { BriefMessage, WatchDetail, WatchMessage } from '@muster/contracts';
import { BriefView } from './brief-view.js';
import type { Cursor } from './cursor.js';
import { EventStream, frame } from './event-stream.js';
import { type Change, LiveHistory, pulseOf, type Snapshot } from './live-history.js';

export interface LiveWatchOptions {
  /** The current snapshot, or null if there is none. */
  readonly snapshot: () => Snapshot | null;
  /** Changes from before the first reader, oldest first, and the index up to which they were dropped. */
  readonly past?: () => { readonly forgottenIndex: number; readonly changes: readonly Change[] };
  /** Records history from the first message, not the first reader, for readers that switch from another server. */
  readonly isEager?: boolean;
  /** Called when a reader disconnects. */
  readonly onLeave?: () => void;
}

export class LiveWatch {
  private readonly readers = { full: new Set<EventStream>(), brief: new Set<EventStream>() };
  /** Readers that skipped a pulse. */
  private readonly lagging = new WeakSet<EventStream>();
  private readonly history = new LiveHistory();
  private readonly view = new BriefView();
  private hasBegun = false;
  /** Serialised snapshots, cached until the next message. */
  private snapshots: { [Detail in WatchDetail]?: Buffer } = {};

  constructor(private readonly options: LiveWatchOptions) {}

  get count(): number {
    return this.readers.full.size + this.readers.brief.size;
  }

  /** True once history is being recorded. */
  get isInUse(): boolean {
    return this.hasBegun;
  }

  take(message: WatchMessage): void {
    if (!this.hasBegun) {
      // The current snapshot already includes this message.
      if (this.options.isEager === true) this.begin();
      return;
    }
    this.snapshots = {};
    for (const update of this.history.take(message)) {
      const brief = this.view.take(update, performance.now());
      if (brief !== null) this.broadcast('brief', brief);
      this.broadcast('full', update);
    }
  }

  /** `cursor` is where the reader resumes; null for a new reader. */
  add(response: ServerResponse, detail: WatchDetail, cursor: Cursor | null): void {
    this.begin();
    const readers = this.readers[detail];
    const reader = new EventStream(response, () => {
      readers.delete(reader);
      this.options.onLeave?.();
    });
    readers.add(reader);
    const missed = cursor === null ? null : this.history.since(cursor);
    if (missed === null) reader.send((this.snapshots[detail] ??= Buffer.from(this.frameOf(this.snapshot(detail)))));
    else reader.send(this.missedFrames(detail, missed) + this.frameOf(this.wholePulse(detail)));
  }

  end(): void {
    for (const readers of Object.values(this.readers)) for (const reader of readers) reader.end();
  }

  private begin(): void {
    if (this.hasBegun) return;
    const first = this.options.snapshot();
    if (first === null) return;
    this.hasBegun = true;
    this.history.take(first);
    this.view.take(first, performance.now());
    const past = this.options.past?.();
    if (past !== undefined) this.history.recall(past.forgottenIndex, past.changes);
  }

  private broadcast(detail: WatchDetail, message: BriefMessage | WatchMessage): void {
    const readers = this.readers[detail];
    if (readers.size === 0) return;
    const text = this.frameOf(message);
    if (message.kind === 'pulse') return this.pulse(detail, text);
    for (const reader of readers) reader.send(text);
  }

  /** A brief pulse is a delta, so a reader that missed one gets a complete one. */
  private pulse(detail: WatchDetail, text: string): void {
    let whole: string | null = null;
    for (const reader of this.readers[detail]) {
      if (reader.isBehind) this.lagging.add(reader);
      else if (this.lagging.delete(reader)) reader.send((whole ??= this.frameOf(this.wholePulse(detail))));
      else reader.send(text);
    }
  }

  private snapshot(detail: WatchDetail): BriefMessage | WatchMessage | null {
    return detail === 'brief' ? this.view.snapshot(performance.now()) : this.options.snapshot();
  }

  private wholePulse(detail: WatchDetail): BriefMessage | WatchMessage | null {
    if (detail === 'brief') return this.view.wholePulse(performance.now());
    const snapshot = this.options.snapshot();
    return snapshot === null ? null : pulseOf(snapshot.status);
  }

  private missedFrames(detail: WatchDetail, missed: readonly Change[]): string {
    const update = detail === 'full' ? missed : missed.map((message) => BriefView.inShort(message));
    return update.map((message) => this.frameOf(message)).join('');
  }

  /** Only snapshots and pulses carry an event id, because they never fall between the changes of one log entry. */
  private frameOf(message: BriefMessage | WatchMessage | null): string {
    if (message === null) return '';
    const event = { event: message.kind, data: message };
    if (message.kind === 'snapshot') return frame({ ...event, id: this.history.idAt(message.status.index) });
    return frame(message.kind === 'pulse' ? { ...event, id: this.history.idAt(message.index) } : event);
  }
}
