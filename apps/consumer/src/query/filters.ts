/** Parses the query parameters of record lists. A rejection names every invalid value. Ages count back from now. */
import {
  BRAKE_STEPS,
  LOG_LEVELS,
  type LogLevel,
  MEMBER_STATUSES,
  nodeIdSchema,
  serviceSchema,
  zoneSchema,
} from '@muster/contracts';
import { z } from 'zod';
import type { AttributeFilter } from './attribute-rules.js';
import { type Cursor, decodeCursor } from './cursor.js';
import { TIME_FORMS, unixMsOf } from './times.js';

export const LIMIT_DEFAULT = 100;
export const LIMIT_MAX = 1000;
/** Values of the `status` filter: the status after a transition, or the kind of any other event. */
export const EVENT_STATUSES: readonly string[] = [
  ...MEMBER_STATUSES,
  'UPDATED',
  ...BRAKE_STEPS.map((step) => `BRAKE_${step.toUpperCase()}`),
];
const TEXT_CHARS_MAX = 200;
const FIELD_CHARS_MAX = 512;
export const ATTRIBUTES_MAX = 8;
const UUID = /^[0-9a-f]{8}(-[0-9a-f]{4}){3}-[0-9a-f]{12}$/;

export type Parsed<T> =
  | { readonly kind: 'ok'; readonly value: T }
  | { readonly kind: 'rejected'; readonly reason: string };

const instant = z
  .string(TIME_FORMS)
  .transform((text) => new Date(unixMsOf(text, Date.now())))
  .pipe(z.date(TIME_FORMS));
const oneOf = <T extends string>(words: readonly T[]) =>
  z
    .string()
    .transform((text) => text.split(',').map((word) => word.trim()))
    .transform((given) => given.map((one) => words.find((word) => word.toLowerCase() === one.toLowerCase()) ?? one))
    .pipe(
      z.array(z.enum(words as readonly [T, ...T[]], { error: `must be one or several of ${words.join(',')}` })).min(1),
    );
/** PostgreSQL takes no text with that character. */
const hasNoNul = (text: string): boolean => !text.includes('\0');
const NO_NUL = 'must not contain the character NUL';
const several = (one: z.ZodType<string, string>) =>
  z
    .string()
    .transform((text) => text.split(',').map((word) => word.trim()))
    .pipe(z.array(one).min(1));
const limit = z
  .string()
  .regex(/^\d{1,6}$/, `must be a whole number from 1 to ${LIMIT_MAX}`)
  .transform(Number)
  .pipe(z.number().min(1, `must be from 1 to ${LIMIT_MAX}`).max(LIMIT_MAX, `must be from 1 to ${LIMIT_MAX}`))
  .default(LIMIT_DEFAULT);

const cursor = (isId: (id: string) => boolean) =>
  z.string().transform((text, context): Cursor => {
    const decoded = decodeCursor(text);
    if (decoded !== null && isId(decoded.id)) return decoded;
    context.addIssue({ code: 'custom', message: 'must be the nextCursor of a former answer' });
    return z.NEVER;
  });

const field = z
  .string()
  .min(1, 'must not be empty')
  .max(FIELD_CHARS_MAX, `must have at most ${FIELD_CHARS_MAX} characters`);
const attribute = field.regex(/^[^=]+=/, 'must have the form NAME=VALUE').transform((text): AttributeFilter => {
  const at = text.indexOf('=');
  return { name: text.slice(0, at), value: text.slice(at + 1) };
});

const range = { from: instant.optional(), to: instant.optional() };
const inOrder = ({ from, to }: { from?: Date | undefined; to?: Date | undefined }): boolean =>
  from === undefined || to === undefined || from < to;
const ORDER = { message: 'must be before to', path: ['from'] };

const logFilter = {
  ...range,
  level: oneOf(LOG_LEVELS).optional(),
  service: serviceSchema.optional(),
  q: z
    .string()
    .min(1, 'must not be empty')
    .max(TEXT_CHARS_MAX, `must have at most ${TEXT_CHARS_MAX} characters`)
    .optional(),
  source: field.optional(),
  traceId: z
    .string()
    .regex(/^[0-9A-Za-z][\w-]{0,127}$/, 'must be an id of letters and digits')
    .optional(),
  attribute: z
    .preprocess(
      (given) => [given].flat(),
      z.array(attribute).max(ATTRIBUTES_MAX, `may be given at most ${ATTRIBUTES_MAX} times`),
    )
    .optional(),
};
const logCount = z.strictObject(logFilter).refine(inOrder, ORDER);
const logList = z
  .strictObject({ ...logFilter, limit, cursor: cursor((id) => UUID.test(id)).optional() })
  .refine(inOrder, ORDER);
const eventList = z
  .strictObject({
    ...range,
    nodeId: several(nodeIdSchema).optional(),
    service: several(serviceSchema).optional(),
    zone: several(zoneSchema.refine(hasNoNul, NO_NUL)).optional(),
    status: oneOf(EVENT_STATUSES).optional(),
    source: z.string().min(1, 'must not be empty').max(TEXT_CHARS_MAX).refine(hasNoNul, NO_NUL).optional(),
    before: z
      .string()
      .regex(/^\d{1,15}$/, 'must be an index of the log')
      .transform(Number)
      .optional(),
    limit,
    cursor: cursor((id) => id.length <= 512 && hasNoNul(id)).optional(),
  })
  .refine(inOrder, ORDER);

export interface LogFilter {
  readonly from?: Date | undefined;
  readonly to?: Date | undefined;
  readonly level?: readonly LogLevel[] | undefined;
  readonly service?: string | undefined;
  /** Text that the message or an attribute contains, upper and lower case alike; see `textRules`. */
  readonly q?: string | undefined;
  readonly source?: string | undefined;
  readonly traceId?: string | undefined;
  /** All of them must match. */
  readonly attribute?: readonly AttributeFilter[] | undefined;
  /** Only records of these parts; see `partOf`. Not a parameter of the public API. */
  readonly parts?: readonly number[] | undefined;
}
export interface Page {
  readonly limit: number;
  readonly cursor?: Cursor | undefined;
}
export interface EventFilter {
  readonly from?: Date | undefined;
  readonly to?: Date | undefined;
  readonly nodeId?: readonly string[] | undefined;
  readonly service?: readonly string[] | undefined;
  readonly zone?: readonly string[] | undefined;
  /** `source` of the events, which identifies one cluster since its founding. */
  readonly source?: string | undefined;
  /** Only what was agreed before that index of the log. */
  readonly before?: number | undefined;
  /** See `EVENT_STATUSES`. */
  readonly status?: readonly string[] | undefined;
}

export const parseLogFilter = (query: unknown): Parsed<LogFilter> => parse(logCount, query);
export const parseLogPage = (query: unknown): Parsed<LogFilter & Page> => parse(logList, query);
export const parseEventPage = (query: unknown): Parsed<EventFilter & Page> => parse(eventList, query);

export function parse<T>(schema: z.ZodType<T>, query: unknown): Parsed<T> {
  const parsed = schema.safeParse(query);
  if (parsed.success) return { kind: 'ok', value: parsed.data };
  return { kind: 'rejected', reason: parsed.error.issues.map((issue) => describe(issue, query)).join('; ') };
}

function describe(issue: z.core.$ZodIssue, query: unknown): string {
  if (issue.code === 'unrecognized_keys') return `${issue.keys.join(', ')}: is not a parameter of this query`;
  const name = String(issue.path[0] ?? 'query');
  const value: unknown = typeof query === 'object' && query !== null ? Reflect.get(query, name) : undefined;
  if (Array.isArray(value) && name !== 'attribute') return `${name}: is given ${value.length} times: give it once`;
  const text = JSON.stringify(value) ?? 'missing';
  return `${name}: is ${text.length > 80 ? `${text.slice(0, 80)}…` : text}: ${issue.message}`;
}
