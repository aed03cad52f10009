/**
 * The summary of a block: how many of its records have each template of a message, and each common attribute. Pure.
 *
 * Summaries are stored: changing what a template is needs a new format.
 */
import { eachMember } from './field-terms.js';

type Counts = Readonly<Record<string, number>>;

export interface Summary {
  /** All templates of the block. Undefined if they are too many. */
  readonly templates: Counts | undefined;
  /** By name and value. An attribute that is not listed may occur all the same. */
  readonly attributes: Readonly<Record<string, Counts>>;
}

/** A summary lists only what repeats this often on average, so that it stays much smaller than its block. */
const REPEATS_MIN = 4;
const TEMPLATES_CHARS_MAX = 4096;
const VALUE_CHARS_MAX = 128;

/** A hexadecimal word with a digit, as ids are written, or any other run of digits. */
const VARIABLE = /(?<![\da-z\u0080-\uFFFF])[a-f]*\d[\da-f]*(?![\da-z\u0080-\uFFFF])|\d+/gi;
/** Without a digit, a text can reach into a variable only with a first or last word of hexadecimal letters. */
const MAY_TOUCH_VARIABLE = /\d|^[a-f]+(?![a-z])|(?<![a-z])[a-f]+$/i;

/** A message with "0" in the place of each number and id. */
export const templateOf = (message: string): string => message.replace(VARIABLE, '0');

/** Whether every message contains this text exactly if its template does, upper and lower case alike. */
export const isDecidedByTemplates = (text: string): boolean => !MAY_TOUCH_VARIABLE.test(text);

/** Takes the texts as they are stored. `attributes` holds the JSON of each record. */
export const summarize = (messages: readonly string[], attributes: readonly string[]): Summary => ({
  templates: countTemplates(messages),
  attributes: countAttributes(attributes),
});

function countTemplates(messages: readonly string[]): Counts | undefined {
  const counts = new Map<string, number>();
  let room = Math.min(TEMPLATES_CHARS_MAX, messages.reduce((sum, { length }) => sum + length, 0) / REPEATS_MIN);
  for (const message of messages) {
    const template = templateOf(message);
    if (increment(counts, template) === 1) room -= template.length;
    if (room < 0) return undefined;
  }
  return Object.fromEntries(counts);
}

/** Lists nothing if SQL has stored JSON that is not a flat object, because inner members are no attributes. */
function countAttributes(texts: readonly string[]): Summary['attributes'] {
  const byName = new Map<string, Map<string, number>>();
  let isFlat = texts.every((text) => text.startsWith('{'));
  eachMember(texts.join(' '), (name, value) => {
    if (value === undefined) isFlat = false;
    else if (value.length <= VALUE_CHARS_MAX)
      increment(byName.get(name) ?? byName.set(name, new Map()).get(name)!, value);
  });
  if (!isFlat) return {};
  const listed = Array.from(byName, ([name, counts]) => [name, selectCommon([...counts])] as const);
  return Object.fromEntries(
    listed.filter(([, common]) => common.length > 0).map(([name, common]) => [name, Object.fromEntries(common)]),
  );
}

/** Keeps all values of a name that has few, and otherwise those that repeat. */
function selectCommon(counts: readonly (readonly [string, number])[]): readonly (readonly [string, number])[] {
  const total = counts.reduce((sum, [, count]) => sum + count, 0);
  return total >= REPEATS_MIN * counts.length ? counts : counts.filter(([, count]) => count >= REPEATS_MIN);
}

function increment(counts: Map<string, number>, key: string): number {
  const count = (counts.get(key) ?? 0) + 1;
  counts.set(key, count);
  return count;
}
