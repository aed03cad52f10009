/** The time zone of this machine, for confirmations that must say in which zone their times are. */
import { formatUtcOffset, TimeZone } from '@muster/explain';

/** A variable such as `TZ=UTC+3` gives the zone no name, and then its current offset stands for it. */
export function findMachineZone(nowUnixMs: number): TimeZone {
  const name: string | undefined = Intl.DateTimeFormat().resolvedOptions().timeZone;
  const offset = formatUtcOffset(-60_000 * new Date(nowUnixMs).getTimezoneOffset());
  const zone = TimeZone.find(name ?? offset) ?? TimeZone.find(offset);
  if (zone === undefined) throw new Error(`the time zone of this machine (${offset}) cannot be read: set TZ`);
  return zone;
}

/** `2027-03-01 02:30:00 (Europe/Berlin, UTC+01:00)`. */
export const formatZonedMoment = (unixMs: number, zone = findMachineZone(unixMs)): string =>
  `${zone.formatMoment(unixMs)} (${zone.formatName(unixMs)})`;
