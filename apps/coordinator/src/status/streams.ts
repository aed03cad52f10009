/** All open streams: feeds them with changes and pulses, keeps them within a limit, ends them when the service ends. */
import type { ServerResponse } from 'node:http';
import { systemTimers, type Timers } from '@muster/base';
import {
  clusterEvent,
  type Cursor,
  entryFrames,
  EventStream,
  frame,
  type LiveWatchOptions,
  slicedFrame,
  WatchServer,
} from '@muster/cluster-api';
import type { WatchDetail } from '@muster/contracts';
import type { Change } from '@muster/membership';
import type { Cluster } from '../agreement/cluster.js';
import type { Stamp } from '../leader/reads.js';
import { partialSnapshot } from './partial-snapshot.js';
import type { Views } from './views.js';

const PULSE_MS = 1000;
/** How soon watchers learn that quorum or leader changed. Milliseconds. */
const LEADERSHIP_POLL_MS = 100;
/**
 * With more members than this, a pulse that only reports such a change has no readings. Writing them would delay a new
 * leader's first operator actions; they follow with the regular pulse.
 */
const EXTRA_PULSE_MEMBERS_MAX = 1000;
/** Idle connections are kept open through proxies by a comment. Milliseconds. */
const KEEP_ALIVE_MS = 15_000;
/** Changes per replay batch, in whole entries. The next batch follows when the reader has drained this one. */
const REPLAY_SLICE = 500;

export class Streams {
  private readonly watchers: WatchServer;
  private readonly readers = new Set<EventStream>();
  /** Readers that are still replaying past events. */
  private readonly behind = new Set<EventStream>();
  private pulseTimer: { cancel(): void } | null = null;
  /** When the latest pulse was sent, and the `leadership()` at that time. */
  private pulsedMs = 0;
  private sentLeadership = '';
  private readonly keepAliveTimer: NodeJS.Timeout;
  private readonly stopListening: () => void;

  constructor(
    private readonly cluster: Cluster,
    private readonly views: Views,
    streamsMax: number,
    private readonly timers: Timers = systemTimers,
  ) {
    this.watchers = new WatchServer({
      service: 'coordinator',
      streamsMax,
      snapshot: () => this.views.snapshot(),
      past: () => this.past(),
      onLeave: () => this.rest(),
    });
    this.stopListening = cluster.listen((changes) => this.send(changes));
    this.keepAliveTimer = setInterval(() => {
      for (const stream of this.readers) stream.send(': still here\n\n');
    }, KEEP_ALIVE_MS).unref();
  }

  get count(): number {
    return this.watchers.count + this.readers.size + this.behind.size;
  }

  /** Throws when no further stream can be opened; to be called before the response is taken over. */
  admit(): void {
    this.watchers.admit(this.readers.size + this.behind.size);
  }

  /** The live view: a snapshot, then every change, and a pulse each second. */
  watch(response: ServerResponse, stamp?: Stamp, known: Cursor | null = null): void {
    this.beginPulse();
    const partial = known === null ? null : partialSnapshot(this.cluster, this.views, known, stamp);
    if (partial !== null)
      return this.watchers.addWith(response, frame({ event: 'snapshot', id: partial.status.index, data: partial }));
    this.watchers.add(response, () => {
      const { status, records } = this.views.outline(stamp);
      const event = { event: 'snapshot', id: status.index, data: { kind: 'snapshot', status } };
      return slicedFrame(event, records, (some) => this.views.membershipOf(some));
    });
  }

  /** The live view at a detail level, resumed from `cursor` if those changes are still kept. */
  watchFrom(response: ServerResponse, detail: WatchDetail, cursor: Cursor | null): void {
    // Scores are not updated while there are no watchers.
    if (this.pulseTimer === null) this.watchers.live.take(this.views.pulse());
    this.watchers.live.add(response, detail, cursor);
    this.beginPulse();
  }

  private beginPulse(): void {
    if (this.pulseTimer !== null) return;
    this.pulsedMs = this.timers.nowMs();
    this.sentLeadership = this.leadership();
    this.pulseTimer = this.timers.every(LEADERSHIP_POLL_MS, () => this.pulse());
  }

  /** The transitions after `index`, then those to come. */
  events(response: ServerResponse, afterIndex: number): void {
    const stream = new EventStream(response, () => {
      this.behind.delete(stream);
      this.readers.delete(stream);
    });
    this.behind.add(stream);
    void this.catchUp(stream, afterIndex);
  }

  close(): void {
    this.stopListening();
    clearInterval(this.keepAliveTimer);
    this.pulseTimer?.cancel();
    this.watchers.end();
    for (const stream of [...this.readers, ...this.behind]) stream.end();
  }

  /** The retained changes from before the first watcher connected. */
  private past(): ReturnType<NonNullable<LiveWatchOptions['past']>> {
    const { membership } = this.cluster;
    const { forgottenIndex } = membership;
    const changes = this.views.changes(membership.changesAfter(forgottenIndex, Number.MAX_SAFE_INTEGER));
    return { forgottenIndex, changes };
  }

  /** Without watchers there is no pulse. */
  private rest(): void {
    if (this.watchers.count > 0 || this.pulseTimer === null) return;
    this.pulseTimer.cancel();
    this.pulseTimer = null;
  }

  /** Replays past events, then subscribes the stream in the same turn of the loop, so that no change is missed. */
  private async catchUp(stream: EventStream, afterIndex: number): Promise<void> {
    let index = afterIndex;
    for (;;) {
      const { membership } = this.cluster;
      if (index < membership.forgottenIndex) {
        // Tell the reader that events are missing; `/cluster/status` has the complete state.
        stream.send(frame({ event: 'gap', data: { since: index, missingUpToIndex: membership.forgottenIndex } }));
        index = membership.forgottenIndex;
      }
      const changes = membership.changesAfter(index, REPLAY_SLICE);
      const last = changes.at(-1);
      if (last === undefined) break;
      stream.send(this.eventFrames(changes));
      index = last.index;
      await stream.drained();
      if (!stream.isOpen) return;
    }
    this.behind.delete(stream);
    this.readers.add(stream);
  }

  /** All changes of one entry. */
  private send(changes: readonly Change[]): void {
    const { isWatched } = this.watchers;
    const messages = isWatched || this.watchers.live.isInUse ? this.views.changes(changes) : [];
    for (const message of messages) this.watchers.live.take(message);
    if (isWatched) {
      const frames = entryFrames(
        changes[0]?.index ?? 0,
        messages.map((message) => ({ event: message.kind, data: message })),
      );
      this.watchers.send('news', [() => frames]);
    }
    if (this.readers.size > 0) {
      const frames = this.eventFrames(changes);
      if (frames !== '') for (const stream of this.readers) stream.send(frames);
    }
  }

  /** Tolerates a slightly early timer, so that the pulse is not delayed to the next one. */
  private pulse(): void {
    const nowMs = this.timers.nowMs();
    const leadership = this.leadership();
    const isDue = nowMs - this.pulsedMs >= PULSE_MS - LEADERSHIP_POLL_MS / 2 && !this.watchers.hasPulseWaiting;
    if (leadership === this.sentLeadership && !isDue) return;
    const hasReadings = isDue || this.cluster.membership.size <= EXTRA_PULSE_MEMBERS_MAX;
    if (hasReadings) this.pulsedMs = nowMs;
    this.sentLeadership = leadership;
    const message = hasReadings ? this.views.pulse() : this.views.pulse([]);
    this.watchers.live.take(message);
    if (!this.watchers.isWatched) return;
    const event = { event: message.kind, id: message.index, data: { ...message, pulses: [] } };
    const slices = slicedFrame(event, message.pulses, (some) => some);
    this.watchers.send(hasReadings ? 'pulse' : 'news', slices);
  }

  /** Quorum, leader and term, by which watchers choose their coordinator. */
  private leadership(): string {
    const { hasQuorum, leaderId, term } = this.cluster.status();
    return `${hasQuorum} ${leaderId} ${term}`;
  }

  /** `changes` must be whole entries, oldest first. */
  private eventFrames(changes: readonly Change[]): string {
    const entries = [...Map.groupBy(changes, ({ index }) => index)];
    return entries
      .map(([index, ofEntry]) =>
        entryFrames(
          index,
          ofEntry
            .map((change) => clusterEvent(this.cluster, change))
            .filter((event) => event !== null)
            .map((event) => ({ event: 'event', data: event })),
        ),
      )
      .join('');
  }
}
