/**
 * The watch stream from one coordinator.
 *
 * Builds its own view until the watcher adopts the stream, so that earlier messages are not lost.
 */
import type { ClientTls } from '@muster/agent';
import type { ClusterStatus, WatchMessage } from '@muster/contracts';
import type { WatchCandidate, WatchCurrent } from '@muster/routing';
import { ClusterView } from './cluster-view.js';
import { readWatchStream } from './watch-stream.js';
import { knownIn, wholeStatus } from './whole-status.js';

export interface FollowingOptions {
  /** Base URL, with a slash at its end. */
  readonly base: string;
  readonly token?: string | undefined;
  readonly tls?: ClientTls | undefined;
  readonly silenceMs: number;
  /** A status from which no change is missing. The coordinator may then send only what differs. */
  readonly known: ClusterStatus | null;
  readonly onMessage: (from: Following, message: WatchMessage) => void;
  readonly onUnreadable: (from: Following, reason: string) => void;
  /** Called when the stream ends other than by `stop`. */
  readonly onEnd: (from: Following, reason: string) => void;
}

/** Silence after which a coordinator counts as late. Coordinators pulse once a second. Milliseconds. */
const LATE_MS = 1300;

export class Following {
  readonly base: string;
  readonly startedMs = performance.now();
  private readonly stopping = new AbortController();
  /** Collects messages until `believe` is called. Null afterwards, when the caller keeps the view. */
  private view: ClusterView | null = new ClusterView(Number.POSITIVE_INFINITY);
  private wordMs = this.startedMs;
  private behindSinceMs: number | null = null;
  private latest: Pick<ClusterStatus, 'index' | 'hasQuorum' | 'leaderId'> | null = null;
  private readonly ended: Promise<void>;
  private readonly options: Omit<FollowingOptions, 'known'>;
  /** Let go at the first snapshot. */
  private known: ClusterStatus | null;

  constructor({ known, ...options }: FollowingOptions) {
    const { base, token, tls, silenceMs, onEnd, onUnreadable } = options;
    this.options = options;
    this.known = known;
    this.base = base;
    this.ended = readWatchStream({
      url: new URL(known === null ? 'cluster/watch' : `cluster/watch?known=${knownIn(known)}`, base),
      token,
      tls,
      silenceMs,
      signal: this.stopping.signal,
      onMessage: (message) => this.take(message.kind === 'snapshot' ? this.completed(message) : message),
      onUnreadable: (reason) => onUnreadable(this, reason),
    }).then((reason) => {
      if (!this.stopping.signal.aborted) onEnd(this, reason);
    });
  }

  get hasSpoken(): boolean {
    return this.latest !== null;
  }

  get isSound(): boolean {
    return this.latest !== null && this.latest.hasQuorum && this.latest.leaderId !== null;
  }

  /** When the coordinator counts as silent, unless another message comes. */
  get lateAtMs(): number {
    return this.wordMs + Math.min(LATE_MS, this.options.silenceMs);
  }

  current(nowMs: number): WatchCurrent {
    return {
      index: this.latest?.index ?? 0,
      isSound: this.isSound,
      isSilent: nowMs > this.lateAtMs,
    };
  }

  /** Null before the first snapshot or pulse. */
  candidate(shownIndex: number | null, nowMs: number): WatchCandidate | null {
    if (this.latest === null) return null;
    const isBehind = this.isSound && shownIndex !== null && this.latest.index < shownIndex;
    this.behindSinceMs = isBehind ? (this.behindSinceMs ?? nowMs) : null;
    return {
      index: this.latest.index,
      isSound: this.isSound,
      behindForMs: this.behindSinceMs === null ? 0 : nowMs - this.behindSinceMs,
    };
  }

  /** Adopts the stream: returns the status so far. The caller applies later messages itself. */
  believe(nowMs: number): ClusterStatus | null {
    const status = this.view?.statusAt(nowMs) ?? null;
    this.view = null;
    return status;
  }

  /** Resolves when the stream has ended. */
  stop(): Promise<void> {
    this.stopping.abort();
    return this.ended;
  }

  /** Throws if it cannot be completed, which ends the stream. */
  private completed(snapshot: Extract<WatchMessage, { kind: 'snapshot' }>): WatchMessage {
    const status = wholeStatus(snapshot, this.known);
    this.known = null;
    if (status === null) throw new Error('its partial snapshot does not fit the view of this gateway');
    return { kind: 'snapshot', status };
  }

  private take(message: WatchMessage): void {
    if (this.stopping.signal.aborted) return;
    this.wordMs = performance.now();
    this.view?.apply(message, this.wordMs);
    switch (message.kind) {
      case 'snapshot':
        this.latest = message.status;
        break;
      case 'pulse':
        this.latest = message;
        break;
      case 'member':
      case 'brakes':
      case 'removed':
        if (this.latest !== null) this.latest = { ...this.latest, index: message.index };
    }
    this.options.onMessage(this, message);
  }
}
