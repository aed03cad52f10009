/** Receivers as their makers document them. Each gets the real format, and notes what the people behind it learn. */
import type { Problem, ProblemChange, ReceiverRoute, Severity } from '@muster/contracts';
import {
  alertsBody,
  identityOf,
  pagerDutyEvents,
  type ProblemNotification,
  type Sender,
  webhookBody,
} from '@muster/problems';
import type { ReceiverName } from './sequence.js';

/** What a receiver shows of a problem. Only webhooks get all of these fields. */
export interface Shown extends Pick<Problem, 'severity' | 'title' | 'fault' | 'returns'> {
  readonly faultKind?: string | undefined;
}

/** What a receiver has learned about one key from one message. */
export interface Heard {
  readonly second: number;
  readonly key: string;
  /** Absent: the problem has ended. */
  readonly shown: Shown | undefined;
  /** Somebody is woken. */
  readonly isPage: boolean;
  /** Only webhooks have it. */
  readonly webhook?: {
    readonly change: ProblemChange;
    readonly openedAtUnixMs: number;
    /** The message says that the problem seems to be over already. */
    readonly isOver: boolean;
  };
}

export interface Delivery {
  readonly notifications: readonly ProblemNotification[];
  readonly active: readonly ProblemNotification[];
  readonly sender: Sender;
  readonly second: number;
}

/** The optional fields are those of the coordinator's receivers. */
export interface Receiver {
  readonly name: ReceiverName;
  readonly route?: ReceiverRoute | undefined;
  readonly needsResend?: boolean;
  readonly hasOwnReminders?: boolean;
  readonly isUnbatched?: boolean;
  readonly heard: readonly Heard[];
  take(delivery: Delivery): void;
}

export const createReceivers = (): Receiver[] => [
  new Webhook('webhook'),
  new Webhook('oncall/webhook', { teams: [], minSeverity: 'critical' }),
  new PagerDuty(),
  new Alertmanager(),
];

/** It drops a message whose `webhook-id` it has seen, as Standard Webhooks recommends. */
class Webhook implements Receiver {
  readonly heard: Heard[] = [];
  private readonly ids = new Set<string>();

  constructor(
    readonly name: ReceiverName,
    readonly route?: ReceiverRoute,
  ) {}

  take({ notifications, sender, second }: Delivery): void {
    const id = identityOf(notifications);
    if (this.ids.has(id)) return;
    this.ids.add(id);
    for (const problem of webhookBody(notifications, sender).data.problems) {
      const { key, change, severity, openedAtUnixMs, closedAtUnixMs } = problem;
      this.heard.push({
        second,
        key,
        shown: change === 'closed' ? undefined : problem,
        isPage: severity === 'critical' && (change === 'opened' || change === 'worsened'),
        webhook: { change, openedAtUnixMs, isOver: closedAtUnixMs !== undefined },
      });
    }
  }
}

interface Alert extends Shown {
  readonly key: string;
}

/** A receiver that keeps alerts by an identity. Only a critical alert with a new identity pages. */
class AlertList {
  readonly heard: Heard[] = [];
  protected readonly alerts = new Map<string, Alert>();

  /** Notes for each key what `change` has made of its worst alert. */
  protected noteChanges(second: number, change: (fire: (id: string, alert: Alert) => void) => void): void {
    const keys = new Set(Array.from(this.alerts.values(), ({ key }) => key));
    const paged = new Set<string>();
    change((id, alert) => {
      if (!this.alerts.has(id) && alert.severity === 'critical') paged.add(alert.key);
      this.alerts.set(id, alert);
      keys.add(alert.key);
    });
    for (const key of keys) {
      const own = [...this.alerts.values()].filter((alert) => alert.key === key);
      const shown = own.findLast(({ severity }) => severity === 'critical') ?? own.at(-1);
      const before = this.heard.findLast((heard) => heard.key === key)?.shown;
      const isPage = paged.has(key);
      if (isPage || JSON.stringify(shown) !== JSON.stringify(before)) this.heard.push({ second, key, shown, isPage });
    }
  }
}

interface PagerDutyPayload {
  readonly summary: string;
  readonly severity: Severity;
  readonly custom_details: { readonly problem: string };
}

/** A trigger with the `dedup_key` of an open alert only adds to the log of that alert. */
class PagerDuty extends AlertList implements Receiver {
  readonly name = 'pagerduty';
  readonly hasOwnReminders = true;
  readonly isUnbatched = true;

  take({ notifications, sender, second }: Delivery): void {
    const events = notifications.flatMap((notification) => pagerDutyEvents(notification, sender));
    this.noteChanges(second, (fire) => {
      for (const { alert, event_action: action, payload } of events) {
        if (action === 'resolve') this.alerts.delete(alert);
        if (action !== 'trigger') continue;
        const { summary, severity, custom_details: details } = payload as PagerDutyPayload;
        fire(alert, { key: details.problem, severity, title: summary });
      }
    });
  }
}

interface PostedAlert {
  readonly labels: { readonly problem: string; readonly severity: Severity; readonly cause?: string };
  readonly annotations: { readonly summary: string };
  readonly endsAt: string;
}

/** An alert is identified by its labels. The alerts of affected services count for the problem that causes them. */
class Alertmanager extends AlertList implements Receiver {
  readonly name = 'alertmanager';
  readonly needsResend = true;
  readonly hasOwnReminders = true;

  take({ notifications, active, sender, second }: Delivery): void {
    const posted = alertsBody(notifications, active, sender) as PostedAlert[];
    this.noteChanges(second, (fire) => {
      for (const { labels, annotations, endsAt } of posted) {
        const id = JSON.stringify(labels, Object.keys(labels).sort());
        if (Date.parse(endsAt) <= sender.nowUnixMs) this.alerts.delete(id);
        else fire(id, { key: labels.cause ?? labels.problem, severity: labels.severity, title: annotations.summary });
      }
    });
  }
}
