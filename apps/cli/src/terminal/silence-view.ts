/** Silences in words. Moments are in the zone of this machine, and a schedule in its own. */
import type { Mute, Problem, Silence, SilenceNote } from '@muster/contracts';
import { asSentence, capital, formatNames, formatSeconds, hasKey, TimeZone } from '@muster/explain';
import { formatMoment } from './layout.js';
import { findMachineZone, formatZonedMoment } from './machine-zone.js';

export const formatAuthor = ({ by, reason }: SilenceNote): string => `by ${by}${reason && `: ${reason}`}`;

/** An acknowledged or recurring problem still needs a person. */
export const needsPerson = (problem: Problem, mutes: readonly Mute[]): boolean =>
  (problem.silenced === undefined || problem.silenced.kind === 'recurring') &&
  !mutes.some(({ key }) => hasKey(problem, key));

/** Who has the problem, and why it is not sent. */
export function noteSentences({ acknowledged, silenced }: Problem): string[] {
  return [
    ...(acknowledged
      ? [`Acknowledged at ${formatMoment(acknowledged.createdAtUnixMs)} ${formatAuthor(acknowledged)}`]
      : []),
    ...(silenced ? [whySilenced(silenced)] : []),
  ].map((text) => asSentence(text));
}

function whySilenced(note: SilenceNote): string {
  if (note.kind === 'recurring')
    return `Not sent again: the same warning was sent at ${formatMoment(note.createdAtUnixMs)}. It is sent if it gets worse or lasts much longer`;
  return `Silenced ${note.kind === 'maintenance' ? 'for' : 'as'} ${note.kind} ${formatAuthor(note)}`;
}

export const formatSubject = ({ key = '', hosts, symptom }: Silence): string =>
  hosts ?? (symptom ? `${symptom.title} (${key})` : key);

/** When it applies. Each time states its zone. */
export function formatTerm(silence: Silence, nowUnixMs: number, zone = findMachineZone(nowUnixMs)): string {
  const { kind, schedule, window, untilUnixMs } = silence;
  if (kind === 'acknowledged') return 'until it is resolved or gets worse';
  if (window === undefined)
    return `until it gets worse${untilUnixMs ? `, or until ${formatZonedMoment(untilUnixMs, zone)}` : ''}`;
  const delay = window.fromUnixMs > nowUnixMs ? formatSeconds(window.fromUnixMs - nowUnixMs) : undefined;
  if (schedule === undefined) {
    const isOneOffset = zone.formatName(window.fromUnixMs) === zone.formatName(window.untilUnixMs);
    const from = isOneOffset ? zone.formatMoment(window.fromUnixMs) : formatZonedMoment(window.fromUnixMs, zone);
    return `from ${from} until ${formatZonedMoment(window.untilUnixMs, zone)}`;
  }
  const { days, time, timeZone } = schedule;
  const every = days === undefined ? 'day' : formatNames(days.map(capital), days.length);
  const zoneName = TimeZone.find(timeZone)?.formatName(window.fromUnixMs) ?? timeZone;
  const length = formatSeconds(window.untilUnixMs - window.fromUnixMs);
  return `every ${every} at ${time} (${zoneName}) for ${length}, ${delay ? `next in ${delay}` : 'under way'}`;
}
