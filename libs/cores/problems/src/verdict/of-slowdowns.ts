/** Judges a slowdown: decides who is blamed for the added time. */
import { listCallingServices } from '@muster/reports';
import { extractKeyName, listServiceNames } from '../input/facts.js';
import type { Wait } from '../links/added-time.js';
import type { Breakdown } from '../links/breakdown.js';
import type { SlowCause } from '../links/cause.js';
import type { WorkSymptom } from '../symptoms/loss.js';
import { filterByKind, type Symptom } from '../symptoms/symptom.js';
import type { SuspectRelease } from '../topology/rollouts.js';
import { blameConnection, blameNobody, blamePlace, blameServer, blameService, blameVersion } from './suspects.js';
import type { Culprit, Judge, JudgingContext, Suspect } from './verdict.js';

/** Says where a slowdown comes from. */
export type SlowSource =
  | { readonly kind: 'host' | 'lag' | 'service' }
  | { readonly kind: 'version'; readonly rollout: SuspectRelease }
  | { readonly kind: 'target' | 'connection'; readonly wait: Wait };

export function findSlowSource({ key, isOnlyLag, rollout, breakdown: { fault, wait } }: SlowCause): SlowSource {
  if (key.startsWith('host/')) return { kind: 'host' };
  if (isOnlyLag) return { kind: 'lag' };
  if (rollout !== undefined) return { kind: 'version', rollout };
  if (wait !== undefined && (fault === 'target' || fault === 'connection')) return { kind: fault, wait };
  return { kind: 'service' };
}

/** Returns the node ids of the slow members if their peers are not slow, and otherwise the name of the service. */
export const listSlowParties = ({ service, members, peers }: Breakdown): string[] =>
  peers.length > 0 && members.length > 0 ? members.map(({ nodeId }) => nodeId) : [service.name];

export const areOnlySomeMembersSlow = (breakdown: Breakdown): boolean =>
  listSlowParties(breakdown)[0] !== breakdown.service.name;

/** Lists the members and services whose calls to the blamed target are slow. */
export const listSlowCallers = ({ breakdown, others }: SlowCause): string[] => [
  ...new Set([...listSlowParties(breakdown), ...listCallingServices(others?.slow ?? [])]),
];

/**
 * Lists the failing routes of the slow service, if the slowdown is the only cause of the incident. If there is another
 * cause, that cause reports the failing routes.
 */
export function listFailingWork({ key }: SlowCause, { causes, symptoms }: JudgingContext['incident']): WorkSymptom[] {
  const isOfSlowService = (symptom: Symptom): boolean => symptom.key === key && symptom.isMaterial;
  return causes.length === 1 ? filterByKind('failed', symptoms).filter(isOfSlowService) : [];
}

function findSuspect(cause: SlowCause): Suspect {
  const { breakdown } = cause;
  const { name } = breakdown.service;
  const source = findSlowSource(cause);
  switch (source.kind) {
    case 'host':
      return blamePlace('host', extractKeyName(cause.key));
    case 'lag':
      return breakdown.fault === 'traffic' ? blameService(name) : blameNobody(name);
    case 'version':
      return blameVersion(source.rollout, name);
    case 'connection':
      return blameConnection(listSlowCallers(cause), source.wait.target);
    case 'target': {
      const { target } = source.wait;
      return target.service === null
        ? blameServer({ scheme: target.scheme, place: extractKeyName(target.key) })
        : blameService(target.name);
    }
    case 'service':
      return breakdown.fault === 'unknown' && !areOnlySomeMembersSlow(breakdown)
        ? blameNobody(name)
        : blameService(name);
  }
}

function findCulprit({ rollout, breakdown: { fault } }: SlowCause): Culprit {
  if (rollout !== undefined) return 'source';
  if (fault === 'unknown') return 'unknown';
  return fault === 'connection' ? 'way' : 'source';
}

function findService({ key, members }: SlowCause): string | undefined {
  if (key.startsWith('service/')) return extractKeyName(key);
  const services = listServiceNames(members);
  return services.length === 1 ? services[0] : undefined;
}

export const judgeSlowdown: Judge<'slow'> = (cause, { incident }) => ({
  kind: listFailingWork(cause, incident).length > 0 ? 'failing' : 'degraded',
  fault: `slow-${cause.breakdown.fault}`,
  suspect: findSuspect(cause),
  culprit: findCulprit(cause),
  service: findService(cause),
  members: cause.members,
});
