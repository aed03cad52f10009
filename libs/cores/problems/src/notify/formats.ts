/** Notifications in the formats of a webhook and of Alertmanager. */
import type { Notification, Severity } from '@muster/contracts';
import { affectedSentence, impactSentence } from '@muster/explain';
import { nameIn } from '../input/facts.js';
import { extentOf } from './escalation.js';
import type { ProblemNotification } from './notifications.js';
import {
  acknowledgedSentence,
  isTest,
  linkOf,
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
    problems: notifications.map(({ change, problem }) => ({
      change,
      ...shown(problem, sender),
      link: linkOf(problem, sender),
    })),
    omittedCount: sender.omittedCount,
  },
});

/** `active`: open problems that are repeated. Labels are an alert's identity, so one that worsens replaces its alert. */
export function alertsBody(
  notifications: readonly ProblemNotification[],
  active: readonly ProblemNotification[],
  sender: Sender,
): object[] {
  const { nowUnixMs } = sender;
  const endedAtUnixMs = nowUnixMs - CLOCK_SKEW_MS_MAX;
  const repeated = active.filter(
    ({ problem }) => !notifications.some((one) => one.problem.key === problem.key && one.change !== 'closed'),
  );
  const alerts = [...notifications, ...repeated].flatMap((notification) =>
    subjectsOf(notification).flatMap(({ labels, before, now }) => {
      const remarks = [standInSentence(notification), acknowledgedSentence(notification)];
      const alert = { problem: shown(notification.problem, sender), remarks, labels };
      return [
        ...(before !== undefined && before !== now
          ? [{ ...alert, severity: before, endsAtUnixMs: endedAtUnixMs }]
          : []),
        ...(now === undefined ? [] : [{ ...alert, severity: now, endsAtUnixMs: nowUnixMs + ALERT_LASTS_MS }]),
      ];
    }),
  );
  // Of two alerts with the same labels, the later one counts.
  return alerts
    .sort((a, b) => a.endsAtUnixMs - b.endsAtUnixMs)
    .map(({ problem, remarks, labels, severity, endsAtUnixMs }) => ({
      labels: { alertname: 'MusterProblem', cluster: sender.cluster, severity, ...labels },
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

interface Subject {
  readonly labels: Readonly<Record<string, string | undefined>>;
  /** The severity of its alert so far, and from now on. */
  readonly before: Severity | undefined;
  readonly now: Severity | undefined;
}

/**
 * The problem itself, and each service or group that suffers from it. Those have the labels of a problem of their
 * own, so routes and silences apply to them. The callers of a dependency change, so its own alert names no service.
 */
function subjectsOf({ change, problem, lastSent, audience = [] }: ProblemNotification): Subject[] {
  const { key, group, zone, severity } = problem;
  const service = /^(?:dependency|cluster)\//.test(key) ? undefined : problem.service;
  const unlessClosed = (now: Severity): Severity | undefined => (change === 'closed' ? undefined : now);
  const before = lastSent?.severity ?? severity;
  const own = {
    labels: { problem: key, service, group, zone },
    before,
    now: unlessClosed(change === 'worsened' && severity === 'critical' ? severity : before),
  };
  // A lost zone is one alert, however many services it has.
  if (zone !== undefined || key === 'cluster/silence') return [own];
  const affected = Object.entries(extentOf(problem, audience, lastSent?.extent).affected).map(([of, now]): Subject => {
    const sentSeverity = lastSent?.extent?.affected[of];
    return {
      labels: { problem: of, [of.startsWith('group/') ? 'group' : 'service']: nameIn(of), cause: key },
      before: sentSeverity === 'none' ? 'warning' : sentSeverity,
      now: unlessClosed(now === 'none' ? 'warning' : now),
    };
  });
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
