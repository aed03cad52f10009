/**
 * Scans JSON before parsing. Extreme nesting and millions of small values cost the parser seconds and hundreds of
 * megabytes, and very long numbers lose precision.
 */

/** Maximum depth of arrays and objects. Real documents have a handful of levels. */
export const JSON_NESTING_MAX = 100;
/** A double represents every integer of this many digits exactly. */
const DIGITS_SAFE = 15;

const QUOTE = 0x22;
const BACKSLASH = 0x5c;
const COMMA = 0x2c;

export interface JsonSurvey {
  /** True when lists and objects are nested more than `JSON_NESTING_MAX` levels deep. */
  readonly isTooDeep: boolean;
  /** Values at every level, lists and objects included. An empty list or object counts twice. */
  readonly values: number;
  /** Where numbers begin that may have more digits than a double holds. */
  readonly longNumbers: readonly number[];
}

/** One pass over the text, which need not be valid. */
export function surveyJson(text: string): JsonSurvey {
  const longNumbers: number[] = [];
  let [depth, digits, values] = [0, 0, 1];
  for (let at = 0; at < text.length; at++) {
    const code = text.charCodeAt(at);
    if (code >= 0x30 && code <= 0x39) {
      if (++digits === DIGITS_SAFE + 1) longNumbers.push(at - DIGITS_SAFE);
      continue;
    }
    digits = 0;
    if (code === QUOTE) {
      for (let inner = text.charCodeAt(++at); inner !== QUOTE && at < text.length; inner = text.charCodeAt(++at))
        if (inner === BACKSLASH) at++;
    } else if (code === COMMA) values++;
    else if (code === 0x5b || code === 0x7b) {
      values++;
      if (++depth > JSON_NESTING_MAX) return { isTooDeep: true, values, longNumbers };
    } else if (code === 0x5d || code === 0x7d) depth--;
  }
  return { isTooDeep: false, values, longNumbers };
}
