/**
 * This file describes the gaps in the figures of a service or dependency, which are things that
 * the agents cannot observe.
 */
import { formatNames, isServing, plain } from '@muster/explain';
import { buildDependencyKey, type Member, formatTargetName } from '../addresses.js';
import type { Totals } from '../baselines/totals.js';
import type { ReportsView } from '../view.js';

interface RouteFigures {
  readonly count: number;
  readonly failed: number;
  readonly totals: Totals;
}

const LIBRARIES_MAX = 20;

/** Builds one sentence about the given names. If there are no names, there is no sentence, and the list is empty. */
const describeIfAny = (names: readonly string[], buildSentence: (names: string) => string): string[] =>
  names.length === 0 ? [] : [buildSentence(formatNames([...new Set(names)]))];

const listPlainTcpUrls = (member: Member, reports: ReportsView): string[] =>
  (reports.findReport(member)?.calls ?? []).map(({ to }) => to).filter((url) => url.startsWith('tcp:'));

export function describeDependencyGaps(key: string, members: readonly Member[], reports: ReportsView): string[] {
  const usesUnknownDriver = (member: Member): boolean =>
    listPlainTcpUrls(member, reports).some((url) => buildDependencyKey(url) === key);
  const services = members
    .filter((member) => isServing(member) && usesUnknownDriver(member))
    .map(({ service }) => service);
  return describeIfAny(
    services,
    (names) => `The calls of ${names}: the agent does not know the driver, and sees only its connections.`,
  );
}

export function describeServiceGaps(
  serviceMembers: readonly Member[],
  reports: ReportsView,
  routes: ReadonlyMap<string, RouteFigures>,
): string[] {
  const members = serviceMembers.filter(isServing);
  const listRoutes = (isMatch: (route: RouteFigures) => boolean): string[] =>
    [...routes].filter(([, route]) => isMatch(route)).map(([name]) => name);
  const membersWithoutTimes = members.filter((member) => reports.findReport(member)?.durations === undefined);
  const untracedRoutes = listRoutes(({ totals }) => totals.n > 0 && totals.uses === undefined);
  const targetsWithUnknownDriver = members.flatMap((member) => listPlainTcpUrls(member, reports).map(formatTargetName));
  const unseenLibraries = new Set(
    members.flatMap((member) => reports.findReport(member)?.unobserved?.split(', ') ?? []),
  );
  const mostlyUntimedRoutes = listRoutes(({ count, failed, totals }) => count - failed > 2 * totals.n);
  return [
    ...describeIfAny(
      membersWithoutTimes.map(({ nodeId }) => nodeId),
      (names) =>
        `No times have come from ${names}. That takes some work, and the agent of 1.2 or later inside the process.`,
    ),
    ...describeIfAny(
      untracedRoutes,
      () => 'Which route makes which call: the agent follows that on Node 24 and later.',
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
