/** The one place that chooses a severity. It follows from the harm, whatever the cause. */
import type { Severity } from '@muster/contracts';
import { HANDFUL, servicesOf } from '@muster/reports';
import type { Incident } from '../incidents/incidents.js';
import type { Cause } from '../links/cause.js';
import type { Graph } from '../links/graph.js';
import { only, type Symptom } from '../symptoms/symptom.js';
import { type Context, type Service, tagOf } from '../topology/topology.js';
import { type Harm, harmOf, HARMS, harmOfLoss, worstHarmOf } from './harm.js';

/** The tag with which a team says that its service pages `never`, or `always`. */
const PAGING_TAG = 'paging';

export function severityOf({ kind }: Pick<Harm, 'kind'>, service?: Service): Severity {
  const paging = tagOf(service?.all ?? [], PAGING_TAG).toLowerCase();
  if (paging === 'never' || paging === 'always') return paging === 'always' ? 'critical' : 'warning';
  return HARMS.indexOf(kind) <= HARMS.indexOf('unobserved') ? 'critical' : 'warning';
}

export const LOWEST_SEVERITY: Severity = 'warning';
export const rankOf = (severity: string | undefined): number => ['warning', 'critical'].indexOf(severity ?? '');
export const isPage = (severity: string | undefined): boolean => severity === 'critical';

export interface Rating {
  readonly harm: Harm;
  readonly severity: Severity;
}

export interface RatedIncident extends Incident, Rating {
  /** The most harmful first. */
  readonly causes: readonly Cause[];
  /** The first of `causes`, and those that are as severe by themselves. */
  readonly severestCauses: readonly Cause[];
  /** By key: what each that has symptoms suffers. */
  readonly ratings: ReadonlyMap<string, Rating>;
}

/** Of equal harm, a loss says more than a failure, and a failure more than a slowdown. */
const LEADING: readonly Cause['kind'][] = [
  'address',
  'crash',
  'damped',
  'stalls',
  'lost',
  'marked',
  'client',
  'version',
  'work',
];
const leadOf = ({ kind }: Cause): number =>
  LEADING.includes(kind) ? LEADING.indexOf(kind) : LEADING.length + Number(kind === 'slow');

export function rated(incident: Incident, graph: Graph, context: Context): RatedIncident {
  const { key, causes } = incident;
  const worstOf = (all: readonly Rating[]): Rating => {
    const pages = all.filter(({ severity }) => isPage(severity));
    const harm = worstHarmOf(
      (pages.length > 0 ? pages : all).map((one) => one.harm),
      key,
    );
    return { harm, severity: all.find((one) => one.harm === harm)?.severity ?? pages[0]?.severity ?? severityOf(harm) };
  };
  const ratings = ratingsOf(causes, incident.symptoms, context);
  const rankOfCause = (cause: Cause): number =>
    causes.length === 1
      ? 0
      : rankOf(worstOf([...ratingsOf([cause], [...graph.symptomsOf([cause])], context).values()]).severity);
  const ranked = causes
    .map((cause) => ({ cause, rank: rankOfCause(cause) }))
    .sort((a, b) => b.rank - a.rank || leadOf(a.cause) - leadOf(b.cause));
  const sorted = ranked.map(({ cause }) => cause);
  const severestCauses = ranked.filter(({ rank }) => rank === ranked[0]?.rank).map(({ cause }) => cause);
  return { ...incident, ...worstOf([...ratings.values()]), causes: sorted, severestCauses, ratings };
}

function ratingsOf(causes: readonly Cause[], symptoms: readonly Symptom[], context: Context): Map<string, Rating> {
  const { topology } = context;
  const byKey = Map.groupBy(symptoms, ({ key }) => key);
  const harms = new Map(Array.from(byKey, ([key, own]) => [key, harmOf(key, own, context)]));
  const presumed = causes.flatMap((cause) => [
    ...presumedOf(cause, symptoms, context),
    // Among several causes, another one may have made the problem critical.
    ...(causes.length === 1 ? untriedOf(cause, symptoms, context) : []),
  ]);
  for (const harm of presumed)
    harms.set(harm.key, { ...harms.get(harm.key), ...worstHarmOf([harms.get(harm.key) ?? harm, harm], harm.key) });
  return new Map(
    Array.from(harms, ([key, harm]) => {
      const own = byKey.get(key) ?? [];
      const group = own.find((one) => one.kind === 'group')?.group;
      const service = group ? topology.consumerOf(group) : (topology.serviceAt(key) ?? jobOwnerOf(own, context));
      return [key, { harm, severity: severityOf(harm, service) }];
    }),
  );
}

const jobOwnerOf = ([first]: readonly Symptom[], { topology }: Context): Service | undefined =>
  first?.kind === 'job' ? topology.service(first.job.service) : undefined;

/**
 * A critical problem stays critical while nothing has been tried since its last failure, because a pause in the traffic
 * is no repair.
 */
function untriedOf({ key }: Cause, symptoms: readonly Symptom[], { past }: Context): Harm[] {
  const wasCritical = past.problems.some(
    (problem) => problem.key === key && isPage(problem.severity) && !problem.downCount,
  );
  if (!wasCritical) return [];
  const reports = [...only('calls', symptoms).flatMap(({ calls }) => calls), ...only('work', symptoms)];
  const isUntried = reports.every(({ n, failures }) => n === 0 && Boolean(failures?.streak));
  const sufferer = symptoms.find(({ kind }) => kind === 'calls' || kind === 'work');
  return sufferer !== undefined && reports.length > 0 && isUntried ? [{ kind: 'unobserved', key: sufferer.key }] : [];
}

/** The harm that no symptom shows: nobody is left to report it, or nobody's work is observed. */
function presumedOf(cause: Cause, symptoms: readonly Symptom[], { facts, topology }: Context): Harm[] {
  if (cause.kind === 'unanswered') return [{ kind: harmOfLoss(cause.service) ?? 'none', key: cause.key }];
  // Nobody retires two entries in the same minute.
  if (cause.kind === 'absent' && cause.symptoms.filter(({ absence }) => absence.expected >= HANDFUL).length > 1)
    return [{ kind: 'no-traffic', key: cause.key }];
  if (cause.kind === 'zone' && cause.back.length > cause.lost.length) return [];
  if (cause.kind === 'zone' && (cause.zone === null || cause.isCutOff)) return [{ kind: 'blind', key: cause.key }];
  const silent = cause.kind === 'zone' || cause.kind === 'place' ? only('member', cause.symptoms) : [];
  // Suspects are no harm one by one, but they are where a whole place has fallen silent.
  const unserved = silent.flatMap(({ key, service, member }): Harm | [] => {
    const kind = member.status === 'SUSPECT' ? harmOfLoss(service, member) : undefined;
    return kind === undefined ? [] : { kind, key };
  });
  const server = cause.kind === 'address' ? cause.server : cause;
  // One caller of an HTTP server may do without it, and so may the few whose way to a server is cut.
  const isVital =
    server.kind === 'dependency'
      ? !server.isPartial && (!server.target.scheme.startsWith('http') || servicesOf(server.target.failing).length > 1)
      : ['dropped', 'zone', 'dns', 'egress'].includes(server.kind);
  const services = new Set(isVital ? symptoms.flatMap((one) => topology.serviceAt(one.key) ?? []) : []);
  const unobserved = [...services].filter(({ all }) => !all.some((one) => facts.reports?.of(one)?.hasWork));
  // Where some work of a lost zone is observed, it speaks for the rest.
  const isSeen = server.kind === 'zone' && unobserved.length < services.size;
  return [...unserved, ...(isSeen ? [] : unobserved).map(({ key }): Harm => ({ kind: 'unobserved', key }))];
}
