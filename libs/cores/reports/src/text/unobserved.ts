/** What the figures of a service or dependency lack. */
import { formatNames, isServing, plain } from '@muster/explain';
import { dependencyKeyOf, type Member, targetNameOf } from '../addresses.js';
import type { ReportsView } from '../view.js';
import type { Totals } from '../baselines/totals.js';

interface RouteFigures {
  readonly count: number;
  readonly failed: number;
  readonly totals: Totals;
}

const LIBRARIES_MAX = 20;

const sentence = (names: readonly string[], text: (names: string) => string): string[] =>
  names.length === 0 ? [] : [text(formatNames([...new Set(names)]))];
const plainTargetsOf = (member: Member, reports: ReportsView): string[] =>
  reports.of(member)?.calls.flatMap(({ to }) => (to.startsWith('tcp:') ? to : [])) ?? [];

export const unobservedOfDependency = (key: string, members: readonly Member[], reports: ReportsView): string[] =>
  sentence(
    members.flatMap((one) =>
      isServing(one) && plainTargetsOf(one, reports).some((to) => dependencyKeyOf(to) === key) ? one.service : [],
    ),
    (names) => `The calls of ${names}: the agent does not know the driver, and sees only its connections.`,
  );

export function unobservedOfService(
  own: readonly Member[],
  reports: ReportsView,
  routes: ReadonlyMap<string, RouteFigures>,
): string[] {
  const members = own.filter(isServing);
  const namesOf = (test: (route: RouteFigures) => boolean): string[] =>
    [...routes].flatMap(([name, route]) => (test(route) ? name : []));
  return [
    ...sentence(
      members.flatMap((one) => (reports.of(one)?.durations === undefined ? one.nodeId : [])),
      (names) =>
        `No times have come from ${names}. That takes some work, and the agent of 1.2 or later inside the process.`,
    ),
    ...sentence(
      namesOf(({ totals }) => totals.n > 0 && totals.uses === undefined),
      () => 'Which route makes which call: the agent follows that on Node 24 and later.',
    ),
    ...sentence(
      members.flatMap((one) => plainTargetsOf(one, reports).map(targetNameOf)),
      (names) => `Calls to ${names}: the agent does not know the driver, and sees only its connections.`,
    ),
    ...[...new Set(members.flatMap((one) => reports.of(one)?.unobserved?.split(', ') ?? []))]
      .slice(0, LIBRARIES_MAX)
      .map((what) => `The agent cannot see ${plain(what)}.`),
    ...sentence(
      namesOf(({ count, failed, totals }) => count - failed > 2 * totals.n),
      (names) => `Most response times of ${names}: long polls, streams and transfers are counted, but not timed.`,
    ),
  ];
}
