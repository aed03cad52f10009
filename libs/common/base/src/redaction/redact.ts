/**
 * Prepares a text of an application for leaving its process, as one short line. Places that hold data, such as
 * statements and quotations, are removed whole. Of the rest, a word stays only if it has a harmless shape, and if there
 * is evidence that it is not data.
 */
import type { Evidence } from './evidence.js';
import { maskUnknownWords } from './harmless-words.js';
import { withKnownPaths } from './paths.js';
import { withoutArguments, withoutQuotedValue, withoutStatement } from './statements.js';
import { maskUnprovenWords } from './unproven-words.js';

export const LENGTH_DEFAULT = 200;
/** Only this much is searched, which bounds the time of the patterns. */
const SEARCHED_MAX = 2000;
/** The server's message may follow a long statement. */
const STATEMENT_MAX = 10_000;

const SECRET_NAME = String.raw`(?:pass(?:word|wd|phrase)?|pwd|secret|token|key|credentials?|signature|session(?:_?id)?)`;
/** After these words a quotation names a part of the program or of its schema. Any other one may be data. */
const NAMES_CODE =
  /\b(?:reading|setting|property|attribute|module|package|relation|column|constraint|table|sequence|database|function|type|field|topic|role|for key) $/i;
/** The name of a missing variable is the commonest reason for a crash at start. */
const VARIABLE = /^.(?:[A-Z]{1,12}\d?(?:_[A-Z]{1,12})+|PORT|HOST).$/;

/** Places where even a plain word is data. */
const RULES: readonly (readonly [RegExp, string])[] = [
  [/-----BEGIN .*/g, '…'],
  [/\{.*(?:\}|$)/g, '{…}'],
  [/(:\/\/)[^\s:/@]*:(?!\d+\b)[^@]{0,200}@(?:\S*@)?/g, '$1…@'],
  [/\b(authorization|cookie)["']? ?[:=].*/gi, '$1: …'],
  [/\b(Bearer|Basic) [\w+/=.~-]{8,}/g, '$1 …'],
  [new RegExp(String.raw`(${SECRET_NAME}["']? ?[:=] ?)(?:"[^"]*"?|'[^']*'?|\S+)`, 'gi'), '$1…'],
  [new RegExp(String.raw`( --?[\w-]{0,30}${SECRET_NAME} | -[pua] | -p| --user )\S+`, 'gi'), '$1…'],
  [/\)=\(.*\)/g, ')=(…)'],
  [/[«»„“‘].*(?:[«»“”’]|$)/g, '"…"'],
  // Card and phone numbers, whose groups would each pass as a short number.
  [/(?<![\w.:-])\+?\(?\d(?:\)?[ -]?\(?\d){6,}\b(?![.:]\d| (?:ms|milliseconds|bytes)\b)/g, '…'],
];
/** An apostrophe inside a word neither opens nor closes a quotation. */
const QUOTATION = /(?<!\w)(["'`]).*?(?:\1(?!\w)|$)/g;
/** `exec` and execa quote the command with its arguments, to the end of the line. */
const COMMAND_LINE = /(Command failed[\w ]{0,30}: \S+) .*/g;
/** OpenSSL writes `THREAD:error:CODE:LIBRARY:FUNCTION:REASON:FILE:LINE:`, of which only the reason helps. */
const OPENSSL_ERROR = /(?:\b[\dA-F]{8,20}:)?error:[\dA-F]{8}:[^:\n]{0,60}:\w{0,80}:([\w /-]{1,100})(?::.*)?/g;
/** V8 quotes a piece of the text that it cannot parse. That piece is removed first, because it would confuse other rules. */
const QUOTED_JSON = /(?<=token )[^]{0,100}(?= is not valid JSON)/g;
// oxlint-disable-next-line no-control-regex
const COLOUR = /\u001B\[[\d;]*[A-Za-z]/g;

/** The start of a secret may look harmless, so the last word is dropped too. */
const cut = (text: string, lengthMax: number): string =>
  text.length > lengthMax ? `${text.slice(0, text.lastIndexOf(' ', lengthMax) + 1)}…` : text;

const shorten = (text: string, lengthMax: number): string =>
  (text.length > lengthMax ? `${text.slice(0, lengthMax - 1)}…` : text).toWellFormed();

export function redact(text: string, evidence: Evidence, lengthMax = LENGTH_DEFAULT): string {
  // Masks make a text shorter, so more than `lengthMax` is judged.
  const mask = (rest: string): string =>
    maskUnprovenWords(cut(redactByShape(rest, SEARCHED_MAX), 3 * lengthMax), evidence);
  return shorten(withKnownPaths(text, evidence, mask), lengthMax);
}

/** The first step alone. It lets data through that looks like prose, so it is enough only for a name. */
export function redactByShape(given: string, lengthMax = LENGTH_DEFAULT): string {
  const line = cut(withoutArguments(given.replaceAll(COLOUR, '').replaceAll(QUOTED_JSON, '…')), STATEMENT_MAX)
    .replaceAll(COMMAND_LINE, '$1 …')
    .replaceAll(OPENSSL_ERROR, (_, reason: string) => `SSL error: ${reason.replace('ssl/tls', 'SSL/TLS')}`)
    .replaceAll(/[\s\p{Cc}\p{Cf}]+/gu, ' ')
    .trim();
  const searched = cut(withoutQuotedValue(withoutStatement(line)), SEARCHED_MAX);
  const prose = RULES.reduce((rest, [pattern, mask]) => rest.replaceAll(pattern, mask), searched).replaceAll(
    QUOTATION,
    (quotation: string, mark: string, at: number, whole: string) =>
      NAMES_CODE.test(whole.slice(Math.max(0, at - 12), at)) || VARIABLE.test(quotation)
        ? quotation
        : `${mark}…${mark}`,
  );
  return shorten(maskUnknownWords(prose), lengthMax);
}
