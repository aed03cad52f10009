/** Notifications in the formats of a webhook and of Alertmanager. */
import type { Notification } from '@muster/contracts';
import type { ProblemNotification } from './notifications.js';
import { isTrial, linkOf, type Sender, shown, spellOmitted, textOf } from './text.js';

/** Alertmanager ends an alert that is not repeated within this time. It is longer than most losses of the majority. */
const ALERT_LASTS_MS = 15 * 60_000;
/** Alertmanager ignores an early end that is still ahead by its own clock, so an end is dated back by this much. */
const CLOCK_SKEW_MS_MAX = 60_000;

export const webhookBody = (notifications: readonly ProblemNotification[], sender: Sender): Notification => ({
  type: isTrial(notifications, sender) ? 'notification.trial' : 'problems.changed',
  timestamp: sender.spellTime(sender.nowUnixMs),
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
  const alerts = [...notifications, ...repeated].flatMap(({ change, problem, lastSent }) => {
    const before = lastSent?.severity ?? problem.severity;
    if (change === 'closed') return [{ problem, severity: before, endsAtUnixMs: endedAtUnixMs }];
    const firing = { problem, severity: before, endsAtUnixMs: nowUnixMs + ALERT_LASTS_MS };
    return change === 'worsened' && problem.severity === 'critical'
      ? [
          { ...firing, endsAtUnixMs: endedAtUnixMs },
          { ...firing, severity: problem.severity },
        ]
      : [firing];
  });
  // Of two alerts with the same labels, the later one counts.
  return alerts
    .sort((a, b) => a.endsAtUnixMs - b.endsAtUnixMs)
    .map(({ problem, severity, endsAtUnixMs }) => {
      const { key, title, reason, advice, service, group, zone, openedAtUnixMs } = shown(problem, sender);
      return {
        labels: { alertname: 'MusterProblem', cluster: sender.cluster, problem: key, severity, service, group, zone },
        annotations: { summary: title, description: `${reason} What to do: ${advice}`.trim() },
        startsAt: sender.spellTime(Math.min(openedAtUnixMs, endsAtUnixMs)),
        endsAt: sender.spellTime(endsAtUnixMs),
        generatorURL: linkOf(problem, sender) ?? undefined,
      };
    });
}

/** One alert for all problems beyond the limit. It ends when there are none. */
export const omittedAlert = ({ cluster, omittedCount, pageUrl, nowUnixMs, spellTime }: Sender): object => ({
  labels: { alertname: 'MusterProblemsOmitted', cluster, severity: 'critical' },
  annotations: { summary: spellOmitted(omittedCount) },
  startsAt: spellTime(nowUnixMs - CLOCK_SKEW_MS_MAX),
  endsAt: spellTime(nowUnixMs + (omittedCount === 0 ? -CLOCK_SKEW_MS_MAX : ALERT_LASTS_MS)),
  generatorURL: pageUrl === null ? undefined : `${pageUrl}/ui/`,
});

/** It lasts long enough for Alertmanager to pass it on, which waits 30 s by default. */
export const trialAlerts = (sender: Sender): object[] => [
  {
    labels: { alertname: 'MusterTrial', cluster: sender.cluster, severity: 'warning' },
    annotations: { summary: textOf([], { ...sender, pageUrl: null }) },
    endsAt: sender.spellTime(sender.nowUnixMs + 120_000),
  },
];
