/** Decides which services and groups a problem lists as affected, and on which evidence. */
import type { Victim } from '../incidents/incidents.js';
import { AFFECTED_MAX } from '../input/limits.js';
import type { Link } from '../links/graph.js';
import type { RatedIncident } from '../severity/severity.js';
import type { AffectedParty, Evidence } from './verdict.js';

/**
 * Lists the services and groups that suffer now, and then those that are still recovering. The field `through` of each
 * entry holds the key of an earlier entry, or the key of the cause.
 */
export function listAffected(incident: RatedIncident): AffectedParty[] {
  const affected = new Map<string, AffectedParty>();
  const keepIfListed = (through: string): string => (affected.has(through) ? through : incident.key);
  for (const victim of incident.victims.slice(0, AFFECTED_MAX)) {
    const { key, link, symptoms } = victim;
    const wouldBeProblem = symptoms.some(({ isMaterial, kind }) => isMaterial && kind !== 'calls');
    const severity = wouldBeProblem ? incident.ratings.get(key)?.severity : undefined;
    affected.set(key, { key, through: keepIfListed(link.to.key), severity, victim, evidence: findEvidence(link) });
  }
  for (const { key, through, severity } of incident.recovering)
    if (!affected.has(key)) affected.set(key, { key, through: keepIfListed(through), severity });
  return [...affected.values()].slice(0, AFFECTED_MAX);
}

function findEvidence({ from, to, basis, breakdown, topic }: Link): Evidence | undefined {
  if (from.kind === 'calls') return { kind: 'calls', calls: from, isInferred: basis === 'upstream' };
  if (to.kind === 'calls') return { kind: 'calls', calls: to, isInferred: false };
  if (breakdown?.wait) return { kind: 'wait', breakdown, wait: breakdown.wait };
  if (from.kind === 'group' && from.condition === 'lags')
    return { kind: from.group.state === 'catching-up' ? 'shrinking-lag' : 'growing-lag' };
  if (basis === 'topic') return { kind: from.kind === 'group' ? 'topic' : 'replies', topic };
  if (basis === 'named') return { kind: from.kind === 'crash' ? 'last-words' : 'check' };
  return from.kind === 'crash' && basis === 'inferred' ? { kind: 'exit' } : undefined;
}

/**
 * Returns true if members of the affected service crashed because of the cause. Members that are lost with
 * their host do not count.
 */
export const hasCrashedOnCause = ({ link }: Victim): boolean =>
  link.from.kind === 'crash' && link.basis !== 'shared-place';
