/** What failing members share, and the others lack. */
import { formatCount, formatZone } from '@muster/explain';
import { addressIn } from '@muster/reports';
import type { Watched } from './facts.js';

export interface Trait {
  readonly kind: 'version' | 'host' | 'zone';
  readonly of: (member: Watched) => string | undefined;
  /** `host node-3`. */
  readonly format: (value: string) => string;
}

/** The zone of members that name none. */
export const NO_ZONE = 'default';

function hostOf({ tags, httpUrl, probeUrl }: Watched): string | undefined {
  const host = tags['host'] || addressIn(httpUrl ?? probeUrl ?? '')?.place.replace(/:\d+$/, '');
  return host === 'localhost' ? undefined : host;
}

export const HOST: Trait = { kind: 'host', of: hostOf, format: (host) => `host ${host}` };
export const ZONE: Trait = {
  kind: 'zone',
  of: ({ zone }) => (zone === NO_ZONE ? undefined : zone),
  format: formatZone,
};
const VERSION: Trait = {
  kind: 'version',
  of: ({ tags }) => tags['version'],
  format: (version) => `version ${version}`,
};

/**
 * Says what sets the failing members apart; empty if nothing does. For a single member only the version is compared,
 * because its host or zone proves nothing.
 */
export function sharedSentence(failing: readonly Watched[], all: readonly Watched[]): string {
  const nodeIds = new Set(failing.map(({ nodeId }) => nodeId));
  const others = all.filter(({ nodeId }) => !nodeIds.has(nodeId));
  const [first] = failing;
  // The record of a member that has left describes an earlier process.
  if (first === undefined || first.status === 'LEFT' || others.length === 0) return '';
  for (const { of, format } of nodeIds.size === 1 ? [VERSION] : [VERSION, HOST, ZONE]) {
    const value = of(first);
    if (value === undefined || failing.some((one) => of(one) !== value) || others.some((one) => of(one) === value))
      continue;
    const rest = others.length === 1 ? 'the other member' : `the ${formatCount(others.length, 'other member')}`;
    return `${nodeIds.size === 1 ? 'It has' : 'They share'} ${format(value)}, unlike ${rest}.`;
  }
  return '';
}
