/** Notifications as events of PagerDuty's Events API v2. */
import type { Severity } from '@muster/contracts';
import { affectedSentence } from '@muster/explain';
import { isPage } from '../severity/severity.js';
import { pageOf } from '../state/last-sent.js';
import type { NotificationLogEntry } from '../state/problem-state.js';
import { listAttemptedPages, pageAfter } from './log-entry.js';
import { isAcknowledgement, isUnacknowledged, type ProblemNotification } from './notification.js';
import { formatOmitted, linkOf, newsSentence, type Sender, shown, standInSentence, textOf, truncated } from './text.js';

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
 * A second trigger only adds to the log of an alert, and notifies nobody. So each page is a new alert, which replaces
 * the one before. PagerDuty drops a resolve that matches no alert, so every alert that may be open is resolved. No event
 * takes an acknowledgement back, so then the alert is resolved and triggered anew.
 */
export function pagerDutyEvents(notification: ProblemNotification, sender: Sender): PagerDutyEvent[] {
  const { change, problem, lastSent, unconfirmed, decision } = notification;
  const alertOf = (severity: Severity, page: number | undefined): string =>
    [sender.cluster, problem.key, problem.openedAtUnixMs, severity, ...(isPage(severity) && page ? [page] : [])].join();
  const sentAlertOf = (entry: NotificationLogEntry): string => alertOf(entry.severity, pageOf(entry));
  const pageAlerts = listPossiblePages(notification).map((page) => alertOf('critical', page));
  if (change === 'closed') return [...pageAlerts, alertOf('warning', undefined)].map(resolve);
  // A warning that follows a page gets no alert, because a new alert would notify somebody of good news.
  const wasPaged = [lastSent, unconfirmed].some((entry) => entry && pageOf(entry) !== undefined);
  if (decision === 'improvement' && !isPage(problem.severity) && wasPaged) return pageAlerts.map(resolve);
  if (lastSent && isAcknowledgement(notification)) return [acknowledge(sentAlertOf(lastSent))];
  const severity = lastSent?.severity === 'critical' ? 'critical' : problem.severity;
  const alert = alertOf(severity, pageAfter(notification));
  const trigger = triggerOf(alert, severity, notification, sender);
  const events = problem.acknowledged ? [trigger, acknowledge(alert)] : [trigger];
  const replaced = new Set([lastSent, unconfirmed].flatMap((entry) => (entry ? sentAlertOf(entry) : [])));
  for (const page of listAttemptedPages(unconfirmed)) replaced.add(alertOf('critical', page));
  replaced.delete(alert);
  if (replaced.size > 0) return [...events, ...Array.from(replaced, resolve)];
  return isUnacknowledged(notification) ? [resolve(alert), trigger] : events;
}

const resolve = (alert: string): PagerDutyEvent => ({ alert, event_action: 'resolve' });
const acknowledge = (alert: string): PagerDutyEvent => ({ alert, event_action: 'acknowledge' });

function listPossiblePages({ lastSent, unconfirmed }: ProblemNotification): number[] {
  return [...new Set([(lastSent && pageOf(lastSent)) ?? 0, ...listAttemptedPages(unconfirmed)])];
}

function triggerOf(
  alert: string,
  severity: Severity,
  notification: ProblemNotification,
  sender: Sender,
): PagerDutyEvent {
  const { problem } = notification;
  const visible = shown(problem, sender);
  const { key, openedAtUnixMs, title, reason, advice, service, cause, fault, kind } = visible;
  const news = sender.hasReasons && newsSentence(notification);
  return {
    alert,
    event_action: 'trigger',
    client: 'Muster',
    client_url: linkOf(problem, sender) ?? undefined,
    payload: {
      summary: truncated(news ? `${title}. ${news}` : title, SUMMARY_LENGTH_MAX),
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
