/**
 * This file describes the gaps in the figures of a service or dependency, which are things that
 * the agents cannot observe.
 */
import type { EvidenceKind } from '@muster/contracts';
import { nameUncounted } from '@muster/counting';
import { formatNames, formatShare, plain } from '@muster/explain';
import { takersOf } from '@muster/membership';
import {
  buildDependencyKey,
  isUncountedWork,
  type Member,
  formatTargetName,
  type Totals,
  type ReportsView,
} from '@muster/reports';

interface RouteFigures {
  readonly count: number;
  readonly failed: number;
  readonly totals: Totals;
}

const LIBRARIES_MAX = 20;
const UNCOUNTED_SHOWN_MAX = 8;

/** Each sentence says what is missing if members count their work, but do not observe that kind of evidence. */
const GAPS: Readonly<Record<Exclude<EvidenceKind, 'work'>, (names: string) => string>> = {
  calls: (names) => `The outgoing calls of ${names}.`,
  unfinished: (names) => `Work and calls that hang on ${names}: they are counted only when they end.`,
  pools: (names) => `Waits for a pool of connections on ${names}.`,
  'own-time': (names) => `How much of a response time is spent computing on ${names}.`,
  connections: (names) => `Whether a call of ${names} fails in DNS, at a proxy or at its server.`,
  'caught-errors': (names) => `Errors that are caught or only logged on ${names}.`,
  'handler-failures': (names) => `Some failures of message handlers on ${names}, if it has any.`,
  'full-counts': (names) => `A part of the work of ${names}: the counts are those of a sample.`,
  'prompt-reports': (names) => `The last few seconds of ${names}: the reports come late.`,
};

/** Builds one sentence about the given names. If there are no names, there is no sentence, and the list is empty. */
const describeIfAny = (names: readonly string[], buildSentence: (names: string) => string): string[] =>
  names.length === 0 ? [] : [buildSentence(formatNames([...new Set(names)]))];

const listPlainTcpUrls = (member: Member, reports: ReportsView): string[] =>
  (reports.findReport(member)?.calls ?? []).map(({ to }) => to).filter((url) => url.startsWith('tcp:'));

export function describeDependencyGaps(key: string, members: readonly Member[], reports: ReportsView): string[] {
  const usesUnknownDriver = (member: Member): boolean =>
    listPlainTcpUrls(member, reports).some((url) => buildDependencyKey(url) === key);
  const services = takersOf(members)
    .filter(usesUnknownDriver)
    .map(({ service }) => service);
  return describeIfAny(
    services,
    (names) => `The calls of ${names}: the agent does not know the driver, and sees only its connections.`,
  );
}

function describeDeclaredGaps(members: readonly Member[], reports: ReportsView): string[] {
  return Object.entries(GAPS).flatMap(([kind, buildSentence]) => {
    const lacking = members.filter((member) => {
      const kinds = reports.findReport(member)?.observation.kinds ?? [];
      return kinds.includes('work') && !kinds.includes(kind);
    });
    return describeIfAny(
      lacking.map(({ nodeId }) => nodeId),
      buildSentence,
    );
  });
}

/** Says which work of a service may fail unnoticed. Returns undefined if its members know of none. */
export function describeUncountedWork(members: readonly Member[], reports: ReportsView): string | undefined {
  const sentences = [describeMissingWork(members, reports), describeUnknownOutcomes(members, reports)];
  return sentences.filter(Boolean).join(' ') || undefined;
}

function describeUnknownOutcomes(members: readonly Member[], reports: ReportsView): string | undefined {
  const recent = reports.baselines.get(members[0]?.service ?? '')?.ledger.unknown.recent;
  if (recent === undefined) return undefined;
  const routes = formatNames(recent.routes.map((route) => plain(route)));
  return `The outcome of ${formatShare(recent.share)} of its recent work is unknown (${routes}). Muster sees that work end, but not how, so it may fail unnoticed.`;
}

function describeMissingWork(members: readonly Member[], reports: ReportsView): string | undefined {
  const uncounted = takersOf(members).flatMap((member) => reports.findReport(member)?.observation.uncounted ?? []);
  const phrases = [...new Set(uncounted.map((work) => plain(nameUncounted(work))))].slice(0, UNCOUNTED_SHOWN_MAX);
  const caught = reports.baselines.get(members[0]?.service ?? '')?.errors.listCaught(reports.nowMs) ?? [];
  if (caught.some(({ of, isEstablished }) => isEstablished && isUncountedWork(of)))
    phrases.push('the work behind a new error that the service is logging');
  if (phrases.length === 0) return undefined;
  return `Muster cannot see ${phrases.join(', or ')}. The figures leave that work out, and it may fail unnoticed.`;
}

export const listUncountedWork = (
  members: readonly Member[],
  reports: ReportsView,
): { service: string; text: string }[] =>
  [...Map.groupBy(members, ({ service }) => service)].flatMap(([service, ofService]) => {
    const text = describeUncountedWork(ofService, reports);
    return text === undefined ? [] : [{ service, text }];
  });

export function describeServiceGaps(
  serviceMembers: readonly Member[],
  reports: ReportsView,
  routes: ReadonlyMap<string, RouteFigures>,
): string[] {
  const members = takersOf(serviceMembers);
  const listRoutes = (isMatch: (route: RouteFigures) => boolean): string[] =>
    [...routes].filter(([, route]) => isMatch(route)).map(([name]) => name);
  const membersWithoutTimes = members.filter((member) => reports.findReport(member)?.durations === undefined);
  const untracedRoutes = listRoutes(({ totals }) => totals.n > 0 && totals.uses === undefined);
  const targetsWithUnknownDriver = members.flatMap((member) => listPlainTcpUrls(member, reports).map(formatTargetName));
  const unseenLibraries = new Set(
    members.flatMap((member) => reports.findReport(member)?.unobserved?.split(', ') ?? []),
  );
  const mostlyUntimedRoutes = listRoutes(({ count, failed, totals }) => count - failed > 2 * totals.n);
  const areAllNode = members.every((member) => (reports.findReport(member)?.observation.runtime ?? 'node') === 'node');
  return [
    ...describeDeclaredGaps(members, reports),
    ...describeIfAny(
      membersWithoutTimes.map(({ nodeId }) => nodeId),
      (names) =>
        `No times have come from ${names}. That takes some work, and ${areAllNode ? 'the agent inside the process' : 'a sender that observes it'}.`,
    ),
    ...describeIfAny(
      untracedRoutes,
      () => `Which route makes which call${areAllNode ? ': the agent follows that on Node 24 and later' : ''}.`,
    ),
    ...describeIfAny(
      targetsWithUnknownDriver,
      (names) => `Calls to ${names}: the agent does not know the driver, and sees only its connections.`,
    ),
    ...[...unseenLibraries].slice(0, LIBRARIES_MAX).map((library) => `The agent cannot see ${plain(library)}.`),
    ...describeIfAny(
      mostlyUntimedRoutes,
      (names) => `Most response times of ${names}: long polls, streams and transfers are counted, but not timed.`,
    ),
  ];
}
