/** The pauses of one waiter: until the present grant ends, and for a candidate until it should report its status again. */
import type { Timers } from '@muster/base';
import { standByMsOf } from '@muster/leases';
import type { Candidate } from './candidate.js';
import type { GrantWatch } from './grant-watch.js';

export class StandBy {
  private readonly closed = new AbortController();
  private watchedToken: number | null = null;
  private woken = new AbortController();
  private unwatchHolder = (): void => undefined;

  constructor(
    private readonly grants: GrantWatch,
    private readonly home: { readonly timers: Timers; readonly phaseMs: number },
    private readonly signal: AbortSignal,
    private readonly candidate: Candidate | undefined,
  ) {
    if (candidate === undefined) return;
    candidate.onChange = () => this.woken.abort();
    signal.addEventListener('abort', () => this.close());
  }

  /** Resolves when the waiter should ask again. */
  async pause(token: number): Promise<void> {
    if (this.candidate === undefined) return this.grants.ended(token, this.signal);
    if (this.closed.signal.aborted) return;
    const { timers, phaseMs } = this.home;
    this.watch(token);
    await timers.sleep(Math.ceil(standByMsOf(timers.nowMs(), phaseMs) - timers.nowMs()), this.woken.signal);
    this.woken = new AbortController();
  }

  /** Keeps a watch of the holder's process until the next one has begun, so that an end between two requests is seen. */
  keepWatch(unwatch: () => void): void {
    this.unwatchHolder();
    this.unwatchHolder = unwatch;
    if (this.closed.signal.aborted) unwatch();
  }

  close(): void {
    this.unwatchHolder();
    this.closed.abort();
    this.woken.abort();
  }

  /** The watch outlasts a pause, so that a status report does not restart the long poll. */
  private watch(token: number): void {
    if (this.watchedToken === token) return;
    this.watchedToken = token;
    void this.grants.ended(token, this.closed.signal).then(() => {
      if (this.watchedToken !== token) return;
      this.watchedToken = null;
      this.woken.abort();
    });
  }
}
