/**
 * Follows one coordinator, and looks for a better one when it is gone, silent, or cut off from the others. Candidates
 * are tried one at a time, with back-off after all have failed. A candidate takes over only after it has sent a message
 * that `isPreferred` rates higher. Messages are passed on in order.
 */
import type { ClientTls } from '@muster/agent';
import { type BackOff, jitteredBackOffMs } from '@muster/base';
import type { ClusterStatus, Logger, WatchMessage } from '@muster/contracts';
import { isContent, isPreferred } from '@muster/routing';
import { Following } from './following.js';

const BACK_OFF: BackOff = { pauseMsMin: 200, pauseMsMax: 5000 };
/** A stream that lasted this long was a good one. Milliseconds. */
const STEADY_MS = 1000;
/** Interval of the check for timeouts while a better coordinator is sought. Milliseconds. */
const LOOK_MS = 100;
/** Time limit for a candidate's first message. Doubles with each failed round. Milliseconds. */
const WORD_MS_MAX = 1000;
/** Added for each member, because that message is a snapshot. Milliseconds. */
const WORD_MS_PER_MEMBER = 0.1;
/** Time limit for a candidate without a quorum or leader: enough for its next pulse. Milliseconds. */
const UNSOUND_MS_MAX = 1500;

export interface WatcherOptions {
  /** Base URLs as they are known now, each with a slash at its end. */
  readonly coordinators: () => readonly string[];
  readonly token?: (() => string | undefined) | undefined;
  readonly tls?: ClientTls | undefined;
  readonly silenceMs: number;
  /** What is shown now; null while nothing is. */
  readonly shown: () => ClusterStatus | null;
  /** Members that are shown now. Count. */
  readonly shownMembers: () => number;
  /** Log index of what is shown now; null while nothing is. */
  readonly shownIndex: () => number | null;
  readonly logger: Logger;
  readonly onMessage: (message: WatchMessage) => void;
  /** Called when the followed coordinator changes. */
  readonly onChange: () => void;
  /** A stream ended, or could not be opened. */
  readonly onEnd: () => void;
  readonly onUnreadable: () => void;
}

export class Watcher {
  private followed: Following | null = null;
  private tried: Following | null = null;
  private readonly ending = new Set<Promise<void>>();
  private looking: NodeJS.Timeout | undefined;
  private nextTryMs = 0;
  private latestTried = '';
  private failedInARow = 0;
  private lastFault = 'not asked yet';
  private isUnreadableReported = false;
  /** The shown view comes from a stream of this process, and no message was left out. */
  private isShownWhole = false;
  private isClosed = false;

  constructor(private readonly options: WatcherOptions) {}

  start(): void {
    if (this.looking !== undefined || this.isClosed) return;
    this.look();
  }

  async close(): Promise<void> {
    this.isClosed = true;
    clearTimeout(this.looking);
    for (const one of [this.followed, this.tried]) if (one !== null) this.stop(one);
    this.followed = null;
    this.tried = null;
    await Promise.all(this.ending);
  }

  /** The coordinator that is heard now; null while none is. */
  get source(): string | null {
    return this.followed === null ? null : nameOf(this.followed);
  }

  /** Why the last attempt ended. */
  get fault(): string {
    return this.lastFault;
  }

  /** Base URLs of the coordinators, the followed one first. */
  ranked(): readonly string[] {
    const { followed } = this;
    const all = this.options.coordinators();
    return followed === null ? all : [followed.base, ...all.filter((base) => base !== followed.base)];
  }

  private look(): void {
    if (this.isClosed) return;
    const nowMs = performance.now();
    this.decide(nowMs);
    if (this.followed !== null && isContent(this.followed.current(nowMs))) {
      this.lookAgainIn(this.followed.lateAtMs - nowMs);
      return this.stopTrying();
    }
    this.lookAgainIn(LOOK_MS);
    if (this.tried !== null && this.isHopeless(this.tried, nowMs))
      this.failed(this.tried, 'it sends no usable message', nowMs);
    if (this.tried === null && nowMs >= this.nextTryMs) this.tryNext();
  }

  private lookAgainIn(delayMs: number): void {
    clearTimeout(this.looking);
    // Deferred, because a late timer runs before messages that arrived meanwhile are read.
    this.looking = setTimeout(() => setImmediate(() => this.look()), Math.ceil(delayMs));
  }

  /** Switches to the candidate if it is better than the followed coordinator. */
  private decide(nowMs: number): void {
    const { tried, followed } = this;
    const shownIndex = this.options.shownIndex();
    const candidate = tried?.candidate(shownIndex, nowMs) ?? null;
    if (tried === null || candidate === null || !isPreferred(candidate, followed?.current(nowMs) ?? null, shownIndex))
      return;
    const { logger, onMessage, onChange } = this.options;
    this.tried = null;
    this.followed = tried;
    this.isShownWhole = !this.isUnreadableReported;
    if (followed !== null) this.stop(followed);
    const facts = {
      coordinator: nameOf(tried),
      before: followed === null ? null : nameOf(followed),
      index: candidate.index,
    };
    if (shownIndex !== null && candidate.index < shownIndex)
      logger.warn(
        { ...facts, shownIndex },
        'the coordinators count from an earlier index: the cluster was made anew or restored, following it',
      );
    else logger.info(facts, 'following the cluster');
    onChange();
    const status = tried.believe(nowMs);
    if (status !== null) onMessage({ kind: 'snapshot', status });
  }

  private tryNext(): void {
    const all = this.options.coordinators();
    if (all.length === 0)
      this.lastFault = 'no coordinator is known: the names in cluster.coordinators do not resolve now';
    const from = all.indexOf(this.latestTried) + 1;
    const base = [...all.slice(from), ...all.slice(0, from)].find((one) => one !== this.followed?.base);
    if (base === undefined) return;
    this.latestTried = base;
    this.tried = new Following({
      base,
      token: this.options.token?.(),
      tls: this.options.tls,
      silenceMs: this.options.silenceMs,
      // After a failure, whatever its cause, a whole snapshot is the safe way.
      known: this.isShownWhole && this.failedInARow === 0 ? this.options.shown() : null,
      onMessage: (from, message) => this.heard(from, message),
      onUnreadable: (from, reason) => this.noteUnreadable(from, reason),
      onEnd: (from, reason) => this.ended(from, reason),
    });
  }

  private heard(from: Following, message: WatchMessage): void {
    if (from === this.followed) {
      if (performance.now() - from.startedMs >= STEADY_MS && from.isSound) this.failedInARow = 0;
      this.options.onMessage(message);
    }
    this.look();
  }

  private ended(from: Following, reason: string): void {
    const nowMs = performance.now();
    this.options.onEnd();
    if (from === this.tried) this.failed(from, reason, nowMs);
    else if (from === this.followed) this.lost(from, reason, nowMs);
    this.look();
  }

  /** After a stream that worked another coordinator is tried at once: nothing says that it is in trouble too. */
  private lost(from: Following, fault: string, nowMs: number): void {
    this.followed = null;
    this.lastFault = `${nameOf(from)}: ${fault}`;
    this.options.logger.warn({ coordinator: nameOf(from), fault }, 'lost the coordinator: asking the next one');
    // Back off, or a coordinator that answers and disconnects at once would cause a tight loop.
    if (nowMs - from.startedMs < STEADY_MS) return this.noteFailure(nowMs);
    this.failedInARow = 0;
    this.nextTryMs = nowMs;
  }

  private failed(from: Following, fault: string, nowMs: number): void {
    this.tried = null;
    this.lastFault = `${nameOf(from)}: ${fault}`;
    this.stop(from);
    this.noteFailure(nowMs);
  }

  private noteFailure(nowMs: number): void {
    this.failedInARow += 1;
    const isRoundOver = this.failedInARow % this.candidateCount === 0;
    this.nextTryMs = nowMs + (isRoundOver ? jitteredBackOffMs(BACK_OFF, this.failedRounds - 1) : 0);
  }

  /** A sound candidate never times out here. If it lags, `isPreferred` decides how long to wait. */
  private isHopeless(tried: Following, nowMs: number): boolean {
    if (tried.isSound) return false;
    const limitMs = tried.hasSpoken ? UNSOUND_MS_MAX : WORD_MS_MAX * 2 ** Math.min(this.failedRounds, 10);
    return nowMs - tried.startedMs > limitMs + WORD_MS_PER_MEMBER * this.options.shownMembers();
  }

  private get candidateCount(): number {
    const { followed } = this;
    return Math.max(1, this.options.coordinators().filter((base) => base !== followed?.base).length);
  }

  private get failedRounds(): number {
    return Math.floor(this.failedInARow / this.candidateCount);
  }

  private stopTrying(): void {
    if (this.tried !== null) this.stop(this.tried);
    this.tried = null;
  }

  private stop(one: Following): void {
    const ended = one.stop();
    this.ending.add(ended);
    void ended.then(() => this.ending.delete(ended));
  }

  private noteUnreadable(from: Following, reason: string): void {
    this.options.onUnreadable();
    this.isShownWhole = false;
    if (this.isUnreadableReported) return;
    this.isUnreadableReported = true;
    this.options.logger.error(
      { coordinator: nameOf(from), reason },
      'the coordinator sends messages that this build cannot read: upgrade the gateway',
    );
  }
}

const nameOf = ({ base }: Following): string => base.replace(/\/$/, '');
