/** Silences in words. Pure. */
import type { ClusterProblems, MuteResult, Silence, SilenceNote, SilenceResult } from '@muster/contracts';
import { describeOverlap, describeSentAlerts } from '@muster/explain';

const LABELS: Readonly<Record<string, string>> = {
  acknowledged: 'Acknowledged',
  expected: 'Expected',
  maintenance: 'Maintenance',
  recurring: 'Recurring warning',
  muted: 'Muted',
};

export const labelOf = (kind: string): string => LABELS[kind] ?? 'Silenced';
export const subjectOf = (key: string): string => key.replace(/^(?:service|dependency)\//, '').replace('/', ' ');

export function noteOf({ kind, by, reason }: SilenceNote): string {
  if (kind === 'recurring') return 'Not sent again, because it recurs';
  return `${kind === 'expected' ? 'Marked as expected' : labelOf(kind)} by ${by}${reason && `: “${reason}”`}`;
}

/** What the list of silences does not show of one that has just begun. It is empty once that has ended. */
export function describeConsequences(
  result: SilenceResult | MuteResult,
  { silences = [], mutes }: ClusterProblems,
  formatTime: (unixMs: number) => string,
): string {
  if ('mute' in result)
    return mutes.some(({ key }) => key === result.mute?.key)
      ? describeSentAlerts(result.notifiedReceivers).join(' ')
      : '';
  if (result.silence.kind === 'acknowledged' || !silences.some(({ id }) => id === result.silence.id)) return '';
  return [...describeOverlap(result, formatTime), ...describeSentAlerts(result.notifiedReceivers)].join(' ');
}

/** When it applies. */
export function periodOf(
  { kind, schedule, window, untilUnixMs }: Silence,
  nowUnixMs: number,
  formatTime: (unixMs: number) => string,
): string {
  if (window === undefined) {
    const end = kind === 'acknowledged' ? 'Until it worsens, or shortly after it closes' : 'Until it grows';
    return untilUnixMs === undefined ? `${end}.` : `${end}, and at most until ${formatTime(untilUnixMs)}.`;
  }
  const minutes = Math.ceil((window.untilUnixMs - window.fromUnixMs) / 60_000);
  const length = minutes % 60 === 0 ? `${minutes / 60} h` : `${minutes} min`;
  const now = window.fromUnixMs <= nowUnixMs ? `In progress until ${formatTime(window.untilUnixMs)}.` : undefined;
  if (schedule === undefined) return now ?? `On ${formatTime(window.fromUnixMs)}, for ${length}.`;
  const days = schedule.days?.map((day) => day.charAt(0).toUpperCase() + day.slice(1)).join(', ') ?? 'day';
  return `Every ${days} at ${schedule.time} (${schedule.timeZone}), for ${length}. ${now ?? `Next on ${formatTime(window.fromUnixMs)}.`}`;
}
