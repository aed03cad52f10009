/** Sees the processes of holders on this host end (ADR 055). It uses nothing until it is given a lifeline of this host. */
import { backOffMs, type Timers } from '@muster/base';
import { isAtPlace } from './lifeline.js';
import type { Sockets } from './sockets.js';

interface Watch {
  readonly listeners: Set<() => void>;
  readonly over: AbortController;
  hasEnded: boolean;
}

/** The first tries follow closely, because the name of a dead process may stay bound a moment after its connections. */
const BACK_OFF = { pauseMsMin: 2, pauseMsMax: 1000 };
/** A name that this many tries have not reached belongs to a process that had ended before the watch began. */
const UNREACHED_TRIES_MAX = 10;

export class Witness {
  private readonly watches = new Map<string, Watch>();

  constructor(
    private readonly sockets: Sockets,
    private readonly timers: Pick<Timers, 'sleep'>,
  ) {}

  /** Calls `onEnded` once, and at once if the end has been seen already. Returns a function that ends the watch. */
  watch(lifeline: string, onEnded: () => void): () => void {
    if (!isAtPlace(lifeline, this.sockets.place())) return () => undefined;
    const watch = this.watches.get(lifeline) ?? this.begin(lifeline);
    watch.listeners.add(onEnded);
    if (watch.hasEnded) onEnded();
    return () => {
      if (!watch.listeners.delete(onEnded) || watch.listeners.size > 0) return;
      this.watches.delete(lifeline);
      watch.over.abort();
    };
  }

  private begin(lifeline: string): Watch {
    const watch: Watch = { listeners: new Set(), over: new AbortController(), hasEnded: false };
    this.watches.set(lifeline, watch);
    void this.seesEnd(lifeline, watch.over.signal).then((hasEnded) => {
      watch.hasEnded = hasEnded;
      if (hasEnded) for (const listener of watch.listeners) listener();
    });
    return watch;
  }

  /**
   * The proof has two parts. A connection shows that the holder's name is visible here, which the place alone does not
   * on cloned machines. A free name shows that no process has the socket any more, which a closed connection does not.
   */
  private async seesEnd(lifeline: string, signal: AbortSignal): Promise<boolean> {
    const { sockets, timers } = this;
    let wasConnected = false;
    for (let tries = 0; !signal.aborted && (wasConnected || tries < UNREACHED_TRIES_MAX); tries++) {
      const end = await sockets.follow(lifeline, signal);
      if (end === 'dismissed') return false;
      wasConnected ||= end === 'closed';
      if (wasConnected && sockets.canBind(lifeline)) return true;
      await timers.sleep(backOffMs(BACK_OFF, tries), signal);
    }
    return false;
  }
}
