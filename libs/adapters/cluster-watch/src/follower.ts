/**
 * Follows one address, and looks for a better one when it is gone, silent, or cut off from the others. Candidates are
 * tried one at a time, with back-off after all have failed. A candidate takes over only after it has sent a message that
 * `isPreferred` rates higher. Messages are passed on in order.
 */
import { jitteredBackOffMs } from '@muster/base';
import { isContent, isPreferred } from '@muster/routing';
import { type Connection, type Fold, type Position, Source } from './source.js';

const PAUSE_MS_MIN = 200;
/** A stream that lasted this long counts as stable, so its end causes no back-off. Milliseconds. */
const STEADY_MS = 1000;
/** Interval of the check for timeouts while a better source is sought. Milliseconds. */
const POLL_MS = 100;
/** Time limit for a candidate's first message. Doubles with each failed round. Milliseconds. */
const FIRST_MESSAGE_MS_MAX = 1000;
/** Added for each member, because that message is a snapshot. Milliseconds. */
const FIRST_MESSAGE_MS_PER_MEMBER = 0.1;
/** Time limit for a candidate without a quorum or leader: enough for its next pulse. Milliseconds. */
const UNSOUND_MS_MAX = 1500;

const DEFAULTS = {
  /** Longest time without a byte: three pulses. Milliseconds. */
  silenceMs: 3000,
  /** Longest pause between rounds while no address answers. Milliseconds. */
  pauseMsMax: 5000,
  /** Longest pause between rounds while the followed address has no quorum. Each try costs a snapshot. Milliseconds. */
  searchPauseMsMax: 5000,
  /** True: the follower does not keep the process alive. */
  isBackground: false,
  /** Advice for error messages on how to give this program a token. */
  tokenHint: 'set MUSTER_TOKEN',
};

export interface Adoption<F> {
  readonly address: string;
  /** The address that was followed until now, if any. */
  readonly before: string | null;
  /** Holds all messages of the new stream so far. */
  readonly fold: F;
  readonly index: number;
}

export interface FollowerOptions<Message, F extends Fold<Message>> extends Partial<typeof DEFAULTS> {
  /** Base URLs as they are known now, each with a slash at its end. */
  readonly addresses: () => readonly string[];
  readonly connect: (address: string, isAfterFailure: boolean) => Connection<Message, F>;
  readonly positionOf: (message: Message) => Position;
  /** The caller's view. `index` is null while it has none. */
  readonly shown: () => { readonly index: number | null; readonly size: number };
  /** Another stream is followed from now on. */
  readonly onAdopt: (adoption: Adoption<F>) => void;
  /** A later message of the followed stream. */
  readonly onMessage: (message: Message) => void;
  /** A stream ended, could not be opened, or was given up. */
  readonly onFault: (address: string, reason: string, wasFollowed: boolean) => void;
  /** Every address has failed once more, and none is followed. */
  readonly onOutage?: () => void;
}

export class Follower<Message, F extends Fold<Message>> {
  private readonly options: FollowerOptions<Message, F> & typeof DEFAULTS;
  private followed: Source<Message, F> | null = null;
  private tried: Source<Message, F> | null = null;
  private readonly ending = new Set<Promise<void>>();
  private timer: NodeJS.Timeout | undefined;
  private nextTryMs = 0;
  private latestTried = '';
  private failedInARow = 0;
  private isClosed = false;

  constructor(options: FollowerOptions<Message, F>) {
    this.options = { ...DEFAULTS, ...options };
  }

  start(): void {
    if (this.timer === undefined) this.poll();
  }

  /** Resolves when all streams have ended. */
  async close(): Promise<void> {
    this.isClosed = true;
    clearTimeout(this.timer);
    this.stopTrying();
    if (this.followed !== null) this.stop(this.followed);
    this.followed = null;
    await Promise.all(this.ending);
  }

  /** The address that is followed now; null while none is. */
  get address(): string | null {
    return this.followed?.address ?? null;
  }

  /** Runs due timeouts and attempts. Call it when the addresses have changed, to skip the wait for the next poll. */
  poll(): void {
    const nowMs = performance.now();
    this.decide(nowMs);
    if (this.isClosed) return;
    if (this.followed !== null && isContent(this.followed.current(nowMs))) {
      this.pollAgainIn(this.followed.lateAtMs - nowMs);
      return this.stopTrying();
    }
    this.pollAgainIn(POLL_MS);
    if (this.tried !== null && this.isHopeless(this.tried, nowMs))
      this.failed(this.tried, this.tried.hasSpoken ? 'it has no quorum' : 'it sends no usable message', nowMs);
    if (this.tried === null && nowMs >= this.nextTryMs) this.tryNext();
  }

  private pollAgainIn(delayMs: number): void {
    clearTimeout(this.timer);
    // Deferred, because a late timer runs before messages that arrived meanwhile are read.
    this.timer = setTimeout(() => setImmediate(() => this.poll()), Math.ceil(delayMs));
    if (this.options.isBackground) this.timer.unref();
  }

  /** Switches to the candidate if it is better than the followed source. */
  private decide(nowMs: number): void {
    const { tried, followed } = this;
    if (tried === null) return;
    const shownIndex = this.options.shown().index;
    const candidate = tried.candidate(shownIndex, nowMs);
    if (candidate === null || !isPreferred(candidate, followed?.current(nowMs) ?? null, shownIndex)) return;
    this.tried = null;
    this.followed = tried;
    if (followed !== null) this.stop(followed);
    const before = followed?.address ?? null;
    this.options.onAdopt({ address: tried.address, before, fold: tried.adopt(), index: candidate.index });
  }

  private tryNext(): void {
    const all = this.options.addresses();
    const from = all.indexOf(this.latestTried) + 1;
    const address = [...all.slice(from), ...all.slice(0, from)].find((one) => one !== this.address);
    if (address === undefined || this.isClosed) return;
    this.latestTried = address;
    const source: Source<Message, F> = new Source(address, {
      ...this.options,
      connect: () => this.options.connect(address, this.failedInARow > 0),
      onMessage: (message) => this.received(source, message),
      onEnd: (reason) => this.ended(source, reason),
    });
    this.tried = source;
  }

  private received(from: Source<Message, F>, message: Message): void {
    if (from === this.followed) {
      if (performance.now() - from.startedMs >= STEADY_MS && from.isSound) this.failedInARow = 0;
      this.options.onMessage(message);
    }
    this.poll();
  }

  private ended(from: Source<Message, F>, reason: string): void {
    const nowMs = performance.now();
    if (from === this.tried) this.failed(from, reason, nowMs);
    else if (from === this.followed) this.lost(from, reason, nowMs);
    this.poll();
  }

  /** After a stable stream ends, another address is tried at once: there is no sign that it fails too. */
  private lost(from: Source<Message, F>, reason: string, nowMs: number): void {
    this.followed = null;
    this.options.onFault(from.address, reason, true);
    // Back off, or a source that answers and disconnects at once would cause a tight loop.
    if (nowMs - from.startedMs < STEADY_MS) return this.noteFailure(nowMs);
    this.failedInARow = 0;
    this.nextTryMs = nowMs;
  }

  private failed(from: Source<Message, F>, reason: string, nowMs: number): void {
    this.stopTrying();
    this.options.onFault(from.address, reason, false);
    this.noteFailure(nowMs);
  }

  private noteFailure(nowMs: number): void {
    this.failedInARow += 1;
    this.nextTryMs = nowMs;
    if (this.failedInARow % this.candidateCount !== 0) return;
    const isSearch = this.followed?.current(nowMs).isSilent === false;
    const pauseMsMax = isSearch ? this.options.searchPauseMsMax : this.options.pauseMsMax;
    this.nextTryMs += jitteredBackOffMs({ pauseMsMin: PAUSE_MS_MIN, pauseMsMax }, this.failedRounds - 1);
    if (this.followed === null) this.options.onOutage?.();
  }

  /**
   * A candidate with a quorum and a leader never times out here. If it lags, `isPreferred` decides how long to wait.
   */
  private isHopeless(tried: Source<Message, F>, nowMs: number): boolean {
    if (tried.isSound) return false;
    const limitMs = tried.hasSpoken ? UNSOUND_MS_MAX : FIRST_MESSAGE_MS_MAX * 2 ** Math.min(this.failedRounds, 10);
    return nowMs - tried.startedMs > limitMs + FIRST_MESSAGE_MS_PER_MEMBER * this.options.shown().size;
  }

  private get candidateCount(): number {
    return Math.max(1, this.options.addresses().filter((one) => one !== this.address).length);
  }

  private get failedRounds(): number {
    return Math.floor(this.failedInARow / this.candidateCount);
  }

  private stopTrying(): void {
    if (this.tried !== null) this.stop(this.tried);
    this.tried = null;
  }

  private stop(source: Source<Message, F>): void {
    const ended = source.stop();
    this.ending.add(ended);
    void ended.then(() => this.ending.delete(ended));
  }
}
