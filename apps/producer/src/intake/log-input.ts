/**
 * Turns the items posted to `/logs` into records, either all or none. Pure.
 *
 * An object with only Muster's fields is validated strictly, since its client can act on an error. Any other object is
 * read as logger output, like a line of a followed file. A rejection names the first faults by index, field and value.
 */
import { LOG_FORMAT, LOG_LEVELS, logInputSchema, type LogRecord } from '@muster/contracts';
import { parseJsonBytes } from '@muster/otlp';
import { eachLeaf, setAttribute } from '../reader/attributes.js';
import { fitted } from '../reader/fitted.js';
import { levelOfNumber, levelOfWord } from '../reader/levels.js';
import { readParsed } from '../reader/line.js';
import type { Attributes } from '../reader/reading.js';
import { TIME_UNIX_MS_MAX, timeOf } from '../reader/times.js';
import { type Items, placeOf, type Refusal } from './items.js';

const PROBLEMS_SHOWN_MAX = 5;
const VALUE_CHARS_SHOWN_MAX = 60;
const NAME_CHARS_SHOWN_MAX = 200;
const SOURCE_CHARS_MAX = 256;
/** More attributes are checked one by one: the schema would describe every fault among them. */
const ATTRIBUTES_AT_ONCE_MAX = 1000;

export interface IntakeContext {
  /** Time of arrival. Milliseconds since 1970. */
  readonly nowUnixMs: number;
  readonly producerId: string;
  /** Default service for records that name none. */
  readonly service: string | undefined;
  readonly newId: () => string;
}

type Fields = Readonly<Record<string, unknown>>;

/** A fault in one item: the path to the value, and a message. */
interface Problem {
  readonly path: readonly string[];
  readonly text: string;
}

const OWN_FIELDS: ReadonlySet<string> = new Set(Object.keys(logInputSchema.shape));
const LEVELS: ReadonlySet<unknown> = new Set(LOG_LEVELS);
/** Replacements for schema messages that do not say what is valid. */
const RULES: Readonly<Record<string, string>> = {
  id: 'must be a UUID',
  time: 'must be a time between 1970 and 9999 with its zone, such as 2026-01-02T03:04:05Z',
  level: `must be one of ${LOG_LEVELS.join(', ')}, or what common loggers call them`,
};

/** Yields the records one by one. Returns null if all are valid; otherwise none of them may be used. */
export function* takeIn(
  items: Items & { readonly kind: 'items' },
  context: IntakeContext,
): Generator<LogRecord, Refusal | null> {
  const problems: string[] = [];
  for (const [index, start] of items.starts.entries()) {
    const parsed = parseJsonBytes(items.bytes.subarray(start, items.ends[index]));
    if (parsed.kind === 'rejected')
      return { kind: 'unreadable', reason: `${placeOf(items, index)} is ${parsed.reason}` };
    const taken = take(parsed.value, context);
    if ('id' in taken) yield taken;
    else problems.push(...taken.map((problem) => describe(items.form === 'one' ? '' : `[${index}]`, problem)));
    if (problems.length > PROBLEMS_SHOWN_MAX) break;
  }
  if (problems.length === 0) return null;
  const shown = problems.slice(0, PROBLEMS_SHOWN_MAX).join('; ');
  const more = problems.length > PROBLEMS_SHOWN_MAX ? '; and more' : '';
  return { kind: 'rejected', reason: `nothing was accepted: ${shown}${more}` };
}

function take(item: unknown, context: IntakeContext): LogRecord | readonly Problem[] {
  if (typeof item !== 'object' || item === null || Array.isArray(item))
    return [{ path: [], text: `is ${show(item)}: must be an object` }];
  const fields = item as Fields;
  return Object.keys(fields).every((key) => OWN_FIELDS.has(key)) ? takeOwn(fields, context) : takeLine(fields, context);
}

function takeOwn(item: Fields, context: IntakeContext): LogRecord | readonly Problem[] {
  const parsed = logInputSchema.safeParse(withFirstFaultOnly(canonical(item, context)));
  if (!parsed.success)
    return parsed.error.issues.map((issue) => {
      const path = issue.path.map(String);
      const value = valueAt(item, path);
      if (value === undefined && path.length === 1 && issue.code === 'invalid_type')
        return path[0] === 'service' ? NO_SERVICE : { path, text: 'is missing' };
      return { path, text: `is ${show(value)}: ${RULES[path[0] ?? ''] ?? issue.message}` };
    });
  const { id, time, level, service, source = service, message, attributes = {} } = parsed.data;
  const timeUnixMs = time === undefined ? context.nowUnixMs : Date.parse(time);
  if (!(timeUnixMs >= 0 && timeUnixMs <= TIME_UNIX_MS_MAX))
    return [{ path: ['time'], text: `is ${show(time)}: ${RULES['time']}` }];
  const record: LogRecord = {
    v: 1,
    id: id?.toLowerCase() ?? context.newId(),
    timeUnixMs,
    level,
    service,
    source,
    producerId: context.producerId,
    message,
    attributes,
  };
  return isTooLarge(record)
    ? [{ path: [], text: `takes more than ${LOG_FORMAT.bytesMax} bytes as JSON: shorten its attributes` }]
    : record;
}

function withFirstFaultOnly(item: Fields): Fields {
  const { attributes } = item;
  if (typeof attributes !== 'object' || attributes === null) return item;
  const names = Object.keys(attributes);
  if (names.length <= ATTRIBUTES_AT_ONCE_MAX) return item;
  for (const name of names) {
    const one = { [name]: (attributes as Fields)[name] };
    if (!logInputSchema.shape.attributes.safeParse(one).success) return { ...item, attributes: one };
  }
  return item;
}

/** Normalises level, time and attributes for the schema, where their meaning is unambiguous. */
function canonical(item: Fields, { nowUnixMs, service }: IntakeContext): Fields {
  const { level = 'info', time, attributes } = item;
  const isFlat =
    typeof attributes !== 'object' ||
    Object.values(attributes ?? {}).every((value) => typeof value !== 'object' || value === null);
  const isText = time === undefined || (typeof time === 'string' && ISO.test(time));
  if (isFlat && isText && LEVELS.has(item['level']) && item['service'] !== undefined) return item;
  const unixMs = isText ? undefined : timeOf(time, { nowUnixMs, isLocal: false });
  return {
    ...item,
    service: item['service'] ?? service,
    level:
      (typeof level === 'string' ? levelOfWord(level) : typeof level === 'number' ? levelOfNumber(level) : null) ??
      level,
    time: typeof unixMs === 'number' ? new Date(unixMs).toISOString() : time,
    attributes: isFlat ? attributes : flat(attributes as Fields),
  };
}

const NO_SERVICE: Problem = {
  path: ['service'],
  text: 'is missing: name it in the record, or set a default with ?service=NAME',
};
/** The form that the schema takes. Others, such as `+0000` or a comma before the fraction, are converted. */
const ISO = /^\d{4}-\d\d-\d\dT\d\d:\d\d:\d\d(?:\.\d+)?(?:Z|[+-]\d\d:\d\d)$/;

function flat(nested: Fields): Attributes {
  const attributes: Attributes = {};
  eachLeaf(nested, (name, value) => setAttribute(attributes, name, value));
  return attributes;
}

function takeLine(item: Fields, context: IntakeContext): LogRecord | readonly Problem[] {
  const { nowUnixMs, producerId, newId } = context;
  const reading = readParsed(item, { nowUnixMs, isLocal: false });
  const service = reading.service ?? context.service;
  if (service === undefined) return [NO_SERVICE];
  const { source, ...attributes } = reading.attributes;
  const isSource = typeof source === 'string' && source !== '' && source.length <= SOURCE_CHARS_MAX;
  return {
    v: 1,
    id: newId(),
    source: isSource ? source : service,
    producerId,
    ...fitted(isSource ? { ...reading, attributes } : reading, { nowUnixMs, service, isCut: false }),
  };
}

/** Cheap bound first: only a record that might be too large is measured. */
function isTooLarge(record: LogRecord): boolean {
  let chars = record.message.length;
  for (const [key, value] of Object.entries(record.attributes))
    chars += key.length + (typeof value === 'string' ? value.length : 24) + 8;
  return chars * 6 > LOG_FORMAT.bytesMax - 2048 && Buffer.byteLength(JSON.stringify(record)) > LOG_FORMAT.bytesMax;
}

function describe(where: string, { path, text }: Problem): string {
  const name =
    [...(where === '' ? [] : [where]), ...path.map((step) => step.slice(0, NAME_CHARS_SHOWN_MAX))].join('.') ||
    '(body)';
  return `${name}: ${text}`;
}

function valueAt(item: Fields, path: readonly string[]): unknown {
  let value: unknown = item;
  for (const key of path) value = typeof value === 'object' && value !== null ? Reflect.get(value, key) : undefined;
  return value;
}

function show(value: unknown): string {
  if (value === undefined) return 'missing';
  const text = JSON.stringify(value);
  return text.length > VALUE_CHARS_SHOWN_MAX
    ? `${text.slice(0, VALUE_CHARS_SHOWN_MAX)}… (${text.length} characters)`
    : text;
}
