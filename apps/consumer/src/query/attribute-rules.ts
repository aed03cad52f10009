/**
 * How text and trace ids are found in attributes. Pure.
 *
 * The rules are regular expressions that mean the same to JavaScript and to PostgreSQL in any locale, so stored records
 * and a live tail agree. Each implies the terms that `field-terms.ts` asks for.
 */
import { spellingsOf } from './spellings.js';

/** An attribute with exactly this name, whose value is this text. Numbers, booleans and null count as they are written. */
export interface AttributeFilter {
  readonly name: string;
  readonly value: string;
}

/** One attribute must match both expressions. A null has no text, and never matches. */
export interface AttributeRule {
  readonly namePattern: string;
  readonly valuePattern: string;
  /** What the value contains if it matches, apart from case. */
  readonly text: string;
}

const WORD_CHAR = /[0-9A-Za-z]/;
const SEARCHABLE = /[0-9A-Za-z\u0080-\uFFFF]/;
const SIGMAS = ['σ', 'ς', 'Σ'];

/** `trace_id` as OTLP intake stores it, and `traceId`, `traceID` or `trace.id` as loggers write it. */
export const traceRule = (traceId: string): AttributeRule => ({
  namePattern: `^${inAnyCase('trace')}[._-]?${inAnyCase('id')}$`,
  valuePattern: `^${inAnyCase(traceId)}$`,
  text: traceId,
});

/** A record matches if one rule does: the text is in a value, or has the form `name=value` of `muster logs`. */
export const textRules = (q: string): AttributeRule[] =>
  spellingsOf(q)
    .flatMap((text) => {
      const [, name, quoted, plain] = /^([^=]+)=(?:"(.*)"|(.*))$/s.exec(text) ?? [];
      const named = name === undefined ? [] : [wordsRule(`^${inAnyCase(name)}$`, quoted ?? plain ?? '')];
      return [wordsRule('', text), ...named];
    })
    .filter(({ text }) => SEARCHABLE.test(text));

function wordsRule(namePattern: string, text: string): AttributeRule {
  const before = WORD_CHAR.test(text.at(0) ?? '') ? '(?:^|[^0-9A-Za-z])' : '';
  const after = WORD_CHAR.test(text.at(-1) ?? '') ? '(?:$|[^0-9A-Za-z])' : '';
  return { namePattern, valuePattern: before + inAnyCase(text) + after, text };
}

const inAnyCase = (text: string): string => text.replaceAll(/./gsu, charInAnyCase);

function charInAnyCase(char: string): string {
  if (/[A-Za-z]/.test(char)) return `[${char.toLowerCase()}${char.toUpperCase()}]`;
  if (char < '\u0080') return char.replace(/[\\^$.*+?()[\]{}|]/, String.raw`\$&`);
  const cases = SIGMAS.includes(char) ? SIGMAS : [char, char.toLowerCase(), char.toUpperCase()];
  // "ß" has no upper case of one letter, and that of "ı" is ASCII.
  return `(?:${[...new Set(cases)].filter((one) => /^[\u0080-\u{10FFFF}]$/u.test(one)).join('|')})`;
}
