/**
 * Decides which symptoms a problem lists, and gives each an id.
 *
 * A new id causes a notification, and silences match by id. One fault must therefore keep its id while it lasts, and
 * two faults must have different ids. The traits of a cause say which id it gets, unless that depends on the evidence.
 */
import type { ProblemSymptom } from '@muster/contracts';
import { classifyFailure, FAILURES_MIN, findCommonestFailure, identifyError, isGraphqlField } from '@muster/reports';
import { identifyBug, isDefect, findErrorPlace } from '../input/errors.js';
import { ROUTES_MAX, SYMPTOMS_MAX } from '../input/limits.js';
import { hashId, type Past } from '../input/past.js';
import type { Cause, CauseOf } from '../links/cause.js';
import { groupByRoute } from '../links/own-work.js';
import { type CauseKind, getTraits, type KindsFromEvidence } from '../links/traits.js';
import type { RatedIncident } from '../severity/severity.js';
import { classifyClientFault } from '../symptoms/of-calls.js';
import { countRouteFailures } from '../symptoms/of-work.js';
import { ANY_ROUTE, type LossSymptom, type WorkSymptom } from '../symptoms/loss.js';
import { filterByKind } from '../symptoms/symptom.js';
import { groupByError } from './of-hidden.js';
import type { ListedSymptom, Origins, SymptomSubject } from './verdict.js';

/** Holds what the rules know about the incident whose symptoms they list. */
interface Listing {
  /** Holds the symptoms that this incident's open problem already lists. */
  readonly listedBefore: readonly Omit<ProblemSymptom, 'title'>[];
  /** If true, at least half of the requests of the incident's own service fail. */
  readonly isMostFailing: boolean;
}

type ListRule<Kind extends CauseKind> = (cause: CauseOf<Kind>, listing: Listing) => ListedSymptom[];

const LIST_RULES: { readonly [Kind in KindsFromEvidence<'listedAs'>]: ListRule<Kind> } = {
  work: listRoutes,
  version: listRoutes,
  rise: (cause) => (cause.isUnknown ? [] : [buildSymptom('server', { kind: 'cause', cause })]),
  rejected: listRejections,
  caught: (cause) =>
    groupByError(cause.symptoms).map((symptoms) =>
      buildSymptom(identifyError(symptoms[0].caught.counted), { kind: 'loss', symptoms }),
    ),
  dry: listSeries,
  'dead-letters': listSeries,
  unused: listSeries,
  client: (cause) =>
    cause.symptoms.map((client) => buildSymptom(classifyClientFault(client), { kind: 'cause', cause })),
};

/** Failures of these classes hit the whole process, so they have one id on whichever route they occur. */
const PROCESS_WIDE_CLASSES: ReadonlySet<string> = new Set(['pool', 'local', 'starved', 'disk']);

export const joinBugAndRoute = (bugId: string, routeId: string): string => `${bugId}-${routeId}`;
export const extractBugId = (symptomId: string): string => symptomId.split('-')[0] ?? '';

export function listSymptoms(incident: RatedIncident, origins: Origins, past: Past): ListedSymptom[] {
  const listing = {
    listedBefore: past.findProblem(incident.key)?.symptoms ?? [],
    isMostFailing: (incident.ratings.get(incident.key)?.harm.failedShare ?? 0) >= 1 / 2,
  };
  const symptoms = incident.causes.flatMap((cause) => listCause(cause, listing));
  // A problem that spreads to a second environment gets a new symptom, because the first message
  // may have named only staging.
  if (origins.nodeIdsByOrigin.size > 1) symptoms.push(buildSymptom('origins', { kind: 'origins' }));
  // Routes that throw the same error on the same line share one bug, so they are merged first.
  const byLine = mergeSymptoms(symptoms, ({ id, legacyId }) => [extractBugId(id), legacyId].join());
  // During a rollout, two versions may throw one bug on different lines, so equal ids are merged too.
  return mergeSymptoms(byLine, ({ id }) => id).slice(0, SYMPTOMS_MAX);
}

function listCause(cause: Cause, listing: Listing): ListedSymptom[] {
  const { listedAs } = getTraits(cause);
  if (listedAs === 'none') return [];
  if (listedAs === 'from-evidence')
    return (LIST_RULES[cause.kind as keyof typeof LIST_RULES] as ListRule<CauseKind>)(cause, listing);
  return [buildSymptom(listedAs === 'kind' ? cause.kind : listedAs, { kind: 'cause', cause })];
}

/** A handler with dead letters is known by its topic, so that a release may rename the handler. */
function listSeries({ symptoms }: { readonly symptoms: readonly LossSymptom[] }): ListedSymptom[] {
  return symptoms.map((symptom) => {
    const series = symptom.form === 'dead-letters' ? symptom.loss.from : symptom.route;
    return buildSymptom([symptom.form, series].join(), { kind: 'loss', symptoms: [symptom] });
  });
}

/**
 * Once a problem has said that the whole service rejects requests, its single routes are not listed. A quiet route is
 * noticed minutes later, and would otherwise cause a notification as a new symptom.
 */
function listRejections(cause: CauseOf<'rejected'>, { listedBefore }: Listing): ListedSymptom[] {
  const ofService = buildSymptom(cause.kind, { kind: 'cause', cause });
  const isWholeService =
    cause.symptoms.some(({ route }) => route === ANY_ROUTE) || listedBefore.some(({ id }) => id === ofService.id);
  return isWholeService ? [ofService] : listSeries(cause);
}

function listRoutes(cause: CauseOf<'work' | 'version'>, listing: Listing): ListedSymptom[] {
  // A failing service always lists its worst route. A bad version lists only the routes that clearly have a defect.
  const isWorthListing = (routeSymptoms: readonly WorkSymptom[], rank: number): boolean =>
    cause.kind === 'work'
      ? rank === 0 || routeSymptoms.some((work) => isEstablished(work, listing))
      : routeSymptoms.some((work) => isEstablished(work, listing) && isDefect(work.failures));
  const routes = groupByRoute(filterByKind('failed', cause.symptoms).filter(isCurrent)).filter(isWorthListing);
  // Small shares on many routes are one loss of their service, whose quiet routes would each be news minutes later.
  const gradual = routes.filter((symptoms) => symptoms.every(({ isGradual }) => isGradual));
  const [leading, ...further] = gradual.map((symptoms) => listRoute(symptoms, listing)[0] as ListedSymptom);
  const routeIds = [leading, ...further].flatMap((listed) => listed?.routeIds ?? []);
  const others = routes
    .filter((symptoms) => !gradual.includes(symptoms))
    .flatMap((symptoms) => listRoute(symptoms, listing));
  return leading === undefined ? others : [...others, { ...leading, routeIds }];
}

/** Returns the symptom to list for one failing route, if any. `symptoms` holds the route's symptoms on all members. */
function listRoute(symptoms: readonly WorkSymptom[], listing: Listing): ListedSymptom[] {
  const { route, sinceOnset, isGradual } = symptoms[0] as WorkSymptom;
  const isInDoubt = isErrorInDoubt(symptoms);
  // If the last seconds hold few failures or disagree on the error, the error is taken from all failures since
  // the onset. A few failures may show any error by chance.
  const usesLedger =
    isGradual || (sinceOnset?.isLasting && (isInDoubt || !symptoms.some((work) => work.isEstablished)));
  const mayBeChance = isInDoubt || symptoms.every(({ isLeftOver }) => isLeftOver);
  if (!usesLedger && mayBeChance && listing.listedBefore.length > 0) return [];
  const identity = identifyFailures(
    usesLedger && sinceOnset ? [{ route, failures: sinceOnset.failures }] : symptoms,
    listing.isMostFailing,
  );
  return [{ ...identity, routeIds: listRouteIds(symptoms), subject: { kind: 'loss', symptoms } }];
}

/**
 * Returns true if the route fails enough to be listed. A route that is listed already needs less evidence, so that it
 * does not come and go. Few failures are enough too if they have lasted for minutes.
 */
function isEstablished(work: WorkSymptom, listing: Listing): boolean {
  const routeId = hashId(work.route);
  const staysListed = work.isMaterial && listing.listedBefore.some(({ routeIds }) => routeIds?.includes(routeId));
  return work.isEstablished || staysListed || (work.isMaterial && work.sinceOnset?.isLasting === true);
}

/**
 * Returns false for failures that are left over from other trouble. Recent failures with a defect, such as a bug, never
 * count as left over.
 */
const isCurrent = ({ isLeftOver, failures }: WorkSymptom): boolean =>
  !isLeftOver || (failures.failed > 0 && isDefect(failures));

/** Returns true if the members report different errors for a route, and too few failures have the commonest error. */
function isErrorInDoubt(symptoms: readonly WorkSymptom[]): boolean {
  const commonestPlace = findErrorPlace(findCommonestFailure(symptoms));
  const agreeing = symptoms.filter(({ failures }) => findErrorPlace(failures) === commonestPlace);
  return agreeing.length < symptoms.length && countRouteFailures(agreeing) < FAILURES_MIN;
}

/**
 * Makes the ids for the failures of one route. `id` consists of the error and the route, and survives a release that
 * moves lines. `legacyId` consists of the class and the line, and so is the same on all routes that share the bug.
 */
function identifyFailures(
  symptoms: readonly Pick<WorkSymptom, 'route' | 'failures'>[],
  isWholeService: boolean,
): Pick<ListedSymptom, 'id' | 'legacyId'> {
  const failure = findCommonestFailure(symptoms);
  const failureClass = failure ? classifyFailure(failure) : 'other';
  if (PROCESS_WIDE_CLASSES.has(failureClass)) return { id: hashId(failureClass) };
  const place = findErrorPlace(failure);
  const isPlaced = failure !== undefined && place !== undefined;
  // Fields of GraphQL share their executor and their requests, so an error without a place is one fault on all of them.
  const ownRoute = symptoms[0]?.route ?? '';
  const route = !isPlaced && isGraphqlField(ownRoute) ? 'GraphQL' : ownRoute;
  const legacyRoute = isWholeService ? '' : route;
  return {
    id: joinBugAndRoute(hashId(isPlaced ? identifyBug(failure) : failureClass), hashId(route)),
    legacyId: hashId([failureClass, isPlaced ? place : legacyRoute].join()),
  };
}

const buildSymptom = (identity: string, subject: SymptomSubject): ListedSymptom => ({ id: hashId(identity), subject });

const listRouteIds = (symptoms: readonly { readonly route: string }[]): string[] =>
  symptoms.flatMap(({ route }) => (route === ANY_ROUTE ? [] : hashId(route)));

/** Merges the symptoms that have the same key. The result takes the lowest id, so it does not depend on their order. */
function mergeSymptoms(
  symptoms: readonly ListedSymptom[],
  getKey: (symptom: ListedSymptom) => string,
): ListedSymptom[] {
  return Array.from(Map.groupBy(symptoms, getKey).values(), (group) => {
    const { subject, legacyId } = group[0] as ListedSymptom;
    const [id = ''] = group.map((symptom) => symptom.id).sort();
    const routeIds = [...new Set(group.flatMap((symptom) => symptom.routeIds ?? []))].slice(0, ROUTES_MAX);
    return { id, subject, ...(routeIds.length > 0 && { routeIds }), ...(legacyId !== undefined && { legacyId }) };
  });
}
