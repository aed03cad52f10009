/**
 * The field names that loggers use for time, level, message and service. Case is ignored, except in `PRIORITY`. Nested
 * names are joined by dots, so `{"log":{"level":…}}` equals `{"log.level":…}`.
 *
 * If a record has several names of a list, the first with a readable value wins. The lists put specific names before
 * general ones, and words before numbers.
 */
import type { LogLevel } from '@muster/contracts';
import { withoutColours } from './colours.js';
import { levelOfNumber, levelOfPython, levelOfSyslog, levelOfTelemetry, levelOfWord } from './levels.js';

export type Role = 'time' | 'level' | 'message' | 'service';

export interface FieldName {
  readonly role: Role;
  /** Lower ranks take precedence. */
  readonly rank: number;
}

const NAMES: Readonly<Record<Role, readonly string[]>> = {
  time: [
    '@timestamp',
    '@t',
    'time',
    'timestamp',
    'ts',
    'date',
    'datetime',
    'instant',
    'timemillis',
    'asctime',
    't',
    'eventtime',
    'event_time',
    'log_time',
    'starttime',
    '_source_realtime_timestamp',
    '__realtime_timestamp',
    'timeunixnano',
    'observedtimeunixnano',
    'timestampseconds',
    'record.time.timestamp',
    '_meta.date',
  ],
  level: [
    'level_name',
    'levelname',
    'level',
    'severity',
    'lvl',
    'log.level',
    'loglevel',
    'log_level',
    '@l',
    '@level',
    'severitytext',
    'severity_text',
    'level.levelstr',
    'level.name',
    'record.level.name',
    '_meta.loglevelname',
    'PRIORITY',
    'log.syslog.severity.code',
    'severitynumber',
    'severity_number',
    'levelno',
    'level_value',
    's',
  ],
  message: [
    '@m',
    'formattedmessage',
    'renderedmessage',
    'message',
    'msg',
    'log',
    'event',
    '@message',
    'short_message',
    'textpayload',
    'fields.message',
    'record.message',
    'body',
    'body.stringvalue',
    '@mt',
    'messagetemplate',
    'log_message',
    'err.message',
    'error.message',
  ],
  service: [
    'service',
    'service.name',
    'app',
    'application',
    'service_name',
    'servicename',
    'resource.service.name',
    'syslog_identifier',
  ],
};

const FIELDS: ReadonlyMap<string, FieldName> = new Map(
  Object.entries(NAMES).flatMap(([role, names]) =>
    names.map((name, rank) => [name, { role: role as Role, rank }] as const),
  ),
);

export const fieldOf = (name: string): FieldName | undefined => FIELDS.get(name) ?? FIELDS.get(name.toLowerCase());

const TELEMETRY_NAMES = new Set(['severitynumber', 'severity_number']);
const MONGO: Readonly<Record<string, LogLevel>> = { F: 'fatal', E: 'error', W: 'warn', I: 'info', D: 'debug' };

/** The meaning of a number or letter depends on the field name and on the logger that wrote `record`. */
export function levelOfField(name: string, value: unknown, record: object): LogLevel | undefined {
  const lower = name.toLowerCase();
  if (lower === 's') return typeof value === 'string' && isOfMongo(record) ? MONGO[value.slice(0, 1)] : undefined;
  const isNumber = typeof value === 'number' || (typeof value === 'string' && /^\d{1,5}$/.test(value));
  if (!isNumber) return typeof value === 'string' ? levelOfWord(withoutColours(value)) : undefined;
  const number = Number(value);
  if (TELEMETRY_NAMES.has(lower)) return levelOfTelemetry(number);
  if (lower === 'levelno') return levelOfPython(number);
  if (name === 'PRIORITY' || lower === 'log.syslog.severity.code' || (number < 8 && 'short_message' in record))
    return levelOfSyslog(number);
  return levelOfNumber(number);
}

const isOfMongo = (record: object): boolean => 't' in record && typeof record.t === 'object';
