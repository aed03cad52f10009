/** The watch stream of one address, and how far it can be trusted. */
import { connectionFault, type TlsConnectOptions } from '@muster/net';
import type { WatchCandidate, WatchCurrent } from '@muster/routing';
import { readWatchStream, type WatchStreamOptions } from './watch-stream.js';

/** Builds a view from messages. */
export interface Fold<Message> {
  apply(message: Message, nowMs: number): unknown;
}

/** What a message says about its sender. */
export interface Position {
  /** Log index. */
  readonly index: number;
  /** Whether the sender has a quorum and a leader; absent if the message does not say. */
  readonly isSound?: boolean;
}

/** How one stream is opened and read. */
export interface Connection<Message, F extends Fold<Message>> {
  /** The query string, including its question mark; may be empty. */
  readonly query: string;
  readonly token: string | null | undefined;
  readonly tls: TlsConnectOptions | undefined;
  /** Null skips the event. An error ends the stream. */
  readonly read: (data: string) => Message | null | Promise<Message | null>;
  /** An empty fold, which collects the messages until the stream is adopted. */
  readonly fold: F;
}

export interface SourceOptions<Message, F extends Fold<Message>> extends Pick<
  WatchStreamOptions,
  'silenceMs' | 'tokenHint' | 'isBackground'
> {
  /** An error counts as a failure of the address. */
  readonly connect: () => Connection<Message, F>;
  readonly positionOf: (message: Message) => Position;
  readonly onMessage: (message: Message) => void;
  /** Called when the stream ends other than by `stop`. */
  readonly onEnd: (reason: string) => void;
}

/** Silence after which a source counts as late. Sources pulse once a second. Milliseconds. */
const LATE_MS = 1300;

export class Source<Message, F extends Fold<Message>> {
  readonly startedMs = performance.now();
  private readonly stopping = new AbortController();
  /** Null once the stream is adopted. */
  private fold: F | null = null;
  private lastMessageMs = this.startedMs;
  private behindSinceMs: number | null = null;
  /** Null before the first snapshot or pulse. */
  private position: Required<Position> | null = null;
  private isOver = false;
  private readonly ended: Promise<void>;

  /** `address` is a base URL with a slash at its end. */
  constructor(
    readonly address: string,
    private readonly options: SourceOptions<Message, F>,
  ) {
    this.ended = this.listen()
      .catch(connectionFault)
      .then((reason) => {
        if (!this.stopping.signal.aborted) options.onEnd(reason);
      });
  }

  get hasSpoken(): boolean {
    return this.position !== null;
  }

  get isSound(): boolean {
    return this.position?.isSound === true;
  }

  /** When the source counts as silent, unless another message comes. */
  get lateAtMs(): number {
    return this.lastMessageMs + Math.min(LATE_MS, this.options.silenceMs);
  }

  current(nowMs: number): WatchCurrent {
    return { index: this.position?.index ?? 0, isSound: this.isSound, isSilent: nowMs > this.lateAtMs };
  }

  /** Null before the first snapshot or pulse. */
  candidate(shownIndex: number | null, nowMs: number): WatchCandidate | null {
    if (this.position === null) return null;
    const isBehind = this.isSound && shownIndex !== null && this.position.index < shownIndex;
    this.behindSinceMs = isBehind ? (this.behindSinceMs ?? nowMs) : null;
    return { ...this.position, behindForMs: this.behindSinceMs === null ? 0 : nowMs - this.behindSinceMs };
  }

  /** Hands over the messages so far, once. The caller applies later ones itself. */
  adopt(): F {
    const { fold } = this;
    if (fold === null) throw new Error('a stream is adopted once, after its first message');
    this.fold = null;
    return fold;
  }

  /** Resolves when the stream has ended. */
  stop(): Promise<void> {
    this.stopping.abort();
    return this.ended;
  }

  private async listen(): Promise<string> {
    const { connect, silenceMs, tokenHint, isBackground } = this.options;
    const { query, token, tls, read, fold } = connect();
    this.fold = fold;
    return readWatchStream({
      url: new URL(`cluster/watch${query}`, this.address),
      token,
      tokenHint,
      tls,
      silenceMs,
      isBackground,
      signal: this.stopping.signal,
      onEvent: (data) => {
        const message = read(data);
        return message instanceof Promise ? message.then((one) => this.take(one)) : this.take(message);
      },
    }).finally(() => (this.isOver = true));
  }

  private take(message: Message | null): void {
    if (message === null || this.isOver || this.stopping.signal.aborted) return;
    this.lastMessageMs = performance.now();
    this.fold?.apply(message, this.lastMessageMs);
    const { index, isSound = this.position?.isSound } = this.options.positionOf(message);
    if (isSound !== undefined) this.position = { index, isSound };
    this.options.onMessage(message);
  }
}
