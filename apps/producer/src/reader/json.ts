/** Parses JSON that others wrote: numbers that would lose digits become text, and nesting has a limit. Pure. */
import { JSON_NESTING_MAX, surveyJson } from '@muster/contracts';

export type ParsedJson =
  | { readonly kind: 'ok'; readonly value: unknown }
  | { readonly kind: 'rejected'; readonly reason: string };

const NUMBER = /(?<![\d.eE+-])-?\d+(?:\.\d+)?(?![\d.eE])/y;
const MINUS = 0x2d;

export function parseJson(text: string): ParsedJson {
  const { isTooDeep, longNumbers } = surveyJson(text);
  if (isTooDeep) return { kind: 'rejected', reason: `nested more than ${JSON_NESTING_MAX} levels deep` };
  try {
    return { kind: 'ok', value: JSON.parse(longNumbers.length === 0 ? text : withQuotes(text, longNumbers)) };
  } catch (error) {
    return { kind: 'rejected', reason: `not valid JSON: ${error instanceof Error ? error.message : String(error)}` };
  }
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
