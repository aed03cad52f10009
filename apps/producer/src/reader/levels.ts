/**
 * Maps the level names and numbers of common loggers to Muster's six levels. Pure.
 *
 * A number's meaning depends on the scale: 3 is an error in syslog and a minor detail elsewhere. A number outside the
 * known scales gives no level.
 */
import type { LogLevel } from '@muster/contracts';

const WORDS: ReadonlyMap<string, LogLevel> = new Map(
  Object.entries({
    trace: 'trace trc trce verbose vrb silly finest',
    debug: 'debug dbg dbug debu http fine finer',
    info: 'info inf information informational notice note log config default success',
    warn: 'warn wrn warning',
    error: 'error err erro severe fail',
    fatal: 'fatal ftl fata critical crit panic pani dpanic alert emerg emergency',
  } satisfies Record<LogLevel, string>).flatMap(([level, words]) =>
    words.split(' ').map((word) => [word, level as LogLevel] as const),
  ),
);
const WORD_CHARS_MAX = 16;
/** Go's `slog` writes levels between its own as a distance: `INFO+2`. */
const DISTANCE = /^(debug|info|warn|error)([+-]\d{1,3})$/;
const SLOG: Readonly<Record<string, number>> = { debug: -4, info: 0, warn: 4, error: 8 };

/** Upper and lower case alike; undefined for any other text. */
export function levelOfWord(word: string): LogLevel | undefined {
  if (word.length > WORD_CHARS_MAX) return undefined;
  const lower = word.trim().toLowerCase();
  const known = WORDS.get(lower);
  if (known !== undefined) return known;
  const [, base = '', distance] = DISTANCE.exec(lower) ?? [];
  return distance === undefined ? undefined : levelOfSlog(SLOG[base]! + Number(distance));
}

function levelOfSlog(value: number): LogLevel {
  if (value < -4) return 'trace';
  if (value < 0) return 'debug';
  if (value < 4) return 'info';
  if (value < 8) return 'warn';
  return value < 12 ? 'error' : 'fatal';
}

const SYSLOG: readonly LogLevel[] = ['fatal', 'fatal', 'fatal', 'error', 'warn', 'info', 'info', 'debug'];

/** 0 emergency to 7 debug (RFC 5424, section 6.2.1). */
export const levelOfSyslog = (severity: number): LogLevel | undefined => SYSLOG[severity];

const TENS: readonly LogLevel[] = ['trace', 'debug', 'info', 'warn', 'error', 'fatal'];
const HUNDREDS: readonly LogLevel[] = ['debug', 'info', 'warn', 'error', 'fatal', 'fatal'];

/**
 * 10 trace to 60 fatal, as pino and bunyan count; from 200 as monolog does (info) to 600; from 5000 as log4j does
 * (trace) to 50000.
 */
export function levelOfNumber(value: number): LogLevel | undefined {
  if (value >= 10 && value <= 100) return TENS[Math.min(5, Math.floor(value / 10) - 1)];
  if (value >= 200 && value <= 600) return HUNDREDS[Math.floor(value / 100) - 1];
  if (value >= 5000 && value <= 50_000) return TENS[Math.floor(value / 10_000)];
  return undefined;
}

/** 10 debug to 50 critical, as Python counts. */
export const levelOfPython = (value: number): LogLevel | undefined =>
  value >= 10 && value <= 50 ? TENS[Math.floor(value / 10)] : undefined;

/** 1 to 24 in steps of four, as OpenTelemetry counts. */
export const levelOfTelemetry = (value: number): LogLevel | undefined =>
  value >= 1 && value <= 24 ? TENS[Math.ceil(value / 4) - 1] : undefined;
