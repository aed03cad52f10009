/** One receiver's part of the notification log: what each recipient has got or may have got, and how attempts change it. */
import { confirmedName, isUnconfirmed, logName, receiverOf, UNCONFIRMED } from '../state/log-name.js';
import { isSame, type NotificationLogEntry, type ProblemEdit, type ProblemState } from '../state/problem-state.js';
import { listAttemptedPages, logEntryOf } from './log-entry.js';
import type { ProblemNotification } from './notification.js';

/** One message to some recipients. */
export interface Attempt {
  readonly notifications: readonly ProblemNotification[];
  readonly recipients: readonly string[];
}

export interface Outcome {
  readonly reached: readonly string[];
  /** The recipients that have certainly not got the message. */
  readonly missed: readonly string[];
}

type Suffix = '' | typeof UNCONFIRMED;

/** Valid for one state. */
export class ReceiverLog {
  private readonly entries: readonly NotificationLogEntry[];
  private readonly byKey = new Map<string, NotificationLogEntry[]>();

  constructor(
    private readonly state: ProblemState,
    private readonly receiver: string,
    private readonly recipients: readonly string[],
  ) {
    this.entries = state.told.filter((entry) => receiverOf(entry) === receiver);
    for (const entry of this.entries) this.byKey.set(entry.key, [...(this.byKey.get(entry.key) ?? []), entry]);
  }

  /** Whether the recipients have different logs. */
  get isSplit(): boolean {
    return this.entries.some(({ receiver }) => receiver !== this.receiver && receiver !== this.receiver + UNCONFIRMED);
  }

  /** The state with the log of one recipient, under the name of the receiver. */
  stateFor(recipient: string): ProblemState {
    const names = [this.receiver, logName(this.receiver, recipient)];
    const told = this.entries
      .filter((entry) => names.includes(confirmedName(entry)))
      .map((entry) => ({ ...entry, receiver: this.receiver + (isUnconfirmed(entry) ? UNCONFIRMED : '') }));
    return { ...this.state, told };
  }

  /** To be stored before the message is sent, because its answer or this coordinator may be lost. */
  beforeSending({ notifications, recipients }: Attempt, atUnixMs: number): ProblemEdit[] {
    return notifications
      .filter(({ change, decision }) => change === 'opened' || decision !== undefined)
      .flatMap((notification) => {
        const entry = logEntryOf(notification, this.receiver, atUnixMs);
        if (notification.supersedesAttempt && entry.verdict !== undefined) {
          const verdict = { ...entry.verdict, supersededPages: listAttemptedPages(notification.unconfirmed) };
          return this.assign(entry, UNCONFIRMED, recipients, { ...entry, verdict });
        }
        const unmarked = recipients.filter((one) => this.entryOf(one, entry, UNCONFIRMED) === undefined);
        return this.assign(entry, UNCONFIRMED, unmarked, entry);
      });
  }

  /** `before`: the log before `beforeSending`. A refusal says nothing about earlier attempts. */
  afterSending({ notifications }: Attempt, outcome: Outcome, before: ReceiverLog, atUnixMs: number): ProblemEdit[] {
    const { reached, missed } = outcome;
    return notifications.flatMap((notification) => {
      const entry = logEntryOf(notification, this.receiver, atUnixMs);
      const untouched = missed.filter((one) => before.entryOf(one, entry, UNCONFIRMED) === undefined);
      return [
        ...this.assign(entry, '', reached, notification.change === 'closed' ? undefined : entry),
        ...this.assign(entry, UNCONFIRMED, [...reached, ...untouched], undefined),
      ];
    });
  }

  private entriesAbout(about: NotificationLogEntry): NotificationLogEntry[] {
    return this.byKey.get(about.key)?.filter((entry) => isSame(entry, about)) ?? [];
  }

  private entryOf(recipient: string, about: NotificationLogEntry, suffix: Suffix): NotificationLogEntry | undefined {
    const names = [this.receiver + suffix, logName(this.receiver, recipient) + suffix];
    return this.entriesAbout(about).find(({ receiver }) => names.includes(receiver));
  }

  /** Gives `chosen` the entry `next` about one problem. Recipients share an entry if all have the same. */
  private assign(
    about: NotificationLogEntry,
    suffix: Suffix,
    chosen: readonly string[],
    next: NotificationLogEntry | undefined,
  ): ProblemEdit[] {
    if (chosen.length === 0) return [];
    const each = this.recipients.map((one) => (chosen.includes(one) ? next : this.entryOf(one, about, suffix)));
    const owners = each.every((entry) => entry === each[0]) ? [''] : this.recipients;
    const wanted = owners.flatMap((owner, at) => {
      const entry = each[at];
      return entry === undefined ? [] : [{ ...entry, receiver: logName(this.receiver, owner) + suffix }];
    });
    const outdated = this.entriesAbout(about).filter(
      (entry) =>
        isUnconfirmed(entry) === (suffix === UNCONFIRMED) &&
        !wanted.some(({ receiver }) => receiver === entry.receiver),
    );
    return [
      ...wanted.map((told) => ({ kind: 'told', told }) as const),
      ...outdated.map((told) => ({ kind: 'settled', told }) as const),
    ];
  }
}
