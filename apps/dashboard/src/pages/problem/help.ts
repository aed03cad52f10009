/** The section of "I got this message" that explains a problem. Pure. */
import type { Problem } from '@muster/contracts';

/** The first that matches `SUBJECT KIND CAUSE FAULT` applies, where the subject is the first part of the key. */
export const SECTIONS = [
  [/^(host|zone|check) |silence/, 'many-fail-together'],
  [/^(cluster|kafka) /, 'muster-itself-is-unwell'],
  [/^group|unconsumed|no-subscriber| evicted/, 'messages-pile-up'],
  [/caught-errors|writes-lost|dry-topic|dead-letters/, 'work-ends-well-and-goes-wrong'],
  [/thread|time-limit|call-surge/, 'the-caller-is-at-fault'],
  [/version|address/, 'a-rollout-went-wrong'],
  [/pool/, 'a-pool-is-exhausted'],
  [/rejected|no-traffic/, 'requests-are-refused-or-missing'],
  [/locked/, 'a-table-may-be-locked'],
  [/unknown/, 'the-cause-is-not-known'],
  [/slow-(target|connection|calls)/, 'queries-or-calls-are-slow'],
  [/slow|starved/, 'a-service-is-slow'],
  [/dependency|connection|external/, 'a-server-fails'],
  [/lost|back|too-few|(down|start|killed|evicted)$/, 'members-are-lost'],
  [/job|script|bug|schema|disk|other|timeout/, 'a-route-or-job-fails'],
] as const;

export function helpSectionOf({
  key,
  kind,
  cause,
  fault,
  faultKind,
  isLocked,
}: Pick<Problem, 'key' | 'kind' | 'cause' | 'fault' | 'faultKind' | 'isLocked'>): string {
  const ofCaller = faultKind === 'time-limit' || faultKind === 'call-surge' ? faultKind : undefined;
  const facts = [key.split('/')[0], kind, cause?.kind, isLocked ? 'locked' : (ofCaller ?? fault)].join(' ');
  return SECTIONS.find(([pattern]) => pattern.test(facts))?.[1] ?? 'messages';
}
