/**
 * This file finds the topics and patterns on which messages wait for a reply, although no member subscribes to them.
 * Their senders name them only while replies are missing.
 */
import type { CallReport } from '@muster/contracts';
import { DESTINATION, type Member } from './addresses.js';
import { isReaderOf } from './destinations.js';
import { WINDOW_MS } from '../ledger/window.js';
import { STOPPED } from '../policy/index.js';
import { copyCalls, type Target } from './targets.js';
import type { Report, ReportsView } from '../view.js';

export type Destination = NonNullable<CallReport['destination']>;

/** True if a member that has not left subscribes to the destination of these messages. It may be down. */
export function isSubscribed(calls: CallReport, members: readonly Member[], reports: ReportsView): boolean {
  const isPresent = ({ status, isReplaced }: Member): boolean => status !== 'LEFT' && isReplaced !== true;
  return members.some((member) => isPresent(member) && isReaderOf(calls, reports.findReport(member)));
}

/** True if NestJS or NATS has answered that the pattern has no handler. */
export const lacksHandler = ({ failures }: CallReport): boolean =>
  /There (?:is no matching message handler|are no subscribers listening)/.test(failures?.error ?? '');

/** Any other error reply shows that somebody reads, so it does not count. */
const awaitsNamedReply = (call: CallReport): boolean =>
  call.destination !== undefined &&
  (call.overdue !== undefined || call.failures?.class === 'timeout' || lacksHandler(call));

/**
 * True if the sender has stopped sending there, which is one of the two repairs. A pause in its traffic is none, so its
 * work must go on, and no route may still be in a streak of failures on that destination.
 */
function isAbandoned({ to, overdue, failures }: CallReport, { calls, requests, routes }: Report): boolean {
  if (overdue !== undefined || failures === undefined || failures.lastMs < WINDOW_MS) return false;
  const missingCount = (failures.streak * failures.lastMs) / Math.max(WINDOW_MS, failures.streakMs - failures.lastMs);
  const isRouteFailing = routes.some((route) => route.failures.via === to && route.failures.streak > 0);
  const isWorking = requests.count > 0 || calls.some(({ n, isBackground }) => n > 0 && !isBackground);
  return missingCount >= STOPPED.missing && isWorking && !isRouteFailing;
}

/** Makes a target of each such destination that is not among the `known` targets through a former receiver. */
export function listUnreadTargets(
  members: readonly Member[],
  reports: ReportsView,
  known: readonly Target[],
): Target[] {
  const named = members.flatMap((member) => {
    const isGone = member.status === 'LEFT' || member.status === 'DOWN' || member.isReplaced === true;
    const report = isGone ? undefined : reports.findReport(member);
    const calls =
      report?.isStale === false
        ? report.calls.filter((call) => awaitsNamedReply(call) && !isAbandoned(call, report))
        : [];
    return calls.map((call) => copyCalls(member, call, undefined));
  });
  if (named.length === 0) return [];
  const resolved = new Set(known.flatMap(({ calls, excused }) => [...calls, ...excused].map(({ to }) => to)));
  return [...Map.groupBy(named, ({ to }) => to)].flatMap(([url, calls]): Target | [] => {
    const [first] = calls;
    if (first?.destination === undefined || resolved.has(url) || isSubscribed(first, members, reports)) return [];
    const { name, isTopic } = first.destination;
    const kind = isTopic ? 'topic' : 'pattern';
    const naming = { key: `dependency/${kind}:${name}`, name: `the ${kind} ${name}`, scheme: DESTINATION, place: url };
    return { ...naming, service: null, calls, excused: [], failing: [] };
  });
}
