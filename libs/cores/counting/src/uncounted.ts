/** Names the work that a process does not count, in the same words for its start line and for the readers of a cluster. */
import type { Uncounted } from '@muster/contracts';

/** Returns a phrase that can follow "cannot see". A kind from a later release is shown by its name. */
export function nameUncounted({ kind, name }: Uncounted): string {
  if (kind === 'package') return `work that comes through the package ${name}`;
  if (kind === 'spans') return `the work in the spans of ${name}`;
  return kind === 'sampled' ? `work that is sampled away by ${name}` : name;
}
