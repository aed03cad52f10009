/**
 * Formats notifications as alerts for Alertmanager. A problem has one alert for itself, and one for each service or
 * group that it affects. Each alert fires once for each of its owners, because routes on Kubernetes match one namespace
 * or team. Alertmanager identifies an alert by its labels. When the labels of a problem change, the message therefore
 * ends the alerts with the old labels, and fires alerts with the new labels.
 */
import type { Problem, Severity } from '@muster/contracts';
import { formatLostWork, impactSentence } from '@muster/explain';
import { extractKeyName } from '../input/facts.js';
import { isPage } from '../severity/severity.js';
import { readPageNumber } from '../state/last-sent.js';
import { type Extent, isSameProblem, type NotificationLogEntry, type OwnersByKey } from '../state/problem-state.js';
import { buildCommandFields } from './command-fields.js';
import { computeExtent, computeOwners, computePageNumber, listAttemptedPages } from './log-entry.js';
import type { ProblemNotification } from './notification.js';
import { listOwnersOf } from './owners.js';
import {
  buildProblemLink,
  formatAcknowledgement,
  formatAffected,
  formatNewSymptom,
  formatOmitted,
  formatStandIn,
  formatTeamLink,
  formatTestSummary,
  listAdviceLines,
  listTeamLinks,
  prepareForReceiver,
  type Sender,
} from './text.js';

/**
 * Alertmanager ends an alert that is not repeated within this time. The time is long enough that alerts survive most
 * periods in which the coordinators have no majority.
 */
const ALERT_LASTS_MS = 15 * 60_000;
/** The end of an alert is dated back by this much, so that it takes effect even if Alertmanager's clock is behind. */
const CLOCK_SKEW_MS_MAX = 60_000;
/** A test alert lasts this long, because Alertmanager by default waits 30 s before it passes an alert on. */
const TEST_ALERT_LASTS_MS = 120_000;

type Labels = Readonly<Record<string, string | undefined>>;

/** The changeable properties of a problem that determine the labels of its alerts. */
interface AlertState {
  readonly severity: Severity;
  readonly page: number | undefined;
  readonly affected: Extent['affected'];
  readonly owners: OwnersByKey | undefined;
}

interface Alert {
  readonly notification: ProblemNotification;
  readonly labels: Labels;
  readonly endsAtUnixMs: number;
}

/**
 * Builds the list of alerts for one request to Alertmanager. `active` holds the open problems that were sent before.
 * Their alerts are repeated, so that they do not expire.
 */
export function alertsBody(
  notifications: readonly ProblemNotification[],
  active: readonly ProblemNotification[],
  sender: Sender,
): object[] {
  const unchanged = active.filter(
    ({ problem }) => !notifications.some((changed) => isSameProblem(changed.problem, problem)),
  );
  const alerts = [...notifications, ...unchanged].flatMap((notification) => listAlerts(notification, sender));
  // Ended alerts are listed before firing alerts, because Alertmanager keeps only the later one if two
  // alerts have the same labels.
  return alerts.sort((a, b) => a.endsAtUnixMs - b.endsAtUnixMs).map((alert) => formatAlert(alert, sender));
}

/** Lists the alerts that fire after this notification, and the alerts that may have fired before and must now end. */
function listAlerts(notification: ProblemNotification, { nowUnixMs }: Sender): Alert[] {
  const { change, problem, lastSent } = notification;
  const firing = change === 'closed' ? [] : listLabelSets(problem, computeAlertState(notification));
  const earlierStates = [...(lastSent ? [readAlertState(lastSent)] : []), ...listAttemptedStates(notification)];
  const earlier = earlierStates.flatMap((state) => listLabelSets(problem, state));
  const ended = new Map(earlier.map((labels) => [JSON.stringify(labels), labels]));
  for (const labels of firing) ended.delete(JSON.stringify(labels));
  return [
    ...Array.from(ended.values(), (labels) => ({ notification, labels, endsAtUnixMs: nowUnixMs - CLOCK_SKEW_MS_MAX })),
    ...firing.map((labels) => ({ notification, labels, endsAtUnixMs: nowUnixMs + ALERT_LASTS_MS })),
  ];
}

/** As in a chat, the impact and the next step come before the details. */
function describeAlert(notification: ProblemNotification, sender: Sender): string {
  const problem = prepareForReceiver(notification.problem, sender);
  const lines = [
    sender.hasReasons && notification.change === 'worsened' && formatNewSymptom(notification),
    formatLostWork(problem),
    impactSentence(problem),
    formatAffected(problem),
    ...listAdviceLines(problem.advice),
    problem.reason && `Details: ${problem.reason}`,
    formatStandIn(notification),
    formatAcknowledgement(notification),
    ...listTeamLinks(problem, sender).map(formatTeamLink),
  ];
  return lines.filter(Boolean).join('\n');
}

/** A link named `runbook` becomes `runbook_url`, which is the annotation that Grafana and many templates look for. */
const buildLinkFields = (problem: Problem, sender: Sender): Record<string, string> =>
  Object.fromEntries(
    listTeamLinks(problem, sender).map(({ name, url }) => [`${name.toLowerCase().replace(/\W/g, '_')}_url`, url]),
  );

function formatAlert({ notification, labels, endsAtUnixMs }: Alert, sender: Sender): object {
  const { problem } = notification;
  return {
    labels: { alertname: 'MusterProblem', cluster: sender.cluster, ...labels },
    annotations: {
      summary: problem.title,
      description: describeAlert(notification, sender),
      ...buildCommandFields(problem.advice),
      ...buildLinkFields(problem, sender),
    },
    startsAt: sender.formatTime(Math.min(problem.openedAtUnixMs, endsAtUnixMs)),
    endsAt: sender.formatTime(endsAtUnixMs),
    generatorURL: buildProblemLink(problem, sender) ?? undefined,
  };
}

const readAlertState = (entry: NotificationLogEntry): AlertState => ({
  severity: entry.severity,
  page: readPageNumber(entry),
  affected: entry.extent?.affected ?? {},
  owners: entry.owners,
});

/**
 * Lists the alert states that unconfirmed attempts may have left at Alertmanager. The log does not record every such
 * attempt, so for a closing the list covers both severities, all affected services and all owners.
 */
function listAttemptedStates(notification: ProblemNotification): AlertState[] {
  const { change, problem, unconfirmed } = notification;
  if (unconfirmed === undefined) return [];
  const attempted = readAlertState(unconfirmed);
  if (change !== 'closed') return [attempted];
  const keys = [...Object.keys(attempted.affected), ...(problem.affected ?? []).map(({ key }) => key)];
  const buildState = (severity: Severity, page?: number): AlertState => ({
    owners: attempted.owners,
    severity,
    page,
    affected: Object.fromEntries(keys.map((key) => [key, severity])),
  });
  const pages = [0, ...listAttemptedPages(unconfirmed)];
  const states = [buildState('warning'), ...pages.map((page) => buildState('critical', page))];
  return [...states, ...states.map((state) => ({ ...state, owners: computeOwners(notification) }))];
}

/** Returns the alert state that holds once this notification has arrived. */
function computeAlertState(notification: ProblemNotification): AlertState {
  const { change, problem, lastSent, audience = [], decision } = notification;
  const announcesSeverity = decision === 'improvement' || (change !== 'reminder' && isPage(problem.severity));
  return {
    severity: lastSent === null || announcesSeverity ? problem.severity : lastSent.severity,
    page: computePageNumber(notification),
    affected: computeExtent(notification, audience).affected,
    owners: computeOwners(notification),
  };
}

/**
 * Lists the labels for the problem's own alert, and for one alert per affected service or group. An affected service
 * gets the same labels as if it had a problem of its own, so that Alertmanager's routes and silences for it apply.
 */
function listLabelSets({ key, group, zone, service }: Problem, state: AlertState): Labels[] {
  // The alert of a dependency or of the cluster names no service, because the services that suffer from it can change.
  const namesService = !/^(?:dependency|cluster)\//.test(key);
  const repeatForOwners = (labels: Labels, ownedKey: string): Labels[] =>
    listOwnersOf(state.owners, ownedKey).map(({ namespace, team }) => ({ ...labels, namespace, team }));
  const problemLabels = repeatForOwners(
    {
      ...buildSeverityLabels(state.severity, state.page),
      problem: key,
      service: namesService ? service : undefined,
      group,
      zone,
    },
    key,
  );
  // The loss of a zone or of the whole cluster is a single alert for each owner, however many services are affected.
  if (zone !== undefined || key === 'cluster/silence') return problemLabels;
  const affectedLabels = Object.entries(state.affected).flatMap(([affectedKey, severity]) =>
    repeatForOwners(
      {
        ...buildSeverityLabels(severity === 'none' ? 'warning' : severity, state.page),
        problem: affectedKey,
        [affectedKey.startsWith('group/') ? 'group' : 'service']: extractKeyName(affectedKey),
        cause: key,
      },
      affectedKey,
    ),
  );
  return [...problemLabels, ...affectedLabels];
}

/**
 * Every page after the first gets the extra label `page`, because Alertmanager notifies people
 * only when labels are new.
 */
const buildSeverityLabels = (severity: Severity, page: number | undefined): Labels =>
  isPage(severity) && page ? { severity, page: String(page) } : { severity };

/**
 * Builds the single alert that stands for all problems beyond the limit of open problems. It ends when there are none.
 */
export const omittedAlert = ({ cluster, owner, omittedCount, pageUrl, nowUnixMs, formatTime }: Sender): object => ({
  labels: { alertname: 'MusterProblemsOmitted', cluster, severity: 'critical', ...owner },
  annotations: { summary: formatOmitted(omittedCount) },
  startsAt: formatTime(nowUnixMs - CLOCK_SKEW_MS_MAX),
  endsAt: formatTime(nowUnixMs + (omittedCount === 0 ? -CLOCK_SKEW_MS_MAX : ALERT_LASTS_MS)),
  generatorURL: pageUrl === null ? undefined : `${pageUrl}/ui/`,
});

export const testAlerts = (sender: Sender): object[] => [
  {
    labels: { alertname: 'MusterTrial', cluster: sender.cluster, severity: 'warning', ...sender.owner },
    annotations: { summary: formatTestSummary(sender) },
    endsAt: sender.formatTime(sender.nowUnixMs + TEST_ALERT_LASTS_MS),
  },
];
