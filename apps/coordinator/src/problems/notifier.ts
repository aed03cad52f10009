/** Notifies one receiver, one message at a time, so that a receiver that hangs delays nothing else. */
import type { Timers } from '@muster/base';
import type { Logger, ReceiverStatus } from '@muster/contracts';
import {
  type ProblemEdit,
  delivered,
  isOmittedDue,
  NO_BACKOFF,
  dueNotifications,
  backoffAfter,
  type Reply,
  type Sender,
  activeNotifications,
} from '@muster/problems';
import type { ProblemTracker } from './problem-tracker.js';
import type { Message, Receiver } from './receivers.js';
import type { NotifySettings } from './settings.js';

export interface NotifierOptions {
  readonly receiver: Receiver;
  readonly settings: Pick<NotifySettings, 'waitMs' | 'repeatMs'>;
  readonly sender: (omittedCount: number) => Sender;
  readonly clock: Timers;
  readonly logger: Logger;
  readonly count: (outcome: 'delivered' | 'failed') => void;
  readonly onError: (error: unknown) => void;
}

export const ANSWER_MS_MAX = 15_000;
/** How often open problems are resent to a receiver that would expire them. */
const RESEND_EVERY_MS = 60_000;

export class Notifier {
  /** Resolves when the message that is under way has been answered and recorded. */
  underway: Promise<void> | null = null;
  /** Changes of problems that are due and not delivered. */
  waitingCount = 0;
  private backoff = NO_BACKOFF;
  private readonly lastSent = new Map<ProblemTracker, { readonly atMs: number; readonly omittedCount: number }>();
  /** Deliveries that could not be recorded yet. Nothing is sent until they are. */
  private readonly unrecorded = new Map<ProblemTracker, readonly ProblemEdit[]>();

  constructor(private readonly options: NotifierOptions) {}

  get status(): ReceiverStatus {
    return { name: this.options.receiver.name, fault: this.backoff.fault };
  }

  /** `trackers`: those whose problems this coordinator may send now. */
  tick(trackers: readonly ProblemTracker[]): void {
    this.underway ??= this.serve(trackers)
      .catch(this.options.onError)
      .finally(() => (this.underway = null));
  }

  /** Ignores the back-off. A test notification that succeeds ends it. */
  async sendTest(timeoutMs: number): Promise<ReceiverStatus> {
    const { receiver, sender, clock } = this.options;
    const message = { notifications: [], active: [], omittedBefore: 0, isTest: true };
    const reply = await receiver.send(message, sender(0), timeoutMs);
    const backoff = backoffAfter(NO_BACKOFF, reply, clock.nowMs());
    this.backoff = backoff.fault === '' ? backoff : { ...this.backoff, fault: backoff.fault };
    return this.status;
  }

  private async serve(trackers: readonly ProblemTracker[]): Promise<void> {
    const { receiver, clock, sender } = this.options;
    this.waitingCount = 0;
    // After a loss of leadership, drop unrecorded deliveries. The next leader resends and records them.
    for (const tracker of this.unrecorded.keys()) if (!trackers.includes(tracker)) this.unrecorded.delete(tracker);
    for (const tracker of trackers) {
      if (!(await this.record(tracker))) continue;
      const message = this.due(tracker);
      if (message === null) continue;
      const [{ notifications }, { omittedCount }] = [message, tracker];
      this.waitingCount += notifications.length;
      if (clock.nowMs() < this.backoff.notBeforeMs) continue;
      if (!this.note(await receiver.send(message, sender(omittedCount), ANSWER_MS_MAX))) return;
      this.waitingCount -= notifications.length;
      this.lastSent.set(tracker, { atMs: clock.nowMs(), omittedCount });
      if (notifications.length > 0)
        this.unrecorded.set(tracker, delivered(notifications, receiver.name, clock.nowUnixMs()));
      // The next tracker waits for the next tick: this coordinator may have lost its leadership while it sent.
      return void (await this.record(tracker));
    }
  }

  private due(tracker: ProblemTracker): Message | null {
    const { receiver, settings, clock } = this.options;
    const { name, needsResend } = receiver;
    const { state } = tracker;
    const repeatMs = needsResend ? 0 : settings.repeatMs;
    const notifications = dueNotifications(state, name, {
      nowUnixMs: clock.nowUnixMs(),
      waitMs: settings.waitMs,
      repeatMs,
      isRouting: needsResend,
    });
    const { atMs = -Infinity, omittedCount: omittedBefore = 0 } = this.lastSent.get(tracker) ?? {};
    const agoMs = clock.nowMs() - atMs;
    const isResent = needsResend && (agoMs >= RESEND_EVERY_MS || notifications.length > 0);
    const active = isResent ? activeNotifications(state, name) : [];
    // The first message about a large outage waits for `waitMs`, and then carries the count.
    const hasSent = state.told.some((entry) => entry.receiver === name);
    const isCountDue = hasSent && isOmittedDue(tracker.omittedCount, { count: omittedBefore, agoMs });
    const isDue = notifications.length + active.length > 0 || isCountDue;
    return isDue ? { notifications, active, omittedBefore, isTest: false } : null;
  }

  private async record(tracker: ProblemTracker): Promise<boolean> {
    const edits = this.unrecorded.get(tracker);
    return edits === undefined || ((await tracker.write(edits)) && this.unrecorded.delete(tracker));
  }

  /** Returns whether the message was delivered. */
  private note(reply: Reply): boolean {
    const { receiver, clock, logger, count } = this.options;
    const before = this.backoff.fault;
    this.backoff = backoffAfter(this.backoff, reply, clock.nowMs());
    const { fault } = this.backoff;
    count(fault === '' ? 'delivered' : 'failed');
    if (fault !== '' && fault !== before)
      logger.error({ receiver: receiver.name, fault }, 'a notification was not delivered');
    if (fault === '' && before !== '') logger.info({ receiver: receiver.name }, 'notifications are delivered again');
    return fault === '';
  }
}
