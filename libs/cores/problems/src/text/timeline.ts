/** Words the entries that are added to the timeline of a problem when it changes. */
import type { Affected, TimelineEntry } from '@muster/contracts';
import { formatNames } from '@muster/explain';

type Entry = Omit<TimelineEntry, 'atUnixMs'>;

export const OVER: Entry = { kind: 'over', text: 'It is over' };
export const ACCEPTED: Entry = { kind: 'accepted', text: 'It has lasted, and is accepted as the new usual' };
export const RETURNED: Entry = { kind: 'returned', text: 'The trouble has returned' };
export const IMPROVED: Entry = { kind: 'improved', text: 'It is no longer critical' };
export const RELAPSED: Entry = { kind: 'returned', text: 'It is critical again' };
export const wordOutlasting = (key: string): Entry => ({ kind: 'outlasting', text: `It lasts beyond ${key}` });
export const wordMerge = (key: string): Entry => ({ kind: 'merged', text: `It became a part of ${key}` });

export function wordAffectedEntries(affected: readonly Affected[], atUnixMs: number): TimelineEntry[] {
  const names = affected.map(({ name }) => name);
  const text = `${formatNames(names, 6)} ${names.length === 1 ? 'is' : 'are'} affected`;
  return names.length === 0 ? [] : [{ atUnixMs, kind: 'affected', text }];
}
