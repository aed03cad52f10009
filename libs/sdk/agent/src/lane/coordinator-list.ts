/**
 * Keeps the current list of coordinators. The list is fixed, or is polled because its names may resolve to new
 * addresses. After an empty, late or failed lookup, the last good list stays in use.
 */
import { type Timer, type Timers, timersIn, withinMs } from '@muster/base';
import type { Logger } from '@muster/contracts';
import { coordinatorUrl, type CoordinatorSource } from '../options/options.js';
import { isRelayed } from './relay-address.js';

export interface CoordinatorListOptions {
  readonly source: CoordinatorSource;
  /**
   * Returns true while some coordinators are unreachable. The list is then polled more often, because they may have
   * moved.
   */
  readonly isShort: () => boolean;
  /** Returns true while the coordinators are known to be reachable without a relay. Default: that is unknown. */
  readonly isDirect?: () => boolean;
  readonly onChange: (urls: readonly string[]) => void;
  readonly logger: Pick<Logger, 'warn'>;
}

/** The agent waits this long at most for the first list, and then starts without coordinators. */
const FIRST_MS_MAX = 1000;
/** A lookup of the list is given up after this time. */
const ANSWER_MS_MAX = 5000;
/** The list is looked up at this interval while all coordinators are reachable. */
const ASK_MS = 15_000;
/** The list is looked up at this interval, with 25% jitter, while some coordinators are unreachable. */
const ASK_MS_SHORT = 2000;
/** Entries of the list beyond this number are ignored. */
const URLS_MAX = 64;

export class CoordinatorList {
  private current: readonly string[];
  private readonly timers: Timers;
  private timer: Timer | undefined;
  private queriedMs = 0;
  private isClosed = false;
  private isReported = false;
  /** A new list with only relays is looked up once more soon, because a starting process may have been too busy. */
  private isDoubted = false;

  /** Throws if a fixed list contains an invalid address. */
  constructor(private readonly options: CoordinatorListOptions) {
    const { source } = options;
    this.timers = timersIn(options);
    this.current = typeof source === 'function' ? [] : source.map(coordinatorUrl);
  }

  /** Returns the base URLs of the coordinators. Each URL ends with a slash. */
  get urls(): readonly string[] {
    return this.current;
  }

  /** Returns the base URLs for single requests. Relays are left out while they are not needed. */
  get urlsInUse(): readonly string[] {
    const direct = this.current.filter((url) => !isRelayed(url));
    return direct.length > 0 && this.options.isDirect?.() === true ? direct : this.current;
  }

  /** Starts polling. Resolves once the first list has arrived, or after `FIRST_MS_MAX` without a list. */
  async start(): Promise<void> {
    const { source } = this.options;
    if (typeof source !== 'function' || this.isClosed) return;
    await withinMs(this.ask(source), FIRST_MS_MAX, { timers: this.timers });
  }

  close(): void {
    this.isClosed = true;
    this.timer?.cancel();
  }

  private async ask(source: () => Promise<readonly string[]>): Promise<void> {
    this.queriedMs = this.timers.nowMs();
    this.isDoubted = false;
    const answer = await withinMs(listOrError(source), ANSWER_MS_MAX, { holdsProcess: false, timers: this.timers });
    if (this.isClosed) return;
    if (answer instanceof Error) this.report(answer);
    else if (answer !== undefined) this.take(answer);
    this.askLater(source);
  }

  private askLater(source: () => Promise<readonly string[]>): void {
    const poll = (): void => {
      const isDue =
        this.timers.nowMs() - this.queriedMs >= ASK_MS || this.current.length === 0 || this.options.isShort();
      if (isDue || this.isDoubted) void this.ask(source);
      else this.askLater(source);
    };
    this.timer = this.timers.wakeAfter(ASK_MS_SHORT * (0.75 + Math.random() / 2), poll, { holdsProcess: false });
  }

  private take(answer: readonly string[]): void {
    const urls: string[] = [];
    for (const text of answer.slice(0, URLS_MAX)) {
      try {
        urls.push(coordinatorUrl(text));
      } catch (error) {
        this.report(error);
      }
    }
    if (urls.length === 0 || urls.join('\n') === this.current.join('\n')) return;
    this.current = urls;
    this.isDoubted = urls.every(isRelayed);
    this.options.onChange(urls);
  }

  /** Logs only the first failure, because a failing source fails again every few seconds. */
  private report(error: unknown): void {
    if (!this.isReported)
      this.options.logger.warn(
        { err: error },
        'the list of coordinators is unavailable or empty: the known ones stay in use',
      );
    this.isReported = true;
  }
}

/** Calls the source, and returns its error instead of rejecting. */
async function listOrError(source: () => Promise<readonly string[]>): Promise<readonly string[] | Error> {
  try {
    return await source();
  } catch (error) {
    return error instanceof Error ? error : new Error(String(error));
  }
}
