/** Parses the parameters of history queries. Pure. */
import { HISTORY_LIMITS, nodeIdSchema } from '@muster/contracts';
import type { HistoryQuery } from '@muster/history';
import { z } from 'zod';
import { parse, type Parsed } from '../query/filters.js';
import { TIME_FORMS, unixMsOf } from '../query/times.js';

const DAY_MS = 86_400_000;
/** A caller's clock may be this far ahead when it asks about the present. */
const SKEW_MS_MAX = 60_000;

const time = (nowUnixMs: number) =>
  z
    .string(TIME_FORMS)
    .transform((text) => Math.max(0, unixMsOf(text, nowUnixMs)))
    .pipe(z.number(TIME_FORMS));

const count = (max: number) =>
  z
    .string()
    .refine((text) => /^\d+$/.test(text) && Number(text) <= max, `must be a whole number from 0 to ${max}`)
    .transform(Number);

/** A period that reaches into the future ends now. */
export function parsePeriod(query: unknown, nowUnixMs: number): Parsed<HistoryQuery> {
  const schema = z
    .strictObject({
      from: time(nowUnixMs).optional(),
      to: time(nowUnixMs).default(nowUnixMs),
      steps: count(HISTORY_LIMITS.stepsMax).default(0),
      limit: count(HISTORY_LIMITS.limitMax).default(HISTORY_LIMITS.limitDefault),
    })
    .transform(({ from, to, steps, limit }) => {
      const toUnixMs = Math.min(to, nowUnixMs);
      return { fromUnixMs: from ?? toUnixMs - DAY_MS, toUnixMs, stepCount: steps, limit };
    })
    .refine(({ fromUnixMs, toUnixMs }) => fromUnixMs < toUnixMs, {
      path: ['from'],
      message: 'must be in the past, and before the end of the period',
    });
  return parse(schema, query);
}

export function parseMoment(query: unknown, nowUnixMs: number): Parsed<number> {
  const past = time(nowUnixMs).refine((unixMs) => unixMs <= nowUnixMs + SKEW_MS_MAX, 'must not be in the future');
  return parse(
    z.strictObject({ time: past }).transform((given) => Math.min(given.time, nowUnixMs)),
    query,
  );
}

/** Every service name is also a valid node id. */
export const parseName = (name: string): Parsed<string> =>
  parse(
    z.object({ name: nodeIdSchema }).transform((given) => given.name),
    { name },
  );
