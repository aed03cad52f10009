/** Finds the single records in the body of a request: one, an array of them, or one per line. Builds none. Pure. */
import { elementsOf, endOfValue, isBlank, isList, parseJsonBytes, skipBlanks } from '@muster/otlp';
import { RECORDS_MAX } from '../publish/publish-request.js';
import type { ReceivedBody } from './received-body.js';

const [LINE_FEED, COMMA, OPEN_OBJECT] = [0x0a, 0x2c, 0x7b];

export type Items =
  | {
      readonly kind: 'items';
      readonly form: 'one' | 'array' | 'lines';
      readonly bytes: Buffer;
      /** The offsets at which the records begin and end. Two lists of numbers take far less memory than pairs. */
      readonly starts: readonly number[];
      readonly ends: readonly number[];
    }
  | Refusal;

export interface Refusal {
  /** `unreadable`: no JSON at all. */
  readonly kind: 'unreadable' | 'rejected';
  readonly reason: string;
}

const unreadable = (reason: string): Items => ({ kind: 'unreadable', reason });
const rejected = (reason: string): Items => ({ kind: 'rejected', reason });
const TOO_MANY = rejected(`the body has more than ${RECORDS_MAX} records: send at most ${RECORDS_MAX} per request`);

export function itemsOf({ bytes, form }: ReceivedBody): Items {
  const from = skipBlanks(bytes, 0);
  if (from === bytes.length) return unreadable('the body is empty: send a record, or an array of records');
  if (isList(bytes, from)) return itemsOfArray(bytes, from);
  if (form === 'lines') return itemsOfLines(bytes);
  // Many clients send newline-delimited JSON as `application/json`.
  const to = endOfValue(bytes, from);
  const next = skipSeparator(bytes, to);
  if (next < bytes.length && bytes.subarray(to, next).includes(LINE_FEED)) return itemsOfLines(bytes);
  return { kind: 'items', form: 'one', bytes, starts: [0], ends: [next < bytes.length ? bytes.length : to] };
}

/** Some loggers write a comma after each record. */
function skipSeparator(bytes: Buffer, from: number): number {
  const at = skipBlanks(bytes, from);
  return bytes[at] === COMMA ? skipBlanks(bytes, at + 1) : at;
}

/** A record ends with its line, unless it is indented: then its first line holds only a brace. */
function endOfRecord(bytes: Buffer, from: number): number {
  const lineFeed = bytes.indexOf(LINE_FEED, from);
  let to = lineFeed === -1 ? bytes.length : lineFeed;
  while (isBlank(bytes[to - 1])) to--;
  if (to === from + 1 && bytes[from] === OPEN_OBJECT) return endOfValue(bytes, from);
  return to > from + 1 && bytes[to - 1] === COMMA ? to - 1 : to;
}

function itemsOfArray(bytes: Buffer, from: number): Items {
  const [starts, ends]: [number[], number[]] = [[], []];
  try {
    const elements = elementsOf(bytes, from);
    let next = elements.next();
    for (; next.done !== true; next = elements.next()) {
      starts.push(next.value[0]);
      if (ends.push(next.value[1]) > RECORDS_MAX) return TOO_MANY;
    }
    if (skipBlanks(bytes, next.value) < bytes.length) throw new SyntaxError('text follows the array');
  } catch (error) {
    // An unclosed record swallows the end of the array, so the last record may explain the error.
    const parsed = starts.length === 0 ? null : parseJsonBytes(bytes.subarray(starts.at(-1), ends.at(-1)));
    return unreadable(
      `the body is ${parsed?.kind === 'rejected' ? parsed.reason : `not valid JSON: ${(error as Error).message}`}`,
    );
  }
  if (starts.length === 0) return rejected('the array is empty: send at least one record');
  return { kind: 'items', form: 'array', bytes, starts, ends };
}

function itemsOfLines(bytes: Buffer): Items {
  const [starts, ends]: [number[], number[]] = [[], []];
  for (let from = skipBlanks(bytes, 0); from < bytes.length;) {
    const to = endOfRecord(bytes, from);
    starts.push(from);
    if (ends.push(to) > RECORDS_MAX) return TOO_MANY;
    from = skipSeparator(bytes, to);
  }
  return { kind: 'items', form: 'lines', bytes, starts, ends };
}

/** Names an item for an error message. */
export function placeOf({ form, bytes, starts }: Items & { readonly kind: 'items' }, index: number): string {
  if (form !== 'lines') return form === 'one' ? 'the body' : `record [${index}] of the body`;
  const from = starts[index] ?? 0;
  let line = 1;
  for (let at = 0; at < from; at++) if (bytes[at] === LINE_FEED) line++;
  return `line ${line} of the body`;
}
