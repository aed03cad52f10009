/**
 * Scans JSON before parsing. Extreme nesting costs the parser seconds and hundreds of megabytes, and very long numbers
 * lose precision.
 */

/** Maximum depth of arrays and objects. Real documents have a handful of levels. */
export const JSON_NESTING_MAX = 100;
/** A double represents every integer of this many digits exactly. */
const DIGITS_SAFE = 15;

const QUOTE = 0x22;
const BACKSLASH = 0x5c;

export interface JsonSurvey {
  /** True when lists and objects are nested more than `JSON_NESTING_MAX` levels deep. */
  readonly isTooDeep: boolean;
  /** Where numbers begin that may have more digits than a double holds. */
  readonly longNumbers: readonly number[];
}

/** One pass over the text, which need not be valid. */
export function surveyJson(text: string): JsonSurvey {
  const longNumbers: number[] = [];
  let [depth, digits] = [0, 0];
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
    } else if (code === 0x5b || code === 0x7b) {
      if (++depth > JSON_NESTING_MAX) return { isTooDeep: true, longNumbers };
    } else if (code === 0x5d || code === 0x7d) depth--;
  }
  return { isTooDeep: false, longNumbers };
}
