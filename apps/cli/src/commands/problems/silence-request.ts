/** Turns what the user typed into the request for a silence. The leader checks patterns, times of day and time zones. */
import {
  type ClusterProblems,
  MUTE_MS_MAX,
  type Schedule,
  type SilenceRequest,
  type Weekday,
  WEEKDAYS,
} from '@muster/contracts';
import { plain } from '@muster/explain';
import { CliError, EXIT } from '../../exit-codes.js';
import { comingTimeOf } from '../../options/time-option.js';
import { keyToMute, keyToShow } from './mute-key.js';

export type SilenceKind = SilenceRequest['kind'];

export interface SilenceFlags {
  readonly reason: string;
  readonly for?: number;
  readonly symptom?: string;
  readonly hosts?: string;
  readonly at?: string;
  readonly every?: string;
  readonly timeZone?: string;
}

export interface Typed extends SilenceFlags {
  readonly kind: SilenceKind;
  readonly key: string | undefined;
}

const DAY_NAMES = ['monday', 'tuesday', 'wednesday', 'thursday', 'friday', 'saturday', 'sunday'];
const usage = (message: string): CliError => new CliError(EXIT.usage, plain(message));

export function requestOf(typed: Typed, known: ClusterProblems, nowUnixMs: number): SilenceRequest {
  const { kind, reason, hosts, symptom } = typed;
  const [given, forMs] = [typed.key?.trim() ?? '', typed.for && Math.round(typed.for)];
  if (forMs !== undefined && (forMs < 1000 || forMs > MUTE_MS_MAX)) throw usage('--for must be from 1s to 30d');
  if (kind === 'acknowledged') return { kind, reason, key: keyToMute(given, known) };
  if (kind === 'maintenance')
    return { kind, reason, key: keyToMute(given, known), forMs: forMs ?? 3_600_000, ...startOf(typed, nowUnixMs) };
  if (hosts !== undefined && given === '' && symptom === undefined) return { kind, reason, forMs, hosts };
  if (hosts !== undefined || given === '' || /^[^/]*\*/.test(given))
    throw usage(
      "give either the key of a problem, perhaps with --symptom, or a pattern such as --hosts '*.example.com'",
    );
  const key = keyToShow(given, known);
  return { kind, reason, forMs, key, symptom: symptomOf(key, symptom, known) };
}

function symptomOf(key: string, given: string | undefined, { problems, closed }: ClusterProblems): string | undefined {
  const { symptoms = [] } = [...problems, ...closed].find((one) => one.key === key) ?? {};
  const named = symptoms.filter(({ id, title }) => id === given || title.includes(given ?? ''));
  if (named.length <= 1) return named[0]?.id ?? given;
  const choices = named.map(({ id, title }) => `\n  --symptom ${plain(id)}  ${plain(title)}`);
  throw new CliError(
    EXIT.usage,
    `${plain(key)} has several symptoms. Add the one that is expected:${choices.join('')}`,
  );
}

function startOf({ at, every, timeZone }: Typed, nowUnixMs: number): { fromUnixMs?: number; schedule?: Schedule } {
  if (every !== undefined) {
    const days = /^(?:day|daily)$/i.test(every) ? undefined : [...new Set(every.split(',').flatMap(daysOf))];
    if (at === undefined) throw usage('--every needs a time of day, such as --at 02:30');
    return { schedule: { days, time: at, timeZone: timeZone ?? Intl.DateTimeFormat().resolvedOptions().timeZone } };
  }
  if (timeZone !== undefined)
    throw usage('--time-zone needs --every. For a single maintenance, give the offset: --at 2027-03-01T02:30+01:00');
  if (at === undefined || at === 'now') return {};
  const fromUnixMs = comingTimeOf(at, nowUnixMs);
  if (fromUnixMs === null) throw usage(`--at '${at}' is not a time: write it like 02:30 or "2027-03-01 02:30"`);
  return { fromUnixMs };
}

/** One day, or a range such as `mon-fri` or `fri-mon`. */
function daysOf(given: string): Weekday[] {
  const [, first = given, last = given] = /^([^-]+)-([^-]+)$/.exec(given) ?? [];
  const onwards = [...WEEKDAYS, ...WEEKDAYS].slice(WEEKDAYS.indexOf(dayOf(first)));
  return onwards.slice(0, onwards.indexOf(dayOf(last)) + 1);
}

function dayOf(given: string): Weekday {
  const day = WEEKDAYS.find((one, at) => [one, DAY_NAMES[at]].includes(given.trim().toLowerCase()));
  if (day === undefined) throw usage(`--every '${given}' is not a day: give day, or some of ${WEEKDAYS.join(',')}`);
  return day;
}
