/** The leader's regular call to a dead man's switch, which raises an alarm when the calls stop. */
import type { Timers } from '@muster/base';
import type { Logger, ReceiverStatus } from '@muster/contracts';
import { NO_BACKOFF, backoffAfter } from '@muster/problems';
import { ANSWER_MS_MAX } from './notifier.js';
import { call } from '../receivers/http.js';

export interface AliveCallsOptions {
  readonly url: string;
  readonly everyMs: number;
  readonly clock: Timers;
  readonly logger: Logger;
  readonly count: (outcome: 'delivered' | 'failed') => void;
}

export class AliveCalls {
  private backoff = NO_BACKOFF;
  private dueMs = -Infinity;
  private isCalling = false;

  constructor(private readonly options: AliveCallsOptions) {}

  get status(): ReceiverStatus {
    return { name: 'alive', fault: this.backoff.fault };
  }

  /** Call it only while this coordinator leads a majority. */
  tick(): void {
    if (this.isCalling || this.options.clock.nowMs() < this.dueMs) return;
    this.isCalling = true;
    void this.sendTest(ANSWER_MS_MAX).finally(() => (this.isCalling = false));
  }

  /** A failed call is retried early, or the dead man's switch would conclude that all coordinators are down. */
  async sendTest(timeoutMs: number): Promise<ReceiverStatus> {
    const { url, everyMs, clock, logger, count } = this.options;
    const [startedMs, before] = [clock.nowMs(), this.backoff.fault];
    const reply = await call(url, timeoutMs);
    this.backoff = backoffAfter(this.backoff, reply, clock.nowMs());
    const { fault, notBeforeMs } = this.backoff;
    this.dueMs = Math.min(startedMs + everyMs, fault === '' ? Infinity : notBeforeMs);
    count(fault === '' ? 'delivered' : 'failed');
    if (fault !== '' && fault !== before) logger.error({ fault }, 'notify.aliveUrl could not be called');
    return this.status;
  }
}
