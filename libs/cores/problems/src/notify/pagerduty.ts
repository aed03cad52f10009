/** Notifications as events of PagerDuty's Events API v2. */
import type { Severity } from '@muster/contracts';
import { affectedSentence } from '@muster/explain';
import { isAcknowledgement, isUnacknowledged, type ProblemNotification } from './notifications.js';
import { formatOmitted, linkOf, type Sender, shown, standInSentence, textOf, truncated } from './text.js';

const SUMMARY_LENGTH_MAX = 1024;
const NAME_LENGTH_MAX = 255;

export interface PagerDutyEvent {
  /** Identifies the alert. It may be longer than a `dedup_key`, so the sender hashes it. */
  readonly alert: string;
  readonly event_action: 'trigger' | 'acknowledge' | 'resolve';
  readonly payload?: object;
  readonly client?: string;
  readonly client_url?: string | undefined;
}

/**
 * A second trigger only adds to the log of an alert, and notifies nobody once that is acknowledged. So a warning that
 * becomes critical is replaced by a new alert. A closing resolves both, because a leader may have died before it
 * recorded the second; PagerDuty drops what matches no alert. No event takes an acknowledgement back, so then the alert
 * is resolved and triggered anew.
 */
export function pagerDutyEvents(notification: ProblemNotification, sender: Sender): PagerDutyEvent[] {
  const { change, problem, lastSent } = notification;
  const visible = shown(problem, sender);
  const { key, openedAtUnixMs, title, reason, advice, service, cause, fault, kind } = visible;
  const alertOf = (severity: Severity): string => [sender.cluster, key, openedAtUnixMs, severity].join();
  const resolve = (severity: Severity): PagerDutyEvent => ({ alert: alertOf(severity), event_action: 'resolve' });
  if (change === 'closed') return [resolve('critical'), resolve('warning')];
  const acknowledge = (severity: Severity): PagerDutyEvent => ({
    alert: alertOf(severity),
    event_action: 'acknowledge',
  });
  if (lastSent && isAcknowledgement(notification)) return [acknowledge(lastSent.severity)];
  const severity = lastSent?.severity === 'critical' ? 'critical' : problem.severity;
  const trigger: PagerDutyEvent = {
    alert: alertOf(severity),
    event_action: 'trigger',
    client: 'Muster',
    client_url: linkOf(problem, sender) ?? undefined,
    payload: {
      summary: truncated(title, SUMMARY_LENGTH_MAX),
      source: truncated(cause?.name || key, NAME_LENGTH_MAX),
      severity,
      timestamp: sender.formatTime(openedAtUnixMs),
      component: service,
      group: sender.cluster,
      class: fault ?? kind,
      custom_details: {
        problem: key,
        reason: reason || undefined,
        impact: visible.impact,
        affected: affectedSentence(visible) || undefined,
        advice,
        routing: standInSentence(notification) || undefined,
        omitted: sender.omittedCount === 0 ? undefined : formatOmitted(sender.omittedCount),
      },
    },
  };
  const events = problem.acknowledged ? [trigger, acknowledge(severity)] : [trigger];
  if (lastSent !== null && lastSent.severity !== severity) return [...events, resolve(lastSent.severity)];
  return isUnacknowledged(notification) ? [resolve(severity), trigger] : events;
}

/** The test alert is resolved at once, so that it does not escalate. */
export function pagerDutyTest(sender: Sender): PagerDutyEvent[] {
  const alert = [sender.cluster, 'test', sender.nowUnixMs].join();
  const payload = { summary: textOf([], { ...sender, pageUrl: null }), source: sender.cluster, severity: 'info' };
  return [
    { alert, event_action: 'trigger', client: 'Muster', payload },
    { alert, event_action: 'resolve' },
  ];
}
