/** Notifies one receiver, one message at a time, so that a receiver that hangs delays nothing else. */
import { type Timers, withinMs } from '@muster/base';
import type { Logger, ReceiverStatus } from '@muster/contracts';
import {
  type Attempt,
  type ProblemEdit,
  type ProblemState,
  identityOf,
  isOmittedDue,
  dueNotifications,
  logName,
  type NotifyOptions,
  ReceiverLog,
  Recipients,
  type Routed,
  type Selection,
  type Sender,
  activeNotifications,
  withSilences,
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
  /** Only a receiver that routes alerts by their labels is told of owners. */
  readonly findOwners?: NotifyOptions['findOwners'];
  readonly clock: Timers;
  readonly logger: Logger;
  readonly count: (outcome: 'delivered' | 'failed') => void;
  readonly onError: (error: unknown) => void;
}

export const ANSWER_MS_MAX = 15_000;
/** How often open problems are resent to a receiver that would expire them. */
const RESEND_EVERY_MS = 60_000;

interface Due {
  readonly recipient: string;
  readonly message: Message;
}

export class Notifier {
  /** Resolves when the message that is under way has been answered and recorded. */
  underway: Promise<void> | null = null;
  private readonly recipients: Recipients;
  private readonly waiting = new Map<ProblemTracker, readonly Due[]>();
  private readonly lastSent = new Map<ProblemTracker, { readonly atMs: number; readonly omittedCount: number }>();
  /** Outcomes that could not be recorded yet. Nothing is sent until they are. */
  private readonly unrecorded = new Map<ProblemTracker, readonly ProblemEdit[]>();

  constructor(private readonly options: NotifierOptions) {
    this.recipients = new Recipients(options.receiver.recipients);
  }

  get status(): ReceiverStatus {
    const { name, route } = this.options.receiver;
    return { name, fault: this.recipients.fault, ...(route && { route }) };
  }

  get routed(): Routed {
    const { name, fault, route } = this.status;
    return { name, route, failure: this.recipients.keepFailing ? { fault, keys: this.waitingKeys() } : undefined };
  }

  /** Its names in the notification log. */
  get logNames(): string[] {
    const { name, recipients = [] } = this.options.receiver;
    return [name, ...recipients.map((one) => logName(name, one))];
  }

  /** Changes of problems that are due and not delivered, to the recipient that is furthest behind. */
  get waitingCount(): number {
    const counts = [...this.waiting.values()].map((all) => all.map(({ message }) => message.notifications.length));
    return counts.reduce((sum, each) => sum + Math.max(0, ...each), 0);
  }

  /** `trackers`: those whose problems this coordinator may send now. */
  tick(trackers: readonly ProblemTracker[]): void {
    this.underway ??= this.serve(trackers)
      .catch(this.options.onError)
      .finally(() => (this.underway = null));
  }

  /** Ignores the back-off. A receiver with a time limit of its own keeps it, and its late answer becomes its status. */
  async sendTest(timeoutMs: number): Promise<ReceiverStatus> {
    const { receiver, sender, clock } = this.options;
    const { answerMsMax } = receiver;
    const message = { notifications: [], active: [], omittedBefore: 0, isTest: true };
    const sending = receiver.send(message, sender(0), answerMsMax ?? timeoutMs).then((reply) => {
      this.recipients.noteTest(reply, clock.nowMs());
      return this.status;
    });
    if (answerMsMax === undefined) return sending;
    const fault = `no answer yet after ${timeoutMs / 1000} s: it has ${answerMsMax / 1000} s, and then muster doctor shows the result`;
    return (await withinMs(sending, timeoutMs, { timers: clock })) ?? { ...this.status, fault };
  }

  private async serve(trackers: readonly ProblemTracker[]): Promise<void> {
    const { clock } = this.options;
    // After a loss of leadership, drop unrecorded outcomes. The next leader resends and records them.
    for (const known of [this.unrecorded, this.waiting])
      for (const tracker of known.keys()) if (!trackers.includes(tracker)) known.delete(tracker);
    for (const tracker of trackers) {
      if (!(await this.record(tracker))) continue;
      const ready = this.findDue(tracker).filter(({ recipient }) => this.recipients.isReady(recipient, clock.nowMs()));
      const [first] = ready;
      if (first === undefined) continue;
      const identity = identityOf(first.message.notifications);
      const alike = ready.filter(({ message }) => identityOf(message.notifications) === identity);
      // The next tracker waits for the next tick: this coordinator may have lost its leadership while it sent.
      return this.send(
        tracker,
        first.message,
        alike.map(({ recipient }) => recipient),
      );
    }
    const behind = new Set([...this.waiting.values()].flat().map(({ recipient }) => recipient));
    for (const one of this.recipients.all) if (!behind.has(one)) this.recipients.rest(one, clock.nowMs());
  }

  private async send(tracker: ProblemTracker, message: Message, recipients: readonly string[]): Promise<void> {
    const { receiver, clock, sender } = this.options;
    const { answerMsMax = ANSWER_MS_MAX, isUnbatched } = receiver;
    const attempt: Attempt = { notifications: message.notifications.slice(0, isUnbatched ? 1 : undefined), recipients };
    const before = this.logOf(tracker);
    const intent = before.beforeSending(attempt, clock.nowUnixMs());
    if (intent.length > 0 && !(await tracker.write(intent))) return;
    const [{ omittedCount }, startedMs] = [tracker, clock.nowMs()];
    const reply = await receiver.send({ ...message, ...attempt }, sender(omittedCount), answerMsMax);
    const faultBefore = this.recipients.fault;
    const outcome = this.recipients.note(recipients, reply, { startedMs, nowMs: clock.nowMs() });
    this.report(faultBefore);
    if (outcome.reached.length > 0) this.lastSent.set(tracker, { atMs: clock.nowMs(), omittedCount });
    const edits = this.logOf(tracker).afterSending(attempt, outcome, before, clock.nowUnixMs());
    if (edits.length > 0) this.unrecorded.set(tracker, edits);
    await this.record(tracker);
  }

  private findDue(tracker: ProblemTracker): readonly Due[] {
    const log = this.logOf({ state: withSilences(tracker.state, this.options.clock.nowUnixMs()) });
    const shared = log.isSplit ? undefined : this.messageOf(tracker, log.stateFor(''));
    const all = this.recipients.all.flatMap((recipient) => {
      const message = shared === undefined ? this.messageOf(tracker, log.stateFor(recipient)) : shared;
      return message === null ? [] : [{ recipient, message }];
    });
    this.waiting.set(tracker, all);
    return all;
  }

  private messageOf(tracker: ProblemTracker, state: ProblemState): Message | null {
    const { receiver, settings, clock, select, findOwners } = this.options;
    const { name, needsResend = false, hasOwnReminders, isUnbatched } = receiver;
    const repeatMs = hasOwnReminders ? 0 : settings.repeatMs;
    const notifications = dueNotifications(state, name, {
      nowUnixMs: clock.nowUnixMs(),
      waitMs: settings.waitMs,
      repeatMs,
      isRouting: needsResend,
      keepsAlerts: needsResend || hasOwnReminders,
      select,
      findOwners: needsResend ? findOwners : undefined,
    });
    const { atMs = -Infinity, omittedCount: omittedBefore = 0 } = this.lastSent.get(tracker) ?? {};
    const agoMs = clock.nowMs() - atMs;
    const isResent = needsResend && (agoMs >= RESEND_EVERY_MS || notifications.length > 0);
    const active = isResent ? activeNotifications(state, name, select) : [];
    // The first message about a large outage waits for `waitMs`, and then carries the count.
    // A default receiver also gets the count if all listed problems have gone to teams.
    const getsAnyCount = select !== undefined && receiver.route === undefined;
    const hasSent = (getsAnyCount ? tracker.state : state).told.length > 0;
    const isCountDue = hasSent && !isUnbatched && isOmittedDue(tracker.omittedCount, { count: omittedBefore, agoMs });
    const isDue = notifications.length + active.length > 0 || isCountDue;
    return isDue ? { notifications, active, omittedBefore, isTest: false } : null;
  }

  private async record(tracker: ProblemTracker): Promise<boolean> {
    const edits = this.unrecorded.get(tracker);
    return edits === undefined || ((await tracker.write(edits)) && this.unrecorded.delete(tracker));
  }

  private logOf({ state }: Pick<ProblemTracker, 'state'>): ReceiverLog {
    return new ReceiverLog(state, this.options.receiver.name, this.recipients.all);
  }

  private waitingKeys(): Set<string> {
    const notifications = [...this.waiting.values()].flat().flatMap(({ message }) => message.notifications);
    return new Set(notifications.flatMap(({ change, problem }) => (change === 'closed' ? [] : problem.key)));
  }

  private report(faultBefore: string): void {
    const { receiver, logger, count } = this.options;
    const { fault } = this.recipients;
    count(fault === '' ? 'delivered' : 'failed');
    if (fault === faultBefore) return;
    if (fault === '') logger.info({ receiver: receiver.name }, 'notifications are delivered again');
    else logger.error({ receiver: receiver.name, fault }, 'a notification was not delivered');
  }
}
