/** Reads whatever a check returns or throws, the results of `@nestjs/terminus` included. */
import { inspect, types } from 'node:util';
import { errorClassOf, harmlessCode, redactByShape } from '@muster/base';
import { quoteDetail, quoteMessage } from '../redaction/error-texts.js';

export interface Outcome {
  readonly ok: boolean;
  readonly detail?: string;
}

type Fields = Readonly<Partial<Record<string, unknown>>>;

/** A check's detail is cut to this length, which is the limit of the heartbeat format. */
const DETAIL_LENGTH_MAX = 256;
const INDICATOR_STATES: ReadonlySet<unknown> = new Set(['up', 'degraded', 'down']);

/** Turns the detail that a check has returned into the text that may leave the process, if there is one. */
export type DetailReader = (detail: unknown, ok: boolean) => string | undefined;

export const readVerbatim: DetailReader = (detail) => textOf(detail);

/**
 * Returns a reader that treats a detail as the message of an error, because it often is one. The reader remembers its
 * latest result, because a check runs every second.
 */
export function redactingReader(check: () => unknown, hasMessages: boolean): DetailReader {
  let latest: { readonly text: string; readonly ok: boolean; readonly quoted: string } | undefined;
  return (detail, ok) => {
    if (types.isNativeError(detail)) return describeError(detail, hasMessages);
    if (!hasMessages) return undefined;
    const text = textOf(detail);
    if (latest?.text !== text || latest.ok !== ok) latest = { text, ok, quoted: quoteDetail(text, check, ok) };
    return latest.quoted;
  };
}

/**
 * Turns whatever a check returns into a valid outcome, because coordinators reject a heartbeat with an invalid result.
 */
export function outcomeOf(value: unknown, readDetail: DetailReader, hasMessages = true): Outcome {
  if (typeof value === 'boolean') return { ok: value };
  const { ok, detail, details } = Object(value) as Fields;
  if (typeof ok === 'boolean') {
    const text = detail === undefined || detail === null ? undefined : readDetail(detail, ok);
    return text === undefined ? { ok } : described(ok, text);
  }
  return (
    ofIndicators(value, hasMessages) ??
    ofIndicators(details, hasMessages) ??
    described(
      false,
      `the check returned ${value === undefined || value === null ? String(value) : `a value of type ${typeof value}`}: it must return true, false or { ok, detail }`,
    )
  );
}

/** Turns a thrown error into an outcome. Terminus puts its result in `causes` (older indicators) or in `response`. */
export function outcomeOfError(error: unknown, hasMessages = true): Outcome {
  const { causes, response } = Object(error) as Fields;
  const found = ofIndicators(causes, hasMessages) ?? ofIndicators((Object(response) as Fields)['details'], hasMessages);
  if (found?.ok === false) return found;
  return described(false, describeError(error, hasMessages));
}

const describeError = (error: unknown, hasMessages: boolean): string =>
  hasMessages ? quoteMessage(error) : (harmlessCode((Object(error) as Fields)['code']) ?? errorClassOf(error));

/** Reads Terminus results such as `{ database: { status: 'down', message } }`. Returns null for any other value. */
function ofIndicators(value: unknown, hasMessages: boolean): Outcome | null {
  if (typeof value !== 'object' || value === null) return null;
  const all = Object.entries(value).map(([name, state]) => ({ name, state: Object(state) as Fields }));
  if (all.length === 0 || !all.every(({ state }) => INDICATOR_STATES.has(state['status']))) return null;
  const down = all.filter(({ state }) => state['status'] === 'down');
  if (down.length === 0) return { ok: true };
  const sentences = down.map(({ name: key, state }) => {
    const name = redactByShape(key);
    const error = hasMessages && (state['message'] || state['error']);
    const reason = error ? quoteMessage(error) : harmlessCode(state['code']);
    return reason ? `${name} is down: ${reason}` : `${name} is down`;
  });
  return described(false, sentences.join('; '));
}

const textOf = (value: unknown): string => (typeof value === 'string' ? value : inspect(value));
const described = (ok: boolean, detail: string): Outcome => ({
  ok,
  detail: detail.slice(0, DETAIL_LENGTH_MAX),
});
