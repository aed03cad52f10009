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
  type Selection,
  type Sender,
  activeNotifications,
} from '@muster/problems';
import type { ProblemTracker } from './problem-tracker.js';
import type { Message, Receiver } from '../receivers/receiver.js';
import type { NotifySettings } from '../receivers/settings.js';

export interface NotifierOptions {
  readonly receiver: Receiver;
  readonly settings: Pick<NotifySettings, 'waitMs' | 'repeatMs'>;
  readonly sender: (omittedCount: number) => Sender;
  /** Absent without named receivers. */
  readonly select?: Selection | undefined;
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
    const { name, route } = this.options.receiver;
    return { name, fault: this.backoff.fault, ...(route && { route }) };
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
    this.backoff = backoff.failures === 0 ? backoff : { ...this.backoff, fault: backoff.fault };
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
      const { omittedCount } = tracker;
      const notifications = message.notifications.slice(0, receiver.isUnbatched ? 1 : undefined);
      this.waitingCount += message.notifications.length;
      if (clock.nowMs() < this.backoff.notBeforeMs) continue;
      const { answerMsMax = ANSWER_MS_MAX } = receiver;
      if (!this.note(await receiver.send({ ...message, notifications }, sender(omittedCount), answerMsMax))) return;
      this.waitingCount -= notifications.length;
      this.lastSent.set(tracker, { atMs: clock.nowMs(), omittedCount });
      if (notifications.length > 0)
        this.unrecorded.set(tracker, delivered(notifications, receiver.name, clock.nowUnixMs()));
      // The next tracker waits for the next tick: this coordinator may have lost its leadership while it sent.
      return void (await this.record(tracker));
    }
  }

  private due(tracker: ProblemTracker): Message | null {
    const { receiver, settings, clock, select } = this.options;
    const { name, needsResend = false, hasOwnReminders, isUnbatched } = receiver;
    const { state } = tracker;
    const repeatMs = hasOwnReminders ? 0 : settings.repeatMs;
    const notifications = dueNotifications(state, name, {
      nowUnixMs: clock.nowUnixMs(),
      waitMs: settings.waitMs,
      repeatMs,
      isRouting: needsResend,
      select,
    });
    const { atMs = -Infinity, omittedCount: omittedBefore = 0 } = this.lastSent.get(tracker) ?? {};
    const agoMs = clock.nowMs() - atMs;
    const isResent = needsResend && (agoMs >= RESEND_EVERY_MS || notifications.length > 0);
    const active = isResent ? activeNotifications(state, name) : [];
    // The first message about a large outage waits for `waitMs`, and then carries the count.
    // A default receiver also gets the count if all listed problems have gone to teams.
    const getsAnyCount = select !== undefined && receiver.route === undefined;
    const hasSent = state.told.some((entry) => entry.receiver === name || getsAnyCount);
    const isCountDue = hasSent && !isUnbatched && isOmittedDue(tracker.omittedCount, { count: omittedBefore, agoMs });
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
    const { fault, failures } = this.backoff;
    count(fault === '' ? 'delivered' : 'failed');
    if (fault !== '' && fault !== before)
      logger.error({ receiver: receiver.name, fault }, 'a notification was not delivered');
    if (fault === '' && before !== '') logger.info({ receiver: receiver.name }, 'notifications are delivered again');
    return failures === 0;
  }
}
