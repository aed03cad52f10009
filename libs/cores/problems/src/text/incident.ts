/**
 * Puts the verdict on an incident into words: the texts of its first causes, and the sentences that any problem has.
 */
import type { TimelineEntry } from '@muster/contracts';
import { formatCount, formatNames, formatNumber, plain, shortenAdvice } from '@muster/explain';
import { keepKnownCommands } from '@muster/report-texts';
import { type Facts, getFreshReport, type Watched } from '../input/facts.js';
import { truncate, REASON_LENGTH_MAX, TITLE_LENGTH_MAX } from '../input/limits.js';
import { hasPartialCounts } from '../input/observation.js';
import type { RatedIncident } from '../severity/severity.js';
import type { LossSymptom } from '../symptoms/loss.js';
import { filterByKind } from '../symptoms/symptom.js';
import { COORDINATOR, type Service } from '../topology/topology.js';
import { isOutageKind } from '../verdict/judge-incident.js';
import type { AffectedParty, IncidentVerdict, Origins, SymptomSubject } from '../verdict/verdict.js';
import { formatPassedOn } from './addresses.js';
import { type AffectedWords, wordAffected } from './affected.js';
import { formatWhatChanged, listDeployments } from './changes.js';
import { formatIncidentImpact } from './impact.js';
import { formatDeadLettersTitle } from './of-dead-letters.js';
import { formatCaughtTitle, formatDryTitle } from './of-hidden.js';
import { formatRejectionTitle, formatUnusedTitle } from './of-losses.js';
import { formatRouteTitle } from './of-work.js';
import { chooseVerb, formatSharedTrait, joinSentences, listNodeIds } from './phrases.js';
import { wordCause } from './table.js';
import { formatTitle } from './title.js';
import type { WordingContext, Words } from './words.js';

export interface IncidentWords extends Required<Words> {
  readonly impact: string;
  readonly formatSymptom: (subject: SymptomSubject) => string;
  readonly wordAffected: (party: AffectedParty) => AffectedWords;
}

const DEPLOYMENTS_MAX = 5;
/** A message describes at most this many causes. Further causes appear only in its list of symptoms. */
const DESCRIBED_CAUSES_MAX = 2;
const ORIGINS_LENGTH_MAX = 200;

/** `incidents` holds all incidents of this evaluation, because a text may mention others that began with it. */
export function wordIncident(
  verdict: IncidentVerdict,
  incidents: readonly RatedIncident[],
  context: WordingContext,
): IncidentWords {
  const { incident, facts } = context;
  const wordsOfCauses = incident.causes.map((cause, index) =>
    wordCause(cause, { ...context, release: verdict.causes[index]?.release }),
  );
  const described = wordsOfCauses.slice(0, DESCRIBED_CAUSES_MAX);
  const { title, remainder } = formatTitle(verdict, described);
  const evidence = joinSentences(
    described[0]?.reason,
    remainder,
    described[1]?.reason,
    formatService(verdict, facts),
    formatPassedOn(incident, incidents),
    formatUnrelatedCalls(incident),
  );
  // The closing sentences are shortened separately, and the evidence gets the remaining room, so that long evidence
  // cannot push them out of the message.
  const ending = truncate(
    `${formatPartialCounts(context)}${formatOrigins(verdict.origins)} ${formatWhatChanged(verdict, context)}`,
    REASON_LENGTH_MAX / 2,
  );
  const formatSubject = (subject: SymptomSubject): string =>
    subject.kind === 'cause'
      ? (wordsOfCauses[incident.causes.indexOf(subject.cause)]?.title ?? '')
      : formatOtherSubject(subject, verdict.origins);
  return {
    title,
    reason: `${truncate(evidence, REASON_LENGTH_MAX - ending.length - 1)} ${ending}`.trim(),
    advice: finishAdvice(described),
    impact: truncate(formatIncidentImpact(incident), TITLE_LENGTH_MAX),
    timeline: [...listRecentDeployments(context), ...described.flatMap(({ timeline }) => timeline ?? [])],
    isLocked: described.some(({ isLocked }) => isLocked),
    formatSymptom: (subject) => truncate(formatSubject(subject), TITLE_LENGTH_MAX),
    wordAffected: (party) => wordAffected(party, context),
  };
}

/** Only Muster's own commands stay marked, so that no text from a member is offered for copying. */
function finishAdvice(described: readonly Words[]): string {
  const advice = new Set(described.map((words) => keepKnownCommands(plain(words.advice))));
  return shortenAdvice([...advice].join(' '), REASON_LENGTH_MAX);
}

function formatOtherSubject(subject: Exclude<SymptomSubject, { kind: 'cause' }>, origins: Origins): string {
  if (subject.kind === 'origins') return `It affects members ${formatNames([...origins.nodeIdsByOrigin.keys()])}`;
  const [first] = subject.symptoms as [LossSymptom];
  switch (first.form) {
    case 'failed':
      return formatRouteTitle(first.service.name, filterByKind('failed', subject.symptoms));
    case 'caught':
      return formatCaughtTitle([first, ...filterByKind('caught', subject.symptoms.slice(1))]);
    case 'rejected':
      return formatRejectionTitle(first);
    case 'dead-letters':
      return formatDeadLettersTitle(first);
    case 'dry':
      return formatDryTitle(first);
    case 'unused':
    case 'absent':
      return formatUnusedTitle(first);
  }
}

/** Says where each member runs. Says nothing if all members run in the same place, because the title then names it. */
function formatOrigins({ nodeIdsByOrigin, sharedOrigin }: Origins): string {
  if (sharedOrigin !== undefined) return '';
  const sentences = Array.from(
    nodeIdsByOrigin,
    ([origin, nodeIds]) => `${formatNames(nodeIds, 2)} ${chooseVerb(nodeIds.length, 'runs', 'run')} ${origin}.`,
  );
  return truncate(sentences.join(' '), ORIGINS_LENGTH_MAX);
}

function listRecentDeployments({ incident, topology, facts }: WordingContext): TimelineEntry[] {
  const services = [incident, ...incident.victims].flatMap(({ key }) => topology.findServiceByKey(key) ?? []);
  return services.flatMap((service) => listDeployments(service, facts)).slice(0, DEPLOYMENTS_MAX);
}

/** Returns a sentence with a space at its end, or an empty string if all counts in the message are complete. */
function formatPartialCounts({ incident, topology, facts }: WordingContext): string {
  const keys = new Set([incident, ...incident.symptoms].map(({ key }) => key));
  const services = [...keys].flatMap((key) => topology.findServiceByKey(key) ?? []);
  const names = services.filter(({ expected }) => hasPartialCounts(expected, facts)).map(({ name }) => name);
  return names.length === 0 ? '' : `The counts from ${formatNames(names)} may cover only a sample. `;
}

function formatUnrelatedCalls({ unrelatedCalls }: RatedIncident): string {
  const [first] = unrelatedCalls;
  if (first === undefined) return '';
  const targets = unrelatedCalls.map(({ target }) => target.name);
  return `Calls from ${first.service.name} to ${formatNames(targets)} are failing too.`;
}

/** Says what sets the failing members of a service apart, and how many of its members still serve. */
function formatService({ kind, causes }: IncidentVerdict, facts: Facts): string {
  const { faultyService: service, suspect } = causes[0];
  if (service === undefined) return '';
  const nodeIds = new Set(causes.slice(0, DESCRIBED_CAUSES_MAX).flatMap(({ members = [] }) => listNodeIds(members)));
  const members = service.all.filter(({ nodeId }) => nodeIds.has(nodeId));
  return joinSentences(
    suspect?.kind !== 'version' && formatSharedTrait(members, service.expected),
    formatEjected(members, facts),
    kind !== 'down' && isOutageKind(kind) && formatServing(service, facts),
  );
}

function formatServing({ name, expected, servingCount, needed }: Service, facts: Facts): string {
  // Nothing is said if the service has no minimum, and all or none of its members serve. "All serve" would contradict a
  // title about a crash, and "none serves" a title about only some failing requests.
  if (needed === null && (servingCount === expected.length || servingCount === 0)) return '';
  if (name === COORDINATOR && needed !== null) {
    const spareCount = facts.coordinatorsMayFail ?? servingCount - Math.floor(needed / 2) - 1;
    const outlook =
      spareCount > 0
        ? `and ${formatNumber(spareCount)} more may fail`
        : 'but one more failure would cost them their majority';
    return `The other coordinators are still working, ${outlook}.`;
  }
  const part = `${formatNumber(servingCount)} of ${formatCount(expected.length, 'member')} of ${name}`;
  const minimum = needed === null ? '' : `, and its minimum is ${formatNumber(needed)}`;
  return `${part} ${chooseVerb(servingCount, 'is', 'are')} getting traffic${minimum}.`;
}

function formatEjected(members: readonly Watched[], facts: Facts): string {
  const nodeIds = listNodeIds(members.filter((member) => getFreshReport(member, facts)?.isEjected));
  if (nodeIds.length === 0) return '';
  const who = members.length === 1 ? 'It is' : `${formatNames(nodeIds)} ${chooseVerb(nodeIds.length, 'is', 'are')}`;
  return `${who} ejected from the Kubernetes Service, and will be tried again.`;
}
