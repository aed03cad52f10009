/** Notifies one receiver by the same calls as the coordinator's `notifier.ts`, without its promises. */
import {
  activeNotifications,
  dueNotifications,
  edited,
  type ProblemNotification,
  type ProblemState,
  ReceiverLog,
  Recipients,
  type Reply,
  type Routed,
  type Selection,
  type Sender,
} from '@muster/problems';
import { unixMsOf } from '../week/calendar.js';
import type { Receiver } from './receivers.js';

/** The defaults of a coordinator. */
export const SETTINGS = { closeAfterMs: 30_000, waitMs: 5000, repeatMs: 4 * 3_600_000 };
const RESEND_EVERY_SECONDS = 60;
const REPLIES = {
  up: { status: 200, retryAfterMs: null, word: '' },
  'refuse-messages': { status: null, why: 'connection refused' },
  'lose-answers': { status: null, why: 'no answer', mayHaveArrived: true },
} satisfies Record<string, Reply>;

export interface Turn {
  readonly second: number;
  readonly stored: ProblemState;
  /** The state with its current texts and silences. */
  readonly current: ProblemState;
  readonly select: Selection;
}

export class Notifier {
  outage: { readonly kind: keyof typeof REPLIES; readonly until: number } = { kind: 'up', until: 0 };
  private recipients = new Recipients();
  private sentAt = -Infinity;
  private waiting: readonly ProblemNotification[] = [];

  constructor(readonly receiver: Receiver) {}

  get routed(): Routed {
    const { name, route } = this.receiver;
    const { keepFailing, fault } = this.recipients;
    const keys = new Set(this.waiting.flatMap(({ change, problem }) => (change === 'closed' ? [] : problem.key)));
    return { name, route, failure: keepFailing ? { fault, keys } : undefined };
  }

  /** The next leader has the notification log, and nothing else. */
  handOver(): void {
    [this.recipients, this.sentAt, this.waiting] = [new Recipients(), -Infinity, []];
  }

  /** Sends what is due, and returns the stored state after that. */
  serve({ second, stored, current, select }: Turn): ProblemState {
    const { name, needsResend = false, hasOwnReminders, isUnbatched } = this.receiver;
    const [nowMs, nowUnixMs] = [1000 * second, unixMsOf(second)];
    const state = this.openLog(current).stateFor('');
    const repeatMs = hasOwnReminders ? 0 : SETTINGS.repeatMs;
    const options = { nowUnixMs, waitMs: SETTINGS.waitMs, repeatMs, isRouting: needsResend, select };
    const due = (this.waiting = dueNotifications(state, name, options));
    const isResent = needsResend && (second - this.sentAt >= RESEND_EVERY_SECONDS || due.length > 0);
    const active = isResent ? activeNotifications(state, name, select) : [];
    const isDue = due.length + active.length > 0;
    if (!isDue) this.recipients.rest('', nowMs);
    if (!isDue || !this.recipients.isReady('', nowMs)) return stored;

    const attempt = { notifications: due.slice(0, isUnbatched ? 1 : undefined), recipients: [''] };
    const before = this.openLog(stored);
    const intended = edited(stored, before.beforeSending(attempt, nowUnixMs));
    const condition = second <= this.outage.until ? this.outage.kind : 'up';
    if (condition !== 'refuse-messages')
      this.receiver.take({ notifications: attempt.notifications, active, sender: makeSender(nowUnixMs), second });
    const outcome = this.recipients.note(attempt.recipients, REPLIES[condition], { startedMs: nowMs, nowMs });
    if (outcome.reached.length > 0) this.sentAt = second;
    return edited(intended, this.openLog(intended).afterSending(attempt, outcome, before, nowUnixMs));
  }

  private openLog(state: ProblemState): ReceiverLog {
    return new ReceiverLog(state, this.receiver.name, this.recipients.all);
  }
}

const makeSender = (nowUnixMs: number): Sender => ({
  cluster: 'simulated',
  pageUrl: null,
  hasReasons: true,
  omittedCount: 0,
  nowUnixMs,
  formatTime: (unixMs) => new Date(unixMs).toISOString(),
});
