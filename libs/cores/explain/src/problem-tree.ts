/** The path from the cause of a problem to those affected, for the page, the command line and Markdown. */
import type { Affected, Problem } from '@muster/contracts';

export interface Branch extends Affected {
  readonly children: Branch[];
}

/** An entry whose `through` names no earlier one is attached to the cause, so that none is lost and no cycle forms. */
export function affectedTree({ key, affected = [] }: Pick<Problem, 'key' | 'affected'>): Branch[] {
  const roots: Branch[] = [];
  const childrenOf = new Map([[key, roots]]);
  for (const one of affected) {
    const children: Branch[] = [];
    (childrenOf.get(one.through) ?? roots).push({ ...one, children });
    if (!childrenOf.has(one.key)) childrenOf.set(one.key, children);
  }
  return roots;
}

/** The root of the tree. Null if the problem has neither a cause nor anybody affected. */
export function rootOf({
  key,
  kind,
  cause,
  affected = [],
}: Problem): { label: string; name: string; isKnown: boolean } | null {
  if (cause === undefined && affected.length === 0) return null;
  if (cause === undefined || cause.kind === 'unknown')
    return { label: 'Traced to', name: cause?.name || key, isKnown: false };
  return { label: kind === 'back' ? 'Cause, now resolved' : 'Cause', name: cause.name, isKnown: true };
}

/** A consumer group often has the name of its service. */
export const affectedName = ({ key, name }: Affected): string => (key === `group/${name}` ? `group ${name}` : name);
