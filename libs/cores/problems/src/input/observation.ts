/** Says what members have seen, and what they cannot see. Only this file may conclude that something is absent. */
import type * as Contracts from '@muster/contracts';
import type { CallReport, EvidenceKind, Failures } from '@muster/contracts';
import { isHandler, isReaderOf, listSubscribedDestinations, type Report } from '@muster/reports';
import { isPassedOn } from './errors.js';
import { type Facts, getFreshReport, type Watched } from './facts.js';

type WithReports = Pick<Facts, 'reports'>;

// A core takes only types from the contracts, so the limits of a heartbeat are repeated, and typed by their originals.
const CALL_TARGETS_MAX: typeof Contracts.CALL_TARGETS_MAX = 32;
const FAILING_ROUTES_MAX: typeof Contracts.FAILING_ROUTES_MAX = 8;
const SUBSCRIPTIONS_MAX: typeof Contracts.SUBSCRIPTIONS_MAX = 250;

/**
 * A fact is `absent` only if every member would have reported it. It is `unknown` if there is no member, or if one has
 * no fresh report, does not observe that evidence, or has filled the list that would hold it.
 */
export type Sighting = 'seen' | 'absent' | 'unknown';

/** Describes a fact that reports can show. */
export interface Sign {
  /** A member must observe all of these to rule the fact out. */
  readonly kinds: readonly EvidenceKind[];
  readonly isIn: (report: Report) => boolean;
  /** True if the report has no room left for the fact. */
  readonly isFull: (report: Report) => boolean;
}

export function lookFor({ kinds, isIn, isFull }: Sign, members: readonly Watched[], facts: WithReports): Sighting {
  const reports = members.map((member) => getFreshReport(member, facts));
  if (reports.some((report) => report !== undefined && isIn(report))) return 'seen';
  const rulesOut = (report: Report | undefined): boolean =>
    report !== undefined && !isFull(report) && kinds.every((kind) => report.observation.kinds.includes(kind));
  return reports.length > 0 && reports.every(rulesOut) ? 'absent' : 'unknown';
}

const hasFullRoutes = ({ routes }: Report): boolean => routes.length >= FAILING_ROUTES_MAX;

export const FAILING_OR_BLOCKED_WORK: Sign = {
  kinds: ['work', 'calls', 'unfinished', 'full-counts'],
  isIn: ({ routes, waiting }) => routes.length + waiting.length > 0,
  isFull: hasFullRoutes,
};

export const describeFailingHandler = (topic: string): Sign => ({
  kinds: ['handler-failures'],
  isIn: ({ routes }) => routes.some(({ route }) => isHandler(route) && route.endsWith(` ${topic}`)),
  isFull: hasFullRoutes,
});

/** Only calls for which work could wait count. */
export const FAILING_OR_SLOW_CALL: Sign = {
  kinds: ['calls', 'unfinished'],
  isIn: ({ calls }) =>
    calls.some(({ slow, failures, isBackground }) => !isBackground && Boolean(slow || failures?.streak)),
  isFull: ({ calls }) => calls.length >= CALL_TARGETS_MAX,
};

export const describeSubscription = (calls: CallReport): Sign => ({
  kinds: [],
  isIn: (report) => isReaderOf(calls, report),
  isFull: (report) => listSubscribedDestinations(report).length >= SUBSCRIPTIONS_MAX,
});

/** True if the heartbeats of one of the members show that it does not observe one of these kinds of evidence. */
export const isAnyBlindTo = (
  members: readonly Watched[],
  kinds: readonly EvidenceKind[],
  { reports }: WithReports,
): boolean =>
  members.some((member) => {
    const observed = reports?.findReport(member)?.observation.kinds;
    return observed !== undefined && kinds.some((kind) => !observed.includes(kind));
  });

/** True if one of the members counts its work or calls, but only a part of them. */
export const hasPartialCounts = (members: readonly Watched[], { reports }: WithReports): boolean =>
  members.some((member) => {
    const observed = reports?.findReport(member)?.observation.kinds ?? [];
    return (observed.includes('work') || observed.includes('calls')) && !observed.includes('full-counts');
  });

/** True if members that send reports may have failing or hanging work or calls that those reports do not show. */
export function mayHideTrouble(
  members: readonly Watched[],
  facts: WithReports,
  kinds = FAILING_OR_BLOCKED_WORK.kinds,
): boolean {
  const reporting = members.filter((member) => facts.reports?.findReport(member) !== undefined);
  const ofCompleteness: Sign = { ...FAILING_OR_BLOCKED_WORK, kinds, isIn: () => false };
  return reporting.length > 0 && lookFor(ofCompleteness, reporting, facts) === 'unknown';
}

/** True if calls can produce such a failure, and the members may have missed the call on which it arose. */
export const mayFailOnUnseenCall = (failures: Failures, members: readonly Watched[], facts: WithReports): boolean =>
  failures.via === undefined &&
  (isPassedOn(failures) || failures.error === undefined) &&
  isAnyBlindTo(members, ['calls', 'connections'], facts);

/**
 * True if the wait for some calls may arise in these callers, or before the server is reached. A busy process, a full
 * pool and a surge of calls are ruled out by a caller that observes them, and also by callers in several services. DNS
 * and proxies are shared by services, so only a caller that observes the steps of its calls rules them out.
 */
export function mayWaitBeforeServer(callers: readonly Watched[], facts: WithReports): boolean {
  const areAllBlindTo = (...kinds: EvidenceKind[]): boolean =>
    callers.length > 0 && callers.every((caller) => isAnyBlindTo([caller], kinds, facts));
  const isOneService = new Set(callers.map(({ service }) => service)).size === 1;
  return areAllBlindTo('connections') || (isOneService && areAllBlindTo('own-time', 'pools', 'work'));
}
