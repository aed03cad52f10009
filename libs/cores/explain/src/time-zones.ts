/** Time zones: which names are safe to use, and what the clocks of a zone show. */
import { plain } from '@muster/wording';

const MINUTE_MS = 60_000;
const DAY_MS = 86_400_000;
const MOMENT_FORMAT = {
  year: 'numeric',
  month: '2-digit',
  day: '2-digit',
  hour: '2-digit',
  minute: '2-digit',
  second: '2-digit',
  hourCycle: 'h23',
} as const;

/** What people mean by an abbreviation, the likeliest first. A `D` or `S` for the season does not change the place. */
const MEANINGS: readonly (readonly [abbreviation: RegExp, zones: readonly string[]])[] = [
  [/^BST$/, ['Europe/London', 'Asia/Dhaka']],
  [/^IST$/, ['Asia/Kolkata', 'Europe/Dublin', 'Asia/Jerusalem']],
  [/^CST$/, ['America/Chicago', 'Asia/Shanghai']],
  [/^AST$/, ['America/Halifax', 'Asia/Riyadh']],
  [/^MST$/, ['America/Denver', 'America/Phoenix']],
  [/^E[SD]?T$/, ['America/New_York']],
  [/^CD?T$/, ['America/Chicago']],
  [/^MD?T$/, ['America/Denver']],
  [/^P[SD]?T$/, ['America/Los_Angeles']],
  [/^(?:CEST|MES?Z)$/, ['Europe/Berlin']],
  [/^EEST$/, ['Europe/Athens']],
  [/^WEST$/, ['Europe/Lisbon']],
  [/^AE[SD]?T$/, ['Australia/Sydney']],
  [/^NZ[SD]T$/, ['Pacific/Auckland']],
  [/^JST$/, ['Asia/Tokyo']],
  [/^KST$/, ['Asia/Seoul']],
  [/^SGT$/, ['Asia/Singapore']],
  [/^MSK$/, ['Europe/Moscow']],
];
const ABBREVIATION = /^[A-Z]{2,3}T$/;
/** These are zones of the IANA database, and their clocks are those that people mean by them all year. */
const SAFE_ABBREVIATIONS = ['GMT', 'UCT', 'CET', 'MET', 'EET', 'WET', 'HST'];

/** A time zone that this runtime knows. */
export class TimeZone {
  private constructor(
    readonly name: string,
    private readonly format: Intl.DateTimeFormat,
  ) {}

  /** Takes every name that the runtime knows, also one that `findTimeZoneFault` refuses, so that stored ones work. */
  static find(name: string): TimeZone | undefined {
    try {
      return new TimeZone(name, new Intl.DateTimeFormat('en-US', { timeZone: name, timeZoneName: 'longOffset' }));
    } catch {
      return undefined;
    }
  }

  /** What its clocks show at that moment, counted as if they showed UTC. */
  toLocalMs(unixMs: number): number {
    const [, sign, hours = 0, minutes = 0] = /GMT([+-])(\d\d):(\d\d)/.exec(this.format.format(unixMs)) ?? [];
    return unixMs + (sign === '-' ? -1 : 1) * (60 * Number(hours) + Number(minutes)) * MINUTE_MS;
  }

  /** As in RFC 5545, a time that daylight saving skips is that much later, and of a time that occurs twice the first counts. */
  toUnixMs(localMs: number): number {
    const byOffsetAt = (unixMs: number): number => localMs - (this.toLocalMs(unixMs) - unixMs);
    const [byOldOffset, byNewOffset] = [byOffsetAt(localMs - DAY_MS), byOffsetAt(localMs + DAY_MS)];
    return [byOldOffset, byNewOffset].find((unixMs) => this.toLocalMs(unixMs) === localMs) ?? byOldOffset;
  }

  /** `2027-03-01 02:30:00`. */
  formatMoment(unixMs: number): string {
    const format = new Intl.DateTimeFormat('en-US', { timeZone: this.name, ...MOMENT_FORMAT });
    const parts = Object.fromEntries(format.formatToParts(unixMs).map(({ type, value }) => [type, value]));
    const { year, month, day, hour, minute, second } = parts;
    return `${year}-${month}-${day} ${hour}:${minute}:${second}`;
  }

  /** `Europe/London, UTC+01:00`. The offset shows how a name was understood, since `Etc/GMT+1` lies behind UTC. */
  formatName(unixMs: number): string {
    const offset = formatUtcOffset(this.toLocalMs(unixMs) - unixMs);
    if (this.name.toUpperCase() === 'UTC') return 'UTC';
    return /^[+-]/.test(this.name) ? `UTC${offset}` : `${this.name}, UTC${offset}`;
  }
}

/** `+05:30`. */
export function formatUtcOffset(offsetMs: number): string {
  const minutes = Math.round(Math.abs(offsetMs) / MINUTE_MS);
  const parts = [Math.floor(minutes / 60), minutes % 60].map((part) => String(part).padStart(2, '0'));
  return `${offsetMs < 0 ? '-' : '+'}${parts.join(':')}`;
}

/**
 * Says why a name cannot be used for a new maintenance, and what to give instead. Returns null if it can be used.
 * Abbreviations are refused, because the runtime reads `BST` as Bangladesh, and gives `EST` no summer time.
 */
export function findTimeZoneFault(name: string): string | null {
  const [quoted, upperCase] = [`'${plain(name)}'`, name.toUpperCase()];
  const [, meanings] = MEANINGS.find(([abbreviation]) => abbreviation.test(upperCase)) ?? [];
  const isKnown = TimeZone.find(name) !== undefined;
  const isUnsafeAbbreviation = isKnown && ABBREVIATION.test(upperCase) && !SAFE_ABBREVIATIONS.includes(upperCase);
  if (meanings !== undefined || isUnsafeAbbreviation) {
    const examples = (meanings ?? ['Europe/Berlin']).join(' or ');
    return `${quoted} is ambiguous as a time zone: name the place, such as ${examples}`;
  }
  if (isKnown) return null;
  const ending = `/${upperCase.replaceAll(' ', '_')}`;
  const city = Intl.supportedValuesOf('timeZone').find((zone) => `/${zone.toUpperCase()}`.endsWith(ending));
  return `${quoted} is not a time zone: ${city ? `did you mean ${city}?` : 'give one such as Europe/Berlin, UTC or +01:00'}`;
}
