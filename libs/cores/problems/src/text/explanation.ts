/** Prints what each stage has found in one evaluation, for `muster replay --explain`. */
import { formatCount, formatMs, formatNames, formatSeconds, formatShare, plain } from '@muster/explain';
import { classifyFailure, identifyError } from '@muster/reports';
import { computeMeanDurationMs } from '../links/added-time.js';
import type { Cause } from '../links/cause.js';
import { type Graph, isCause, type Link } from '../links/graph.js';
import type { RatedIncident } from '../severity/severity.js';
import type { LossSymptom } from '../symptoms/loss.js';
import type { Symptom } from '../symptoms/symptom.js';
import type { Topology } from '../topology/topology.js';
import type { Finding } from '../verdict/verdict.js';

export interface Stages {
  readonly topology: Topology;
  readonly graph: Graph;
  readonly incidents: readonly RatedIncident[];
  readonly found: readonly Finding[];
}

/** Holds the lines that describe each stage. */
export type Explanation = Readonly<
  Record<'topology' | 'symptoms' | 'links' | 'incidents' | 'severity' | 'text', readonly string[]>
>;

/** The explanation of one stage has at most this many lines, and then says how many it leaves out. */
const LINES_MAX = 60;

type NameNode = (node: Symptom | Cause) => string;

export function explanationOf({ topology, graph, incidents, found }: Stages): Explanation {
  const numbers = new Map(graph.symptoms.map((symptom, index) => [symptom, `S${index + 1}`]));
  const nameNode: NameNode = (node) => (isCause(node) ? formatCause(node) : (numbers.get(node) ?? ''));
  const formatSymptomLine = (symptom: Symptom): string =>
    `${nameNode(symptom)} ${symptom.form ?? symptom.kind} on ${symptom.key}${symptom.isMaterial ? ', material' : ''}: ${formatSymptom(symptom)}`;
  return {
    topology: limitLines(formatTopology(topology)),
    symptoms: limitLines(graph.symptoms.map(formatSymptomLine)),
    links: limitLines(
      graph.links.map((link) => `${nameNode(link.from)} -> ${nameNode(link.to)} (${formatBasis(link)})`),
    ),
    incidents: limitLines([
      ...incidents.map((incident) => formatIncident(incident, nameNode)),
      ...formatUncountedCauses(graph, incidents),
    ]),
    severity: limitLines(incidents.flatMap(formatRatings)),
    text: limitLines(
      found.map(({ key, title }, index) => `${key}, from the row ${incidents[index]?.causes[0]?.kind}: ${title}`),
    ),
  };
}

const limitLines = (lines: readonly string[]): string[] => [
  ...lines.slice(0, LINES_MAX).map(plain),
  ...(lines.length > LINES_MAX ? [`and ${lines.length - LINES_MAX} more`] : []),
];

function formatTopology({ services, targets }: Topology): string[] {
  const ofServices = services.map(
    ({ key, servingCount, expected }) => `${key}: ${servingCount} of ${formatCount(expected.length, 'member')} serving`,
  );
  const ofTargets = targets
    .filter(({ calls }) => calls.length > 0)
    .map(
      ({ key, calls }) => `${key}: called by ${formatNames([...new Set(calls.map(({ from }) => from.service))], 5)}`,
    );
  return [...ofServices, ...ofTargets];
}

function formatIncident({ key, causes, symptoms, victims }: RatedIncident, nameNode: NameNode): string {
  const victimKeys = victims.map((victim) => victim.key);
  const affected = victimKeys.length === 0 ? '' : `; it affects ${formatNames(victimKeys, 5)}`;
  const explained = formatNames(symptoms.map(nameNode), 12) || 'no symptom';
  return `${key}: ${causes.map(formatCause).join(' and ')} explains ${explained}${affected}`;
}

/** Says for each cause that belongs to no incident why it does not count. */
function formatUncountedCauses(graph: Graph, incidents: readonly RatedIncident[]): string[] {
  const counted = new Set(incidents.flatMap(({ causes }) => causes));
  const explained = new Set(incidents.flatMap(({ symptoms }) => symptoms));
  return graph.causes
    .filter((cause) => !counted.has(cause))
    .map((cause) => {
      const isNeeded = [...graph.collectExplained([cause])].some(
        (symptom) => symptom.isMaterial && !explained.has(symptom),
      );
      const why = isNeeded ? 'it has not settled' : 'it explains nothing material that is left';
      return `${formatCause(cause)} is no incident: ${why}`;
    });
}

function formatRatings({ key, severity, harm, ratings }: RatedIncident): string[] {
  const lines = [`${key} is ${severity}, for the harm ${harm.kind} on ${harm.key}`];
  for (const [suffererKey, rating] of ratings) {
    const { kind, failedShare } = rating.harm;
    const share = failedShare ? ` (${formatShare(failedShare)} fail)` : '';
    if (kind !== 'none') lines.push(`${suffererKey}: harm ${kind}${share}, ${rating.severity}`);
  }
  return lines;
}

function formatCause(cause: Cause): string {
  if (cause.kind === 'work') return `cause work/${cause.blame} at ${cause.key}`;
  if (cause.kind === 'slow') return `cause slow/${cause.breakdown.fault} at ${cause.key}`;
  return `cause ${cause.kind} at ${cause.key}`;
}

const formatBasis = ({ basis, breakdown }: Link): string =>
  breakdown ? `${basis}: ${breakdown.fault}${breakdown.wait ? ` at ${breakdown.wait.target.key}` : ''}` : basis;

function formatLoss(symptom: LossSymptom): string {
  const { good, lost, share, sinceMs, clients } = symptom.loss;
  const where = `${symptom.route || 'any route'}${'member' in symptom ? ` on ${symptom.member.nodeId}` : ''}`;
  const figures = `${lost} lost and ${good} good in ${formatSeconds(sinceMs)}, now ${formatShare(share)}`;
  return [where, figures, clients && formatCount(clients.hurt, 'client'), formatEvidence(symptom)]
    .filter(Boolean)
    .join(', ');
}

function formatEvidence(symptom: LossSymptom): string | undefined {
  if (symptom.form === 'rejected') return `status ${symptom.status}`;
  if (symptom.form === 'dead-letters') return `to ${symptom.loss.to}`;
  if (symptom.form === 'caught') return identifyError(symptom.caught.counted);
  if (symptom.form !== 'failed') return undefined;
  const { failures } = symptom;
  const via = failures.via === undefined ? 'calls not followed' : `via ${failures.via || 'no call'}`;
  return `${classifyFailure(failures)} ${failures.code}, ${via}`;
}

function formatCalls({
  target,
  failed,
  slow,
  count,
  isFailing,
  isWaiting,
  isBlocking,
}: Extract<Symptom, { kind: 'calls' }>): string {
  const states = Object.entries({ failing: isFailing, waiting: isWaiting, blocking: isBlocking }).flatMap(
    ([state, holds]) => (holds ? state : []),
  );
  return [`to ${target.key}`, `${failed} of ${count} fail`, `${slow} slow`, ...states].join(', ');
}

function formatSymptom(symptom: Symptom): string {
  switch (symptom.kind) {
    case 'loss':
      return formatLoss(symptom);
    case 'calls':
      return formatCalls(symptom);
    case 'external':
      return `calls to ${formatCount(symptom.calls.length, 'host')} fail or wait`;
    case 'dependency':
      return `fails for ${symptom.target?.failing.length ?? 0} of ${formatCount(symptom.target?.calls.length ?? 0, 'calling member')}`;
    case 'slow':
      return symptom.work
        ? `${symptom.work.name} takes ${formatMs(computeMeanDurationMs(symptom.work.now))}, usually ${formatMs(computeMeanDurationMs(symptom.work.usual))}`
        : 'all its work';
    case 'member':
      return `${symptom.member.nodeId}, ${symptom.condition}`;
    case 'crash':
      return `${symptom.crash.nodeId}, ${formatCount(symptom.crash.count, 'crash', 'crashes')}${symptom.crash.isAtStart ? ' at start' : ''}`;
    case 'client':
      return `${symptom.member.nodeId} does not get its calls out to ${symptom.to}`;
    case 'handler':
      return `${symptom.route} waits on ${symptom.member.nodeId}`;
    case 'limit':
      return `${symptom.member.nodeId} is near its limit of ${symptom.limit.resource}`;
    case 'unconsumed':
      return `${symptom.member.nodeId} was the last consumer`;
    case 'version':
      return `${symptom.rollout.version} fails more than ${symptom.rollout.previous}`;
    case 'shortage':
      return `it needs ${formatCount(symptom.service.needed ?? 0, 'member')}`;
    case 'group':
      return symptom.condition;
    case 'unheld':
      return symptom.gap.topics.map(({ topic, partitions }) => `${topic} ${partitions.join()}`).join('; ');
    case 'missed':
      return `${symptom.job.name} is ${formatSeconds(symptom.job.sinceMs)} late`;
    case 'run':
    case 'job':
      return formatCount((symptom.kind === 'run' ? symptom.job : symptom.job.failure).count, 'failed run');
    case 'bus':
    case 'kafka':
      return 'it does not answer';
    case 'full':
      return symptom.limit.name;
    case 'entry-point':
      return symptom.outages.map(({ url }) => url).join(', ');
    case 'backlog':
      return symptom.backlog.cause;
    case 'kept-out':
      return symptom.members.map(({ nodeId }) => nodeId).join(', ');
    case 'locked-out':
      return `by its ${symptom.by}`;
    case 'turned-away':
    case 'shed':
      return symptom.refusals.map(({ reason, streak }) => `${streak} for ${reason}`).join(', ');
    case 'unwatched':
      return symptom.restart.wasOrderly ? 'after a stop' : 'after a crash';
  }
}
