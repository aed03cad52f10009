/**
 * Parses JSON that others wrote. Nesting and size have limits. Pure.
 *
 * Numbers that would lose digits become text, and so do `NaN` and `Infinity`, which Python writes without quotes. A comma
 * before a closing bracket is ignored.
 */
import { messageOf } from '@muster/base';
import { JSON_NESTING_MAX, surveyJson } from '@muster/contracts';

export type ParsedJson =
  | { readonly kind: 'ok'; readonly value: unknown }
  | { readonly kind: 'rejected'; readonly reason: string };

/** Values in one record. More do not fit into the 256 KiB that are kept of it. */
export const RECORD_VALUES_MAX = 131_072;
/** Size of one record as it is posted. Bytes. */
export const RECORD_BYTES_MAX = 8 * 1024 * 1024;

const NUMBER = /(?<![\d.eE+-])-?\d+(?:\.\d+)?(?![\d.eE])/y;
const MINUS = 0x2d;
/** An escape, a quote, a trailing comma, or a number that is not finite as Python, Go and C print it. */
const MARKS = /\\.|"|,(?=\s*[\]}])|[+-]?(?:nan|inf(?:inity)?)(?=\s*[,\]}])/gi;

/** Parses pieces of UTF-8 as one text. */
export function parseJsonBytes(...pieces: readonly Buffer[]): ParsedJson {
  if (pieces.reduce((bytes, { length }) => bytes + length, 0) > RECORD_BYTES_MAX)
    return { kind: 'rejected', reason: `larger than the ${RECORD_BYTES_MAX} bytes that one record may have` };
  return parseJson(pieces.reduce((text, piece) => text + piece.toString('utf8'), ''));
}

export function parseJson(text: string): ParsedJson {
  const { isTooDeep, values, longNumbers } = surveyJson(text);
  if (isTooDeep) return { kind: 'rejected', reason: `nested more than ${JSON_NESTING_MAX} levels deep` };
  if (values > RECORD_VALUES_MAX)
    return { kind: 'rejected', reason: `made of more than the ${RECORD_VALUES_MAX} values that one record may have` };
  const exact = longNumbers.length === 0 ? text : withQuotes(text, longNumbers);
  const parsed = parseStrictly(exact);
  if (parsed.kind === 'ok') return parsed;
  const standard = standardized(exact);
  return standard === exact ? parsed : parseStrictly(standard);
}

function parseStrictly(text: string): ParsedJson {
  try {
    return { kind: 'ok', value: JSON.parse(text) };
  } catch (error) {
    return { kind: 'rejected', reason: `not valid JSON: ${messageOf(error)}` };
  }
}

/** Outside of strings, quotes the numbers that are not finite, and blanks out trailing commas. */
function standardized(text: string): string {
  let isInString = false;
  return text.replaceAll(MARKS, (mark) => {
    if (mark === '"') isInString = !isInString;
    if (isInString || mark === '"' || mark.startsWith('\\')) return mark;
    return mark === ',' ? ' ' : `"${mark}"`;
  });
}

/** Quotes numbers that would lose digits as a double, such as `1234567890123456789`. */
function withQuotes(text: string, longNumbers: readonly number[]): string {
  let [result, done] = ['', 0];
  for (const digitsAt of longNumbers) {
    const at = text.charCodeAt(digitsAt - 1) === MINUS ? digitsAt - 1 : digitsAt;
    NUMBER.lastIndex = at;
    const source = NUMBER.exec(text)?.[0];
    if (
      source === undefined ||
      Math.abs(Number(source)) <= Number.MAX_SAFE_INTEGER ||
      String(Number(source)) === source
    )
      continue;
    result += `${text.slice(done, at)}"${source}"`;
    done = at + source.length;
  }
  return result + text.slice(done);
}
