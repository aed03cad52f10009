/** The symptoms that a problem lists. Those with one cause share an id, and a new id is news. */
import type { ProblemSymptom } from '@muster/contracts';
import { fnv1a } from '@muster/membership';
import { classOf, worstOf } from '@muster/reports';
import { isDefect, placeOf } from '../input/errors.js';
import type { Past } from '../input/past.js';
import type { Cause, CauseOf } from '../links/cause.js';
import { byRoute } from '../links/own-work.js';
import type { RatedIncident } from '../severity/severity.js';
import { clientFaultOf } from '../symptoms/of-calls.js';
import { ANY_ROUTE, only, type WorkSymptom } from '../symptoms/symptom.js';
import { cut, type Description, TITLE_LENGTH_MAX } from './description.js';
import { rejectedTitleOf, riseTitleOf } from './of-outcomes.js';
import { routeTitleOf } from './of-work.js';

export const SYMPTOMS_MAX = 10;
const ROUTES_MAX = 20;

/** Adds the routes of those that are the same symptom. Returns `symptom` itself if it gains none. */
export function withRoutesOf(symptom: ProblemSymptom, others: readonly ProblemSymptom[]): ProblemSymptom {
  const all = [symptom, ...others].flatMap(({ id, routeIds = [] }) => (id === symptom.id ? routeIds : []));
  const routeIds = [...new Set(all)].slice(0, ROUTES_MAX);
  return routeIds.length === (symptom.routeIds?.length ?? 0) ? symptom : { ...symptom, routeIds };
}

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

/** The place in the code tells two errors apart. Without one the route does, unless the fault is that of the whole service. */
function fingerprintOf(own: readonly Pick<WorkSymptom, 'route' | 'failures'>[], isOfAll: boolean): string {
  const failure = worstOf(own);
  const known = failure ? classOf(failure) : 'other';
  if (['pool', 'local', 'starved', 'disk'].includes(known)) return known;
  return [known, placeOf(failure) ?? (isOfAll ? '' : own[0]?.route)].join();
}

const idOf = (fingerprint: string): string => fnv1a(fingerprint).toString(36);

/** Once the whole service was named, its routes are no news. The quiet ones are noticed minutes later. */
function rejectionsOf({ key, kind, symptoms }: CauseOf<'rejected'>, title: string, past: Past): [string, string][] {
  const listed = past.problems.find((one) => one.key === key)?.symptoms ?? [];
  return symptoms.some(({ route }) => route === ANY_ROUTE) || listed.some(({ id }) => id === idOf(kind))
    ? [[kind, title]]
    : symptoms.map((one) => [[kind, one.route].join(), rejectedTitleOf(one)]);
}

export function symptomListOf(
  incident: RatedIncident,
  descriptions: readonly Description[],
  past: Past,
  spread: string | undefined,
): ProblemSymptom[] {
  const isOfAll = (incident.ratings.get(incident.key)?.harm.failedShare ?? 0) >= 1 / 2;
  const rises = only('rise', incident.symptoms).filter(({ isMaterial }) => isMaterial);
  // Failures that are too few for the last seconds count once they have lasted.
  const isEstablished = (one: WorkSymptom): boolean =>
    one.isEstablished || rises.some(({ key, route }) => key === one.key && route === one.route);
  const all = incident.causes.flatMap(
    (cause, at): (readonly [id: string, title: string, work?: readonly { route: string }[]])[] => {
      const title = descriptions[at]?.title ?? '';
      const routes = byRoute(only('work', cause.symptoms).filter((one) => !one.isLeftOver))
        .filter(
          (own, place) =>
            (place === 0 && cause.kind === 'work') ||
            own.some((one) => isEstablished(one) && (cause.kind === 'work' || isDefect(one.failures))),
        )
        .map((own) => [fingerprintOf(own, isOfAll), routeTitleOf(own[0]?.service.name ?? '', own), own] as const);
      if (cause.kind === 'work' || cause.kind === 'version') return routes;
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
    },
  );
  if (spread !== undefined) all.push(['origins', spread]);
  const each = all.map(([id, title, work = []]) => ({
    id: idOf(id),
    title,
    routeIds: work.flatMap(({ route }) => (route === ANY_ROUTE ? [] : idOf(route))),
  }));
  return Array.from(
    Map.groupBy(each, ({ id }) => id),
    ([id, same]) => withRoutesOf({ id, title: cut(same[0]?.title ?? '', TITLE_LENGTH_MAX) }, same),
  ).slice(0, SYMPTOMS_MAX);
}
