/**
 * Makes the verdict on an incident from the verdicts on its causes.
 *
 * The leading cause gives the kind, the suspect and the fault. All causes contribute members and listed symptoms. If
 * the leading cause lies in a service that no longer serves at all, the kind is `down` instead.
 */
import type { Problem, ProblemKind } from '@muster/contracts';
import { findEarliest, type Facts } from '../input/facts.js';
import { truncate, NODE_IDS_MAX, TITLE_LENGTH_MAX } from '../input/limits.js';
import type { Cause } from '../links/cause.js';
import type { RatedIncident } from '../severity/severity.js';
import { tallyRequests } from '../symptoms/of-work.js';
import type { Context, Service } from '../topology/topology.js';
import { listAffected } from './affected.js';
import { judgeCause } from './judge-cause.js';
import { summarizeLoss } from './loss.js';
import { findOrigins } from './origins.js';
import { listOtherKeys } from './other-keys.js';
import { blameNobody, blameService } from './suspects.js';
import { listSymptoms } from './symptom-list.js';
import type { CauseVerdict, ConcernedMember, IncidentVerdict, Suspect } from './verdict.js';

/** `incidents` holds all incidents of this evaluation, including the one to judge. */
export function judgeIncident(
  incident: RatedIncident,
  incidents: readonly RatedIncident[],
  context: Context,
): IncidentVerdict {
  const { facts } = context;
  const leadingCause = incident.causes[0] as Cause;
  const causes = incident.causes.map((cause) => judgeCause(cause, { ...context, incident }));
  const [lead, ...others] = causes as [CauseVerdict, ...CauseVerdict[]];
  const members = causes.flatMap((verdict) => verdict.members ?? []);
  const origins = findOrigins(members, incident.causes, facts);
  const isDown = isServiceDown(lead, facts) && !isLesserFault(incident, incidents);
  const failedShare = Math.max(0, ...Array.from(incident.ratings.values(), ({ harm }) => harm.failedShare ?? 0));
  return {
    key: incident.key,
    kind: isDown ? 'down' : lead.kind,
    severity: incident.severity,
    suspect: findSuspect(leadingCause, lead),
    fault: lead.fault,
    culprit: leadingCause.isUnknown ? 'unknown' : (lead.culprit ?? 'source'),
    isReleaseWorse: lead.release?.isWorse === true,
    otherFaults: others.slice(0, incident.severestCount - 1).flatMap(({ fault }) => fault ?? []),
    causes: [lead, ...others],
    symptoms: listSymptoms(incident, origins, context.past),
    affected: listAffected(incident),
    origins,
    loss: summarizeLoss(incident),
    fields: {
      ...pickSubject(lead),
      ...countMembers(members),
      ...listOtherKeys(incident, context),
      ...(failedShare > 0 && { failedShare }),
      openedAtUnixMs: lead.openedAtUnixMs ?? findEarliest(leadingCause.symptoms.map(({ sinceUnixMs }) => sinceUnixMs)),
    },
  };
}

function findSuspect(cause: Cause, { suspect: named, faultyService }: CauseVerdict): Suspect | undefined {
  const suspect = named ?? (faultyService && blameService(faultyService.name));
  if (suspect === undefined) return undefined;
  const name = truncate(suspect.name, TITLE_LENGTH_MAX);
  return cause.isUnknown ? blameNobody(name) : { ...suspect, name };
}

function pickSubject(verdict: CauseVerdict): Pick<Problem, 'service' | 'group' | 'kafka' | 'zone'> {
  const { group, kafka, zone } = verdict;
  const service = verdict.faultyService?.name ?? verdict.service;
  return {
    ...(service !== undefined && { service }),
    ...(group !== undefined && { group }),
    ...(kafka !== undefined && { kafka }),
    ...(zone !== undefined && { zone }),
  };
}

/** Counts each member once, and names the first few. */
export function countMembers(
  concerned: readonly ConcernedMember[],
): Pick<Problem, 'nodeIds' | 'memberCount' | 'downCount'> {
  const members = [...new Map(concerned.map((member) => [member.nodeId, member])).values()];
  const downCount = members.filter(({ status }) => status === 'DOWN').length;
  return {
    nodeIds: members.slice(0, NODE_IDS_MAX).map(({ nodeId }) => nodeId),
    memberCount: members.length,
    ...(downCount > 0 && { downCount }),
  };
}

/** Returns false for the kinds of problem in which members are recovering, only too few, or only weakened. */
export const isOutageKind = (kind: ProblemKind): boolean =>
  kind !== 'back' && kind !== 'too-few' && kind !== 'degraded';

function isServiceDown({ faultyService, kind, fault }: CauseVerdict, facts: Facts): boolean {
  if (faultyService === undefined || faultyService.servingCount > 0 || !isOutageKind(kind)) return false;
  // A member that stalls does not count as serving, but it still answers between its stalls.
  if (fault === 'stalls') return false;
  // A member whose consumer is stuck does not count as serving, but the rest of its work may go on.
  const hasStuckConsumer = faultyService.expected.some(({ failing }) => failing?.cause === 'stuck');
  return !hasStuckConsumer && !isStillAnswering(faultyService, facts);
}

/** Returns true if some requests still succeed, although every member is marked for its errors or is suspected. */
function isStillAnswering({ expected }: Service, facts: Facts): boolean {
  const { count, failed } = tallyRequests(expected, facts);
  return failed < count && expected.some(({ failing, status }) => failing?.cause === 'errors' || status === 'SUSPECT');
}

/**
 * Returns true if more requests of this service fail because of another incident than because of its own errors. If a
 * database outage takes the service down, the problem about one route that always fails must not claim that outage.
 */
function isLesserFault(incident: RatedIncident, incidents: readonly RatedIncident[]): boolean {
  const getShare = ({ ratings }: RatedIncident): number => ratings.get(incident.key)?.harm.failedShare ?? 0;
  return incident.causes[0]?.kind === 'work' && incidents.some((other) => getShare(other) > getShare(incident));
}
