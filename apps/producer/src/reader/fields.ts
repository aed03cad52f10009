/**
 * Reads an object that a logger wrote, whatever it calls its fields. Pure.
 *
 * A field whose value cannot be read as what its name promises stays an attribute, as all others do.
 */
import { serviceSchema } from '@muster/contracts';
import { eachLeaf, limitedSetter, setAttribute } from './attributes.js';
import { withoutColours } from './colours.js';
import { fieldOf, levelOfField, type Role } from './field-names.js';
import type { Attributes, Reading } from './reading.js';
import { renderTemplate } from './template.js';
import { timeOf, type TimeContext } from './times.js';

export type LogObject = Readonly<Record<string, unknown>>;

interface Candidate {
  readonly rank: number;
  readonly name: string;
  readonly value: unknown;
}

/** Fields in which Docker, journald and Google wrap another program's line, which is parsed separately. */
const WRAPPERS: ReadonlySet<string> = new Set(['log', 'MESSAGE', 'textPayload']);
const TEMPLATES: ReadonlySet<string> = new Set(['@mt', 'MessageTemplate']);

/** `readInner` reads the text of a line that the object wraps. */
export function readObject(object: LogObject, context: TimeContext, readInner: (text: string) => Reading): Reading {
  const attributes: Attributes = {};
  const set = limitedSetter(attributes);
  const candidates: Record<Role, Candidate[]> = { time: [], level: [], message: [], service: [] };
  const isTime = (name: string, value: unknown): boolean =>
    fieldOf(name)?.role === 'time' && timeOf(value, context) !== undefined;
  eachLeaf(
    object,
    (name, value) => {
      const field = fieldOf(name);
      if (field !== undefined) candidates[field.role].push({ rank: field.rank, name, value });
      else if (name !== 'attributes') set(name, value);
    },
    (name, value) => name === 'attributes' || isTime(name, value),
  );
  let ambiguousTime: string | undefined;
  const time = pick(candidates.time, attributes, (value) => {
    const reading = timeOf(value, context);
    if (typeof reading === 'string') ambiguousTime ??= String(value);
    return typeof reading === 'number' ? reading : undefined;
  });
  const level = pick(candidates.level, attributes, (value, name) => levelOfField(name, value, object));
  const service = pick(candidates.service, attributes, serviceOf);
  const message = pick(candidates.message, attributes, textOf);
  spread(object['attributes'], attributes);
  const reading: Reading = {
    timeUnixMs: time?.value,
    level: level?.value,
    service: service?.value,
    message: message?.value,
    attributes,
    ambiguousTime: time === undefined ? ambiguousTime : undefined,
  };
  if (message === undefined) return reading;
  // Vector, Filebeat and Logstash put a program's line into `message`. Unlike a logger, they add no level.
  const isShipped = message.name === 'message' && level === undefined;
  if (isShipped || WRAPPERS.has(message.name)) return unwrapped(reading, readInner(message.value));
  return TEMPLATES.has(message.name) ? rendered(reading, message, object) : reading;
}

/** The first value that can be read, in the order of ranks. All others become attributes. */
function pick<T>(
  candidates: Candidate[],
  attributes: Attributes,
  read: (value: unknown, name: string) => T | undefined,
): { readonly name: string; readonly value: T } | undefined {
  if (candidates.length > 1) candidates.sort((a, b) => a.rank - b.rank);
  let picked: { name: string; value: T } | undefined;
  for (const { name, value } of candidates) {
    const result = picked === undefined ? read(value, name) : undefined;
    if (result === undefined) setAttribute(attributes, name, value);
    else picked = { name, value: result };
  }
  return picked;
}

/** What is written under `attributes` keeps its names, unless another field has the same. */
function spread(value: unknown, attributes: Attributes): void {
  if (value === undefined) return;
  if (typeof value !== 'object' || value === null || Array.isArray(value))
    setAttribute(attributes, 'attributes', value);
  else {
    const set = limitedSetter(attributes);
    eachLeaf(value as LogObject, (name, inner) => set(name in attributes ? `attributes.${name}` : name, inner));
  }
}

/**
 * Merges a wrapper with the line inside it, whose fields take precedence. The wrapper's level wins unless it is missing
 * or `info`, which wrappers assign to all output.
 */
export function unwrapped(outer: Reading, inner: Reading): Reading {
  const isPlain = outer.level === undefined || outer.level === 'info';
  return {
    timeUnixMs: inner.timeUnixMs ?? outer.timeUnixMs,
    level: isPlain ? (inner.level ?? outer.level) : outer.level,
    service: inner.service ?? outer.service,
    message: inner.message,
    attributes: { ...outer.attributes, ...inner.attributes },
    ambiguousTime: outer.timeUnixMs === undefined ? (inner.ambiguousTime ?? outer.ambiguousTime) : undefined,
  };
}

/** The template stays an attribute: it is the same for all messages of its kind. */
function rendered(reading: Reading, { name, value }: { name: string; value: string }, object: LogObject): Reading {
  const properties = 'Properties' in object ? object['Properties'] : object;
  const valueOf = (property: string): string | undefined => {
    const found: unknown = Object(properties)[property];
    return found === undefined ? undefined : typeof found === 'string' ? found : JSON.stringify(found);
  };
  const renderings = Array.isArray(object['@r']) ? object['@r'] : [];
  const message = renderTemplate(value, valueOf, renderings);
  return message === value ? reading : { ...reading, message, attributes: { ...reading.attributes, [name]: value } };
}

/** Blank text is a message only where a program printed a blank line. */
function textOf(value: unknown, name: string): string | undefined {
  if (typeof value === 'string') return value.trim() !== '' || WRAPPERS.has(name) ? withoutColours(value) : undefined;
  if (typeof value === 'number') return String(value);
  // journald writes a text with control characters as a list of its bytes.
  return Array.isArray(value) &&
    value.length > 0 &&
    value.every((byte) => Number.isInteger(byte) && byte >= 0 && byte < 256)
    ? Buffer.from(value as number[]).toString('utf8')
    : undefined;
}

/** `My App` is `my-app`. */
export function serviceOf(value: unknown): string | undefined {
  if (typeof value !== 'string') return undefined;
  const parsed = serviceSchema.safeParse(value.toLowerCase().replaceAll(/[^a-z0-9-]/g, '-'));
  return parsed.success ? parsed.data : undefined;
}
