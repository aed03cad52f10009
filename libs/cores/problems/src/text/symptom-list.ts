/** The symptoms that a problem lists. Those with one cause share an id, and a new id is news. */
import type { ProblemSymptom } from '@muster/contracts';
import { fnv1a } from '@muster/membership';
import { classOf, FAILURES_MIN, worstOf } from '@muster/reports';
import { identifyBug, isDefect, placeOf } from '../input/errors.js';
import { identifyRoute, type Past } from '../input/past.js';
import type { Cause, CauseOf } from '../links/cause.js';
import { byRoute } from '../links/own-work.js';
import type { RatedIncident } from '../severity/severity.js';
import { clientFaultOf } from '../symptoms/of-calls.js';
import { failedOf } from '../symptoms/of-work.js';
import { ANY_ROUTE, only, type RiseSymptom, type Symptom, type WorkSymptom } from '../symptoms/symptom.js';
import { cut, type Description, TITLE_LENGTH_MAX } from './description.js';
import { rejectedTitleOf, riseTitleOf } from './of-outcomes.js';
import { routeTitleOf } from './of-work.js';

export const SYMPTOMS_MAX = 10;
export const ROUTES_MAX = 20;

/** A loss passes through these forms, and a problem has its own rules for more of it. */
const LOSSES: readonly Cause['kind'][] = [
  'lost',
  'damped',
  'stalls',
  'crash',
  'back',
  'shortage',
  'unanswered',
  'not-ready',
];
const SERVERS: readonly Cause['kind'][] = ['dependency', 'dropped', 'brokers', 'virtual-hosts', 'egress'];
/** These only restate or follow from other trouble. */
const UNLISTED: readonly Cause['kind'][] = [
  'weak',
  'recovery',
  'restart',
  'messages',
  'callers',
  'connection',
  'cycle',
  'handler',
];

/** `legacy` is the whole identity in release 1.3. `bug` is present where that holds a place in the code. */
interface Fingerprint {
  readonly legacy: string;
  readonly bug?: { readonly identity: string; readonly route: string };
}

type Entry = readonly [fingerprint: Fingerprint | string, title: string, work?: readonly { route: string }[]];

/** The place in the code tells two errors apart. Without one the route does, unless the fault is that of the whole service. */
function fingerprintOf(own: readonly Pick<WorkSymptom, 'route' | 'failures'>[], isOfAll: boolean): Fingerprint {
  const failure = worstOf(own);
  const known = failure ? classOf(failure) : 'other';
  if (['pool', 'local', 'starved', 'disk'].includes(known)) return { legacy: known };
  const [place, route = ''] = [placeOf(failure), own[0]?.route];
  // The stable id names the route in any case, so that it stays the same when the share of failures passes one half.
  if (failure === undefined || place === undefined)
    return { legacy: [known, isOfAll ? '' : route].join(), bug: { identity: known, route } };
  return { legacy: [known, place].join(), bug: { identity: identifyBug(failure), route } };
}

const idOf = (fingerprint: string): string => fnv1a(fingerprint).toString(36);

export const joinBugAndRoute = (bugId: string, routeId: string): string => `${bugId}-${routeId}`;
export const bugIdIn = (symptomId: string): string => symptomId.split('-')[0] ?? '';

function toSymptom([fingerprint, title, work = []]: Entry): ProblemSymptom {
  const { legacy, bug } = typeof fingerprint === 'string' ? { legacy: fingerprint, bug: undefined } : fingerprint;
  const routeIds = work.flatMap(({ route }) => (route === ANY_ROUTE ? [] : identifyRoute(route)));
  if (bug === undefined) return { id: idOf(legacy), title, routeIds };
  return { id: joinBugAndRoute(idOf(bug.identity), idOf(bug.route)), legacyId: idOf(legacy), title, routeIds };
}

/** Makes one symptom of each group. It takes the lowest id, so that the id does not depend on which route is worst. */
function mergeBy(symptoms: readonly ProblemSymptom[], keyOf: (symptom: ProblemSymptom) => string): ProblemSymptom[] {
  return Array.from(Map.groupBy(symptoms, keyOf).values(), (same) => {
    const [id = ''] = same.map((symptom) => symptom.id).sort();
    const { title = '', legacyId } = same[0] ?? {};
    const routeIds = [...new Set(same.flatMap((symptom) => symptom.routeIds ?? []))].slice(0, ROUTES_MAX);
    return {
      id,
      title: cut(title, TITLE_LENGTH_MAX),
      ...(routeIds.length > 0 && { routeIds }),
      ...(legacyId !== undefined && { legacyId }),
    };
  });
}

/** Once the whole service was named, its routes are no news. The quiet ones are noticed minutes later. */
function rejectionsOf({ key, kind, symptoms }: CauseOf<'rejected'>, title: string, past: Past): [string, string][] {
  const listed = past.problems.find((one) => one.key === key)?.symptoms ?? [];
  return symptoms.some(({ route }) => route === ANY_ROUTE) || listed.some(({ id }) => id === idOf(kind))
    ? [[kind, title]]
    : symptoms.map((one) => [[kind, one.route].join(), rejectedTitleOf(one)]);
}

/** A member's mark outlasts its failures, and few failures may be what is left of other trouble. A defect is neither. */
const isCurrent = ({ isLeftOver, failures }: WorkSymptom): boolean =>
  !isLeftOver || (failures.failed > 0 && isDefect(failures));

/** Whether the members report different errors for a route, and too few failures have the leading one. */
function isErrorInDoubt(own: readonly WorkSymptom[]): boolean {
  const place = placeOf(worstOf(own));
  const same = own.filter(({ failures }) => placeOf(failures) === place);
  return same.length < own.length && failedOf(same) < FAILURES_MIN;
}

export function symptomListOf(
  incident: RatedIncident,
  descriptions: readonly Description[],
  past: Past,
  spread: string | undefined,
): ProblemSymptom[] {
  const isOfAll = (incident.ratings.get(incident.key)?.harm.failedShare ?? 0) >= 1 / 2;
  const rises = only('rise', incident.symptoms).filter(({ isMaterial }) => isMaterial);
  const blamedRises = only(
    'rise',
    incident.causes.flatMap(({ symptoms }): readonly Symptom[] => symptoms),
  );
  const linkedRises = rises.filter((rise) => !blamedRises.includes(rise));
  const listed = past.problems.find(({ key }) => key === incident.key)?.symptoms ?? [];
  // A listed route stays listed on less evidence, so that a steady share of failures does not come and go.
  const staysListed = ({ isMaterial, route }: WorkSymptom): boolean =>
    isMaterial && listed.some(({ routeIds }) => routeIds?.includes(identifyRoute(route)));
  // Failures that are too few for the last seconds count once they have lasted.
  const isEstablished = (one: WorkSymptom): boolean =>
    one.isEstablished || staysListed(one) || rises.some(({ key, route }) => key === one.key && route === one.route);
  const toEntry = (own: readonly WorkSymptom[]): Entry[] => {
    const [{ key, route, service }] = own as [WorkSymptom];
    const title = routeTitleOf(service.name, own);
    // A few failures may have any error by chance. The longer measurement knows which one goes on.
    const rise = rises.find((other) => other.key === key && other.route === route);
    const isSparse = !own.some((work) => work.isEstablished) || isErrorInDoubt(own);
    if (isSparse && rise !== undefined) return [[fingerprintOf([rise], isOfAll), title, own]];
    const isChance = isErrorInDoubt(own) || own.every(({ isLeftOver }) => isLeftOver);
    return isChance && listed.length > 0 ? [] : [[fingerprintOf(own, isOfAll), title, own]];
  };
  const listRoutes = (cause: CauseOf<'work' | 'version'>): Entry[] => {
    const isListed = (own: readonly WorkSymptom[], place: number): boolean =>
      cause.kind === 'work'
        ? place === 0 || own.some(isEstablished)
        : own.some((work) => isEstablished(work) && isDefect(work.failures));
    const routes = byRoute(only('work', cause.symptoms).filter(isCurrent)).filter(isListed);
    // A route may fail too few requests for the last seconds to show their error.
    const isUnshown = ({ key, route, failures }: RiseSymptom): boolean =>
      key === cause.key && isDefect(failures) && routes.every(([work]) => work?.route !== route);
    const ofRises = linkedRises
      .filter(isUnshown)
      .map((rise): Entry => [fingerprintOf([rise], isOfAll), riseTitleOf(rise), [rise]]);
    return [...routes.flatMap(toEntry), ...ofRises];
  };
  const all = incident.causes.flatMap((cause, at): Entry[] => {
    const title = descriptions[at]?.title ?? '';
    if (cause.kind === 'work' || cause.kind === 'version') return listRoutes(cause);
    if (cause.kind === 'rise' && cause.isUnknown) return [];
    if (cause.kind === 'rise')
      return cause.target
        ? [['server', title]]
        : cause.symptoms
            .slice(0, 1)
            .map((one) => [fingerprintOf([one], cause.symptoms.length > 1), riseTitleOf(one), cause.symptoms]);
    if (cause.kind === 'rejected') return rejectionsOf(cause, title, past);
    if (cause.kind === 'client') return cause.symptoms.map((one) => [clientFaultOf(one), title]);
    if (SERVERS.includes(cause.kind)) return [['server', title]];
    return UNLISTED.includes(cause.kind) ? [] : [[LOSSES.includes(cause.kind) ? 'members' : cause.kind, title]];
  });
  if (spread !== undefined) all.push(['origins', spread]);
  // Routes that throw the same error on the same line have one bug. During a rollout, one bug may lie on two lines.
  const byLine = mergeBy(all.map(toSymptom), ({ id, legacyId }) => [bugIdIn(id), legacyId].join());
  return mergeBy(byLine, ({ id }) => id).slice(0, SYMPTOMS_MAX);
}
