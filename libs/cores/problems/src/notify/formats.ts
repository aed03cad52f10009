/** Notifications in the formats of a webhook and of Alertmanager. */
import type { Notification, Problem, Severity } from '@muster/contracts';
import { affectedSentence, impactSentence } from '@muster/explain';
import { nameIn } from '../input/facts.js';
import { isPage } from '../severity/severity.js';
import { PAGING } from '../state/conditions.js';
import { pageOf } from '../state/last-sent.js';
import { type Extent, isSame, type NotificationLogEntry } from '../state/problem-state.js';
import { extentAfter, listAttemptedPages, pageAfter } from './log-entry.js';
import type { ProblemNotification } from './notification.js';
import {
  acknowledgedSentence,
  isTest,
  linkOf,
  newsSentence,
  type Sender,
  shown,
  formatOmitted,
  standInSentence,
  textOf,
} from './text.js';

/** Alertmanager ends an alert that is not repeated within this time. It is longer than most losses of the majority. */
const ALERT_LASTS_MS = 15 * 60_000;
/** Alertmanager ignores an early end that is still ahead by its own clock, so an end is dated back by this much. */
const CLOCK_SKEW_MS_MAX = 60_000;

export const webhookBody = (notifications: readonly ProblemNotification[], sender: Sender): Notification => ({
  type: isTest(notifications, sender) ? 'notification.trial' : 'problems.changed',
  timestamp: sender.formatTime(sender.nowUnixMs),
  data: {
    cluster: sender.cluster,
    text: textOf(notifications, sender),
    problems: notifications.map((notification) => ({
      ...webhookProblemOf(notification, sender),
      link: linkOf(notification.problem, sender),
    })),
    omittedCount: sender.omittedCount,
  },
});

export function webhookProblemOf(
  { change, problem, decision }: ProblemNotification,
  sender: Pick<Sender, 'hasReasons'>,
): Omit<Notification['data']['problems'][number], 'link'> {
  const visible = { change, ...shown(problem, sender) };
  if (decision !== 'improvement') return visible;
  // Programs find a time in every closing. Here it is the time at which the problem was last critical.
  const lastCriticalAtUnixMs = problem.conditions?.find(({ id }) => id === PAGING)?.goneAtUnixMs;
  return { ...visible, improved: true, ...(change === 'closed' && { closedAtUnixMs: lastCriticalAtUnixMs }) };
}

/** `active`: open problems that are repeated. Labels are an alert's identity, so one that worsens replaces its alert. */
export function alertsBody(
  notifications: readonly ProblemNotification[],
  active: readonly ProblemNotification[],
  sender: Sender,
): object[] {
  const { nowUnixMs } = sender;
  const endedAtUnixMs = nowUnixMs - CLOCK_SKEW_MS_MAX;
  const repeated = active.filter(({ problem }) => !notifications.some((changed) => isSame(changed.problem, problem)));
  const alerts = [...notifications, ...repeated].flatMap((notification) => {
    const { problem, lastSent } = notification;
    const news = sender.hasReasons && notification.change === 'worsened' && newsSentence(notification);
    const remarks = [news, standInSentence(notification), acknowledgedSentence(notification)];
    const firing = notification.change === 'closed' ? [] : listAlerts(problem, alertStateAfter(notification));
    const states = [...(lastSent ? [alertStateIn(lastSent)] : []), ...listAttemptedStates(notification)];
    const sent = states.flatMap((state) => listAlerts(problem, state));
    const ended = new Map(sent.map((labels) => [JSON.stringify(labels), labels]));
    for (const labels of firing) ended.delete(JSON.stringify(labels));
    const alert = { problem: shown(problem, sender), remarks };
    return [
      ...Array.from(ended.values(), (labels) => ({ ...alert, labels, endsAtUnixMs: endedAtUnixMs })),
      ...firing.map((labels) => ({ ...alert, labels, endsAtUnixMs: nowUnixMs + ALERT_LASTS_MS })),
    ];
  });
  // Of two alerts with the same labels, the later one counts.
  return alerts
    .sort((a, b) => a.endsAtUnixMs - b.endsAtUnixMs)
    .map(({ problem, remarks, labels, endsAtUnixMs }) => ({
      labels: { alertname: 'MusterProblem', cluster: sender.cluster, ...labels },
      annotations: {
        summary: problem.title,
        description: [
          ...remarks,
          problem.reason,
          affectedSentence(problem),
          impactSentence(problem),
          `What to do: ${problem.advice}`,
        ]
          .filter(Boolean)
          .join(' '),
      },
      startsAt: sender.formatTime(Math.min(problem.openedAtUnixMs, endsAtUnixMs)),
      endsAt: sender.formatTime(endsAtUnixMs),
      generatorURL: linkOf(problem, sender) ?? undefined,
    }));
}

/** What decides the labels of a problem's alerts. */
interface AlertState {
  readonly severity: Severity;
  readonly page: number | undefined;
  readonly affected: Extent['affected'];
}

const alertStateIn = (entry: NotificationLogEntry): AlertState => ({
  severity: entry.severity,
  page: pageOf(entry),
  affected: entry.extent?.affected ?? {},
});

/** The log keeps few of several unconfirmed attempts. The others may have had another severity, or more affected. */
function listAttemptedStates({ change, problem, unconfirmed }: ProblemNotification): AlertState[] {
  if (unconfirmed === undefined) return [];
  const attempted = alertStateIn(unconfirmed);
  if (change !== 'closed') return [attempted];
  const keys = [...Object.keys(attempted.affected), ...(problem.affected ?? []).map(({ key }) => key)];
  const allAt = (severity: Severity, page?: number): AlertState => ({
    severity,
    page,
    affected: Object.fromEntries(keys.map((key) => [key, severity])),
  });
  return [allAt('warning'), ...[0, ...listAttemptedPages(unconfirmed)].map((page) => allAt('critical', page))];
}

function alertStateAfter(notification: ProblemNotification): AlertState {
  const { change, problem, lastSent, audience = [], decision } = notification;
  const isChanged = decision === 'improvement' || (change !== 'reminder' && isPage(problem.severity));
  return {
    severity: lastSent === null || isChanged ? problem.severity : lastSent.severity,
    page: pageAfter(notification),
    affected: extentAfter(notification, audience).affected,
  };
}

type Labels = Readonly<Record<string, string | undefined>>;

/**
 * Lists the alerts of the problem itself, and of each service or group that suffers from it. Those have the labels of
 * a problem of their own, so routes and silences apply to them. The callers of a dependency change, so its own alert
 * names no service. Alertmanager notifies only of new labels, so each page after the first has the label `page`.
 */
function listAlerts({ key, group, zone, service }: Problem, state: AlertState): Labels[] {
  const labelsFor = (severity: Severity): Labels =>
    isPage(severity) && state.page ? { severity, page: String(state.page) } : { severity };
  const hasService = !/^(?:dependency|cluster)\//.test(key);
  const own = { ...labelsFor(state.severity), problem: key, service: hasService ? service : undefined, group, zone };
  // A lost zone is one alert, however many services it has.
  if (zone !== undefined || key === 'cluster/silence') return [own];
  const affected = Object.entries(state.affected).map(([affectedKey, severity]) => ({
    ...labelsFor(severity === 'none' ? 'warning' : severity),
    problem: affectedKey,
    [affectedKey.startsWith('group/') ? 'group' : 'service']: nameIn(affectedKey),
    cause: key,
  }));
  return [own, ...affected];
}

/** One alert for all problems beyond the limit. It ends when there are none. */
export const omittedAlert = ({ cluster, omittedCount, pageUrl, nowUnixMs, formatTime }: Sender): object => ({
  labels: { alertname: 'MusterProblemsOmitted', cluster, severity: 'critical' },
  annotations: { summary: formatOmitted(omittedCount) },
  startsAt: formatTime(nowUnixMs - CLOCK_SKEW_MS_MAX),
  endsAt: formatTime(nowUnixMs + (omittedCount === 0 ? -CLOCK_SKEW_MS_MAX : ALERT_LASTS_MS)),
  generatorURL: pageUrl === null ? undefined : `${pageUrl}/ui/`,
});

/** The test alert lasts long enough for Alertmanager to pass it on, which waits 30 s by default. */
export const testAlerts = (sender: Sender): object[] => [
  {
    labels: { alertname: 'MusterTrial', cluster: sender.cluster, severity: 'warning' },
    annotations: { summary: textOf([], { ...sender, pageUrl: null }) },
    endsAt: sender.formatTime(sender.nowUnixMs + 120_000),
  },
];
