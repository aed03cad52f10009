/** Words the entries that are added to the timeline of a problem when it changes. */
import type { Affected, SilenceNote, TimelineEntry } from '@muster/contracts';
import { capital, formatNames, formatSeconds, plain } from '@muster/explain';

type Entry = Omit<TimelineEntry, 'atUnixMs'>;

export const OVER: Entry = { kind: 'over', text: 'Resolved' };
export const RESOLVED_BY_OPERATOR: Entry = { kind: 'over', text: 'Resolved by an operator' };
export const ACCEPTED: Entry = { kind: 'accepted', text: 'Accepted as the new normal, because it has lasted' };
export const RETURNED: Entry = { kind: 'returned', text: 'The problem came back' };
export const IMPROVED: Entry = { kind: 'improved', text: 'Downgraded to a warning' };
export const RELAPSED: Entry = { kind: 'returned', text: 'Critical again' };
export const wordOutlasting = (key: string): Entry => ({
  kind: 'outlasting',
  text: `Still open after ${key} was resolved`,
});
export const wordMerge = (key: string): Entry => ({ kind: 'merged', text: `Merged into ${key}` });

const SILENCE_WORDS: Readonly<Record<string, readonly [begun: string, noun: string]>> = {
  acknowledged: ['Acknowledged', 'acknowledgement'],
  expected: ['Marked as expected', 'mark as expected'],
  maintenance: ['Put in maintenance', 'maintenance'],
  muted: ['Muted', 'mute'],
};
export const wordSilence = ({ kind, by, reason }: Pick<SilenceNote, 'kind' | 'by' | 'reason'>): string =>
  `${SILENCE_WORDS[kind]?.[0] ?? 'Silenced'} by ${by}${reason && `: ${reason}`}`;
export const wordSilenceEnd = (kind: string, by: string): string =>
  `The ${SILENCE_WORDS[kind]?.[1] ?? 'silence'} was ended by ${plain(by) || 'an operator'}`;
/** `reason` names the author, as in `muted by ada: new kernel`. */
export const wordMute = (reason: string, forMs: number): string =>
  `${capital(plain(reason))} (for ${formatSeconds(forMs)})`;

export function wordAffectedEntries(affected: readonly Affected[], atUnixMs: number): TimelineEntry[] {
  const names = affected.map(({ name }) => name);
  const text = `${formatNames(names, 6)} ${names.length === 1 ? 'is' : 'are'} affected`;
  return names.length === 0 ? [] : [{ atUnixMs, kind: 'affected', text }];
}
