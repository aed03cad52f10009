/** What only the usual outcomes show: a small lasting rise of failures, successes that vanish, and traffic that does. */
import {
  ALL_ROUTES,
  CLEAR_SHARE,
  failedShareOf,
  FAILURES_MIN,
  isInTotals,
  isRequest,
  isTarget,
  type Outcomes,
  type Rise,
  sumOf,
} from '@muster/reports';
import { freshReportOf, timeOf } from '../input/facts.js';
import type { Context, Service } from '../topology/topology.js';
import { ofVersion } from './of-members.js';
import { type AbsentSymptom, ANY_ROUTE, type RejectedSymptom, type RiseSymptom } from './symptom.js';

/** A few routes show the cause. */
const ROUTES_MAX = 8;

export function ofRises(service: Service, context: Context): RiseSymptom[] {
  const { facts, past } = context;
  const baselines = facts.reports?.baselines.get(service.name);
  if (baselines === undefined || service.servingCount === 0) return [];
  const { key } = service;
  const ofAll = baselines.outcomes.all.failures.rise;
  const blamedRoutes = ofVersion(service, context).map(({ rollout }) => rollout.blame.route);
  const isBlamed = (route: string): boolean => blamedRoutes.some((blamed) => blamed === route || blamed === ALL_ROUTES);
  // Requests that are spread over many routes are too few on each.
  const riseOf = (name: string, { failures }: Outcomes): Rise | undefined => {
    const { rise, recent, usualShare } = failures;
    if (rise?.isLasting) return rise;
    // A route that was reported for its last seconds stays so while its failures go on, also between two of them.
    const isFollowed = isRequest(name) && (past.isReported(key, name) || isBlamed(name));
    const isOwnError = !failures.latestError?.via && !failures.leading?.via;
    // All requests together show the end of the failures sooner than a quiet route does.
    const isOver = isInTotals(name) && baselines.outcomes.all.failures.isCalm;
    const ongoing = isFollowed && isOwnError && !isOver ? failures.ongoing : undefined;
    if (ongoing !== undefined || ofAll === undefined || !isInTotals(name)) return ongoing ?? rise;
    const isPart =
      failures.isFailingWithin(ofAll.ms) &&
      recent.failed >= FAILURES_MIN &&
      failedShareOf(recent) >= usualShare + failedShareOf(ofAll) / 2;
    return isPart ? { ...ofAll, ...recent, usualShare } : rise;
  };
  const hasCandidates = ofAll !== undefined || past.open.has(key) || blamedRoutes.length > 0;
  return (hasCandidates ? [...baselines.series.values()] : baselines.outcomes.unusual)
    .flatMap(({ name: route, outcomes }): RiseSymptom | [] => {
      const rise = isTarget(route) ? undefined : riseOf(route, outcomes);
      const failures = outcomes.failures.leading;
      // Where most fails, the last seconds show it, and they show its end sooner.
      if (rise === undefined || failures === undefined || failedShareOf(rise) > 1 / 2) return [];
      const sinceUnixMs = timeOf(Math.min(rise.ms, ofAll?.ms ?? Infinity), facts);
      return { kind: 'rise', key, service, route, rise, failures, isMaterial: rise.isLasting, sinceUnixMs };
    })
    .sort((a, b) => b.rise.failed - a.rise.failed)
    .slice(0, ROUTES_MAX);
}

export function ofRejections(service: Service, { facts }: Context): RejectedSymptom[] {
  const ofService = facts.reports?.baselines.get(service.name)?.outcomes;
  if (ofService === undefined || service.servingCount === 0) return [];
  return [{ name: ANY_ROUTE, outcomes: ofService.all }, ...ofService.unusual]
    .flatMap(({ name: route, outcomes }): RejectedSymptom | [] => {
      const rejection = outcomes.answers?.rejection;
      const status = rejection && ofService.statusOf(outcomes, rejection);
      if (rejection === undefined || status === undefined) return [];
      const [isMaterial, sinceUnixMs] = [rejection.isLasting, timeOf(rejection.sinceMs, facts)];
      return { kind: 'rejected', key: service.key, service, route, status, rejection, isMaterial, sinceUnixMs };
    })
    .sort((a, b) => b.rejection.expected / b.rejection.sinceMs - a.rejection.expected / a.rejection.sinceMs)
    .slice(0, ROUTES_MAX);
}

/** Material only at an entry. The members that call another service would notice if they could not reach it. */
export function ofAbsence(service: Service, context: Context): AbsentSymptom[] {
  const { facts, topology } = context;
  const baselines = facts.reports?.baselines.get(service.name);
  const absence = baselines?.outcomes.traffic.absence;
  if (baselines === undefined || absence === undefined || service.servingCount === 0) return [];
  // A request counts when it ends.
  if (service.expected.some((one) => freshReportOf(one, facts)?.waiting.some(({ route }) => isRequest(route))))
    return [];
  const own = fromOutsideOf(service, context);
  const isEntry = own > usualCountOf(baselines.outcomes.all) / 2;
  const share = isEntry ? own / sumOf(topology.services, (one) => fromOutsideOf(one, context)) : 0;
  const [isMaterial, sinceUnixMs] = [
    isEntry && absence.isLasting && (absence.isDayKnown || share >= CLEAR_SHARE),
    timeOf(absence.sinceMs, facts),
  ];
  return [{ kind: 'absent', key: service.key, service, absence, isEntry, share, isMaterial, sinceUnixMs }];
}

const usualCountOf = ({ failures }: Outcomes): number => failures.state.usual.count;

/** About a day's requests, without those of members. */
function fromOutsideOf(service: Service, { facts, topology }: Context): number {
  const series = [...(facts.reports?.baselines.get(service.name)?.series.values() ?? [])];
  const requests = sumOf(series, ({ name, outcomes }) => (isRequest(name) ? usualCountOf(outcomes) : 0));
  return Math.max(0, requests - sumOf([...topology.usualCallersOf(service).values()], (count) => count));
}
