/**
 * Maintains one receiver's part of the notification log. An attempt is logged as unconfirmed before it is sent, and is
 * confirmed for each recipient that it reaches. Recipients share one log entry as long as they have all got the same.
 */
import { isUnconfirmed, logName, readConfirmedName, readReceiverName, UNCONFIRMED } from '../state/log-name.js';
import {
  isSameProblem,
  type NotificationLogEntry,
  type ProblemEdit,
  type ProblemState,
} from '../state/problem-state.js';
import { buildLogEntry, listAttemptedPages } from './log-entry.js';
import type { ProblemNotification } from './notification.js';

/** An attempt to send one message to some recipients of a receiver. */
export interface Attempt {
  readonly notifications: readonly ProblemNotification[];
  readonly recipients: readonly string[];
}

export interface Outcome {
  readonly reached: readonly string[];
  /** The recipients that have certainly not got the message. */
  readonly missed: readonly string[];
}

const CONFIRMED = '';
type Suffix = typeof CONFIRMED | typeof UNCONFIRMED;

/**
 * A view of one receiver's entries in the notification log. Create a new instance whenever the problem state changes.
 */
export class ReceiverLog {
  private readonly entries: readonly NotificationLogEntry[];
  private readonly entriesByKey: ReadonlyMap<string, readonly NotificationLogEntry[]>;

  constructor(
    private readonly state: ProblemState,
    private readonly receiver: string,
    private readonly recipients: readonly string[],
  ) {
    this.entries = state.told.filter((entry) => readReceiverName(entry) === receiver);
    this.entriesByKey = Map.groupBy(this.entries, ({ key }) => key);
  }

  /** True if the recipients of this receiver have not all got the same notifications. */
  get isSplit(): boolean {
    return this.entries.some(({ receiver }) => receiver !== this.receiver && receiver !== this.receiver + UNCONFIRMED);
  }

  /**
   * Returns the problem state with only one recipient's log entries, renamed as if they were
   * those of the whole receiver.
   */
  stateFor(recipient: string): ProblemState {
    const names = [this.receiver, logName(this.receiver, recipient)];
    const told = this.entries
      .filter((entry) => names.includes(readConfirmedName(entry)))
      .map((entry) => ({ ...entry, receiver: this.receiver + (isUnconfirmed(entry) ? UNCONFIRMED : CONFIRMED) }));
    return { ...this.state, told };
  }

  /**
   * Returns the edits that log an attempt as unconfirmed. Store these edits before sending the message, because the
   * answer may be lost, or this coordinator may crash before it records the answer.
   */
  beforeSending({ notifications, recipients }: Attempt, atUnixMs: number): ProblemEdit[] {
    return notifications
      .filter(({ change, decision }) => change === 'opened' || decision !== undefined)
      .flatMap((notification) => this.markAsAttempted(notification, recipients, atUnixMs));
  }

  /**
   * Returns the edits that record the outcome of an attempt. `before` is the log as it was before
   * `beforeSending`. A recipient that refused this attempt keeps an older unconfirmed entry, because the older
   * attempt may still have arrived.
   */
  afterSending({ notifications }: Attempt, outcome: Outcome, before: ReceiverLog, atUnixMs: number): ProblemEdit[] {
    const { reached, missed } = outcome;
    return notifications.flatMap((notification) => {
      const entry = buildLogEntry(notification, this.receiver, atUnixMs);
      const neverReached = missed.filter((recipient) => !before.hasUnconfirmedEntry(recipient, entry));
      return [
        ...this.assignEntry(entry, CONFIRMED, reached, notification.change === 'closed' ? undefined : entry),
        ...this.assignEntry(entry, UNCONFIRMED, [...reached, ...neverReached], undefined),
      ];
    });
  }

  private markAsAttempted(
    notification: ProblemNotification,
    recipients: readonly string[],
    atUnixMs: number,
  ): ProblemEdit[] {
    const entry = buildLogEntry(notification, this.receiver, atUnixMs);
    if (notification.supersedesAttempt && entry.verdict !== undefined) {
      const verdict = { ...entry.verdict, supersededPages: listAttemptedPages(notification.unconfirmed) };
      return this.assignEntry(entry, UNCONFIRMED, recipients, { ...entry, verdict });
    }
    const unmarked = recipients.filter((recipient) => !this.hasUnconfirmedEntry(recipient, entry));
    return this.assignEntry(entry, UNCONFIRMED, unmarked, entry);
  }

  private listEntriesAbout(about: NotificationLogEntry): NotificationLogEntry[] {
    return this.entriesByKey.get(about.key)?.filter((entry) => isSameProblem(entry, about)) ?? [];
  }

  private findEntry(recipient: string, about: NotificationLogEntry, suffix: Suffix): NotificationLogEntry | undefined {
    const names = [this.receiver + suffix, logName(this.receiver, recipient) + suffix];
    return this.listEntriesAbout(about).find(({ receiver }) => names.includes(receiver));
  }

  private hasUnconfirmedEntry(recipient: string, about: NotificationLogEntry): boolean {
    return this.findEntry(recipient, about, UNCONFIRMED) !== undefined;
  }

  /**
   * Returns the edits that set the chosen recipients' log entry about one problem to `next`, or remove it if `next` is
   * undefined. If all recipients then have the same entry, it is stored only once, under the name of the receiver.
   */
  private assignEntry(
    about: NotificationLogEntry,
    suffix: Suffix,
    chosen: readonly string[],
    next: NotificationLogEntry | undefined,
  ): ProblemEdit[] {
    if (chosen.length === 0) return [];
    const entries = this.recipients.map((recipient) =>
      chosen.includes(recipient) ? next : this.findEntry(recipient, about, suffix),
    );
    const isShared = entries.every((entry) => entry === entries[0]);
    const owners = isShared ? [''] : this.recipients;
    const wanted = owners.flatMap((owner, index) => {
      const entry = entries[index];
      return entry === undefined ? [] : [{ ...entry, receiver: logName(this.receiver, owner) + suffix }];
    });
    const outdated = this.listEntriesAbout(about)
      .filter((entry) => isUnconfirmed(entry) === (suffix === UNCONFIRMED))
      .filter((entry) => !wanted.some(({ receiver }) => receiver === entry.receiver));
    return [
      ...wanted.map((told) => ({ kind: 'told', told }) as const),
      ...outdated.map((told) => ({ kind: 'settled', told }) as const),
    ];
  }
}
