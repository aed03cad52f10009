/**
 * Decides the severity of each incident. No other file chooses a severity.
 *
 * Each service, group or job in an incident is rated by the worst harm that it suffers, whatever the cause is. The
 * worst of these ratings is that of the incident.
 */
import type { Severity } from '@muster/contracts';
import type { Incident } from '../incidents/incidents.js';
import type { Cause } from '../links/cause.js';
import type { Graph } from '../links/graph.js';
import { getTraits } from '../links/traits.js';
import type { Symptom } from '../symptoms/symptom.js';
import { type Context, type Service, readNewestTag } from '../topology/topology.js';
import { withClientsOfEntry } from './counted-once.js';
import { findWorstHarm, type Harm, isWorseHarm } from './harm.js';
import { assessHarm } from './observed-harm.js';
import { doubtHarmless, presumeHarms, presumeLossGoesOn, presumeUntriedStillFails } from './presumed-harm.js';

/** A team sets this tag to `never` or `always`, to override whether harm to its service pages. */
const PAGING_TAG = 'paging';

export function chooseSeverity({ kind }: Pick<Harm, 'kind'>, service?: Service, ofRun?: string): Severity {
  const paging = (ofRun?.trim() ?? readNewestTag(service?.all ?? [], PAGING_TAG)).toLowerCase();
  if (paging === 'always') return 'critical';
  if (paging === 'never') return 'warning';
  return isWorseHarm('unobserved', kind) ? 'warning' : 'critical';
}

export const LOWEST_SEVERITY: Severity = 'warning';
/** Returns a higher number for a worse severity, and -1 for a missing or unknown severity. */
export const rankSeverity = (severity: string | undefined): number => ['warning', 'critical'].indexOf(severity ?? '');
export const isPage = (severity: string | undefined): boolean => severity === 'critical';

/** A page for a member that was down is left out, because it says nothing about the harm of the other causes. */
export function rememberPaged({ paged, problems }: Context['past']): Set<string> {
  const paging = problems.filter(({ severity, downCount }) => isPage(severity) && !downCount);
  return new Set([...paged, ...paging.map(({ key }) => key)]);
}

export interface Rating {
  readonly harm: Harm;
  readonly severity: Severity;
}

export interface RatedIncident extends Incident, Rating {
  /** Holds the causes, ordered by their severity and then by their priority. The first is the leading cause. */
  readonly causes: readonly Cause[];
  /** Counts the causes, from the first one on, that are as severe as the leading cause. */
  readonly severestCount: number;
  /** Maps the key of each service, group or job in the incident to its rating. */
  readonly ratings: ReadonlyMap<string, Rating>;
}

export function rateIncident(incident: Incident, graph: Graph, context: Context): RatedIncident {
  const { key, causes, symptoms } = incident;
  const ratings = rateSufferers(causes, symptoms, context);
  const rankAlone = (cause: Cause): number => {
    const ratingsOfCause = rateSufferers([cause], [...graph.collectExplained([cause])], context);
    return rankSeverity(findWorstRating(ratingsOfCause, key).severity);
  };
  const ranked = causes
    .map((cause) => ({ cause, rank: causes.length === 1 ? 0 : rankAlone(cause), priority: getTraits(cause).priority }))
    .sort((left, right) => right.rank - left.rank || left.priority - right.priority);
  return {
    ...incident,
    ...findWorstRating(ratings, key),
    causes: ranked.map(({ cause }) => cause),
    severestCount: ranked.filter(({ rank }) => rank === ranked[0]?.rank).length,
    ratings,
  };
}

/**
 * Returns the rating with the worst harm among the critical ratings, or among all ratings if none is critical. The
 * worst harm alone cannot decide, because the tag `paging` can make a lesser harm critical and a worse harm a warning.
 */
function findWorstRating(ratingsByKey: ReadonlyMap<string, Rating>, incidentKey: string): Rating {
  const ratings = [...ratingsByKey.values()];
  const critical = ratings.filter(({ severity }) => isPage(severity));
  const harms = (critical.length > 0 ? critical : ratings).map((rating) => rating.harm);
  const harm = findWorstHarm(harms, incidentKey);
  const deciding = ratings.find((rating) => rating.harm === harm) ?? critical[0];
  return { harm, severity: deciding?.severity ?? chooseSeverity(harm) };
}

function rateSufferers(causes: readonly Cause[], symptoms: readonly Symptom[], context: Context): Map<string, Rating> {
  const symptomsByKey = Map.groupBy(withClientsOfEntry(symptoms, context), ({ key }) => key);
  const harms = new Map<string, Harm>();
  for (const [key, symptomsOfKey] of symptomsByKey)
    harms.set(key, doubtHarmless(assessHarm(key, symptomsOfKey, context, wasCritical(key, context)), context));
  for (const presumed of listPresumedHarms(causes, symptoms, context)) {
    const known = harms.get(presumed.key);
    harms.set(presumed.key, { ...known, ...findWorstHarm([known ?? presumed, presumed], presumed.key) });
  }
  // Senders count refused messages as failures. Only the receiver can tell that they have replaced no good work.
  const areAdditional =
    causes.length > 0 && causes.every((cause) => cause.kind === 'messages' && cause.refusals?.loss === 'absent');
  const ratings = new Map<string, Rating>();
  for (const [key, found] of harms) {
    const harm: Harm = areAdditional && isWorseHarm(found.kind, 'some-fail') ? { ...found, kind: 'some-fail' } : found;
    const own = symptomsByKey.get(key) ?? [];
    // A program that is meant to end is no member, so its run carries the tag.
    const pagingOfRun = own.find((symptom) => symptom.kind === 'run')?.job.paging;
    ratings.set(key, { harm, severity: chooseSeverity(harm, findOwner(key, own, context), pagingOfRun) });
  }
  return ratings;
}

const wasCritical = (key: string, { past }: Context): boolean =>
  past.problems.some((problem) =>
    [problem, ...(problem.affected ?? [])].some((party) => party.key === key && isPage(party.severity)),
  );

function listPresumedHarms(causes: readonly Cause[], symptoms: readonly Symptom[], context: Context): Harm[] {
  const harms = causes.flatMap((cause) => presumeHarms(cause, symptoms, context));
  const earlier = causes[0] && context.past.findProblem(causes[0].key);
  // A critical problem stays critical during a pause in the traffic only if this cause must have made it critical. With
  // a second cause or a member that was down, the severity may have come from those instead.
  const wasCriticalForThis = causes.length === 1 && isPage(earlier?.severity) && !earlier?.downCount;
  const hasPaged = wasCriticalForThis || (causes.length === 1 && context.past.paged.has(earlier?.key ?? ''));
  return [
    ...harms,
    ...(wasCriticalForThis ? presumeUntriedStillFails(symptoms) : []),
    ...(hasPaged ? presumeLossGoesOn(symptoms) : []),
  ];
}

/**
 * Finds the service whose tag `paging` applies to the given service, group or job. For a group or job, that is the
 * service that runs it.
 */
function findOwner(key: string, symptoms: readonly Symptom[], { topology }: Context): Service | undefined {
  const group = symptoms.find((symptom) => symptom.kind === 'group')?.group;
  if (group !== undefined) return topology.findConsumer(group);
  const [first] = symptoms;
  if (first?.kind === 'unheld') return first.reader;
  const isOfJob = first?.kind === 'job' || first?.kind === 'run' || first?.kind === 'missed';
  return topology.findServiceByKey(key) ?? (isOfJob ? topology.getService(first.job.service) : undefined);
}
