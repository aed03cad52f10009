/** What each stage has made in one evaluation, for `muster replay --explain`. */
import { formatCount, formatMs, formatNames, formatShare, plain } from '@muster/explain';
import { classOf, failureCountOf } from '@muster/reports';
import { meanMsOf } from '../links/added-time.js';
import type { Cause } from '../links/cause.js';
import { type Graph, isCause, type Link } from '../links/graph.js';
import type { RatedIncident } from '../severity/severity.js';
import { countOf } from '../symptoms/of-work.js';
import type { Symptom, SymptomOf } from '../symptoms/symptom.js';
import type { Topology } from '../topology/topology.js';
import type { Finding } from './description.js';

export interface Stages {
  readonly topology: Topology;
  readonly graph: Graph;
  readonly incidents: readonly RatedIncident[];
  readonly found: readonly Finding[];
}

/** By stage, in their order. */
export type Explanation = Readonly<
  Record<'topology' | 'symptoms' | 'links' | 'incidents' | 'severity' | 'text', readonly string[]>
>;

/** For each stage. */
const LINES_MAX = 60;

export function explanationOf({ topology, graph, incidents, found }: Stages): Explanation {
  const numbers = new Map(graph.symptoms.map((one, at) => [one, `S${at + 1}`]));
  const nameOf = (node: Symptom | Cause): string => (isCause(node) ? formatCause(node) : (numbers.get(node) ?? ''));
  const counted = new Set(incidents.flatMap(({ causes }) => causes));
  const explained = new Set(incidents.flatMap(({ symptoms }) => symptoms));
  const isNeeded = (cause: Cause): boolean =>
    [...graph.symptomsOf([cause])].some((one) => one.isMaterial && !explained.has(one));
  const lines = (all: readonly string[]): string[] => [
    ...all.slice(0, LINES_MAX).map(plain),
    ...(all.length > LINES_MAX ? [`and ${all.length - LINES_MAX} more`] : []),
  ];
  return {
    topology: lines([
      ...topology.services.map(
        ({ key, servingCount, expected }) =>
          `${key}: ${servingCount} of ${formatCount(expected.length, 'member')} serving`,
      ),
      ...topology.targets
        .filter(({ calls }) => calls.length > 0)
        .map(
          ({ key, calls }) =>
            `${key}: called by ${formatNames([...new Set(calls.map(({ from }) => from.service))], 5)}`,
        ),
    ]),
    symptoms: lines(
      graph.symptoms.map(
        (one) => `${nameOf(one)} ${one.kind} on ${one.key}${one.isMaterial ? ', material' : ''}: ${formatSymptom(one)}`,
      ),
    ),
    links: lines(graph.links.map((link) => `${nameOf(link.from)} -> ${nameOf(link.to)} (${formatBasis(link)})`)),
    incidents: lines([
      ...incidents.map(({ key, causes, symptoms, victims }) => {
        const affected =
          victims.length === 0
            ? ''
            : `; it affects ${formatNames(
                victims.map((one) => one.key),
                5,
              )}`;
        return `${key}: ${causes.map(formatCause).join(' and ')} explains ${formatNames(symptoms.map(nameOf), 12) || 'no symptom'}${affected}`;
      }),
      ...graph.causes
        .filter((one) => !counted.has(one))
        .map(
          (one) =>
            `${formatCause(one)} is no incident: ${isNeeded(one) ? 'it has not settled' : 'it explains nothing material that is left'}`,
        ),
    ]),
    severity: lines(
      incidents.flatMap(({ key, severity, harm, ratings }) => [
        `${key} is ${severity}, for the harm ${harm.kind} on ${harm.key}`,
        ...[...ratings]
          .filter(([, one]) => one.harm.kind !== 'none')
          .map(
            ([
              on,
              {
                harm: { kind, failedShare },
                severity: own,
              },
            ]) => `${on}: harm ${kind}${failedShare ? ` (${formatShare(failedShare)} fail)` : ''}, ${own}`,
          ),
      ]),
    ),
    text: lines(found.map(({ key, title }, at) => `${key}, from the row ${incidents[at]?.causes[0]?.kind}: ${title}`)),
  };
}

const formatCause = (cause: Cause): string =>
  `cause ${cause.kind}${cause.kind === 'work' ? `/${cause.blame}` : cause.kind === 'slow' ? `/${cause.breakdown.fault}` : ''} at ${cause.key}`;

const formatBasis = ({ basis, breakdown }: Link): string =>
  breakdown ? `${basis}: ${breakdown.fault}${breakdown.wait ? ` at ${breakdown.wait.target.key}` : ''}` : basis;

function formatOutcome(symptom: SymptomOf<'rise' | 'rejected' | 'absent' | 'external'>): string {
  switch (symptom.kind) {
    case 'rise': {
      const { route, rise, failures } = symptom;
      return `${route}, ${rise.failed} of ${rise.count} fail, usually ${formatShare(rise.usualShare)}, via ${failures.via || 'no call'}`;
    }
    case 'rejected': {
      const { route, rejection, status } = symptom;
      return `${route || 'any route'}, ${rejection.succeeded} of the usual ${Math.round(rejection.expected)} succeed, ${rejection.rejected} get ${status}`;
    }
    case 'absent':
      return `${symptom.absence.count} of at least ${Math.round(symptom.absence.expected)} requests arrive${symptom.isEntry ? ', an entry' : ''}`;
    case 'external':
      return `calls to ${formatCount(symptom.calls.length, 'host')} fail or wait`;
  }
}

function formatSymptom(symptom: Symptom): string {
  switch (symptom.kind) {
    case 'work': {
      const { member, route, failures } = symptom;
      const via = failures.via === undefined ? 'calls not followed' : `via ${failures.via || 'no call'}`;
      return `${route || 'any route'} on ${member.nodeId}, ${failureCountOf(failures)} of ${countOf(symptom)} fail, ${classOf(failures)} ${failures.code}, ${via}`;
    }
    case 'calls': {
      const { target, failed, slow, count, isFailing, isWaiting, isBlocking } = symptom;
      const states = Object.entries({ failing: isFailing, waiting: isWaiting, blocking: isBlocking }).flatMap(
        ([name, is]) => (is ? name : []),
      );
      return [`to ${target.key}`, `${failed} of ${count} fail`, `${slow} slow`, ...states].join(', ');
    }
    case 'rise':
    case 'rejected':
    case 'absent':
    case 'external':
      return formatOutcome(symptom);
    case 'dependency':
      return `fails for ${symptom.target?.failing.length ?? 0} of ${formatCount(symptom.target?.calls.length ?? 0, 'calling member')}`;
    case 'slow':
      return symptom.work
        ? `${symptom.work.name} takes ${formatMs(meanMsOf(symptom.work.now))}, usually ${formatMs(meanMsOf(symptom.work.usual))}`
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
    case 'job':
      return `${formatCount(symptom.job.failure.count, 'failed run')}`;
    case 'bus':
    case 'kafka':
      return 'it does not answer';
    case 'backlog':
      return symptom.backlog.cause;
  }
}
