/**
 * Prepares the text of an application's error for leaving its process, as one short line. Places that hold data, such
 * as statements and quotations, are removed whole. Of the rest, only words of a harmless shape stay.
 */
import { reasonOf } from './driver-error.js';
import { isHarmlessWord, maskUnknownWords } from './harmless-words.js';
import { withoutArguments, withoutQuotedValue, withoutStatement } from './statements.js';

const LENGTH_DEFAULT = 200;
/** Only this much is searched, which bounds the time of the patterns. */
const SEARCHED_MAX = 2000;
/** The server's message may follow a long statement. */
const STATEMENT_MAX = 10_000;

const SECRET_NAME = String.raw`(?:pass(?:word|wd|phrase)?|pwd|secret|token|key|credentials?|signature|session(?:_?id)?)`;
/** After these words a quotation names a part of the program or of its schema. Any other one may be data. */
const NAMES_CODE =
  /\b(?:reading|setting|property|module|package|relation|column|constraint|table|database|function|type|field|topic|role|for key) $/i;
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
  [/(?<=token ).*(?= is not valid JSON)/g, '…'],
  [/[«»„“‘].*(?:[«»“”’]|$)/g, '"…"'],
  // Card and phone numbers, whose groups would each pass as a short number.
  [/(?<![\w.:-])\+?\(?\d(?:\)?[ -]?\(?\d){6,}\b(?![.:]\d| (?:ms|milliseconds|bytes)\b)/g, '…'],
];
/** An apostrophe inside a word neither opens nor closes a quotation. */
const QUOTATION = /(?<!\w)(["'`]).*?(?:\1(?!\w)|$)/g;
/** `exec` and execa quote the command with its arguments, to the end of the line. */
const COMMAND_LINE = /(Command failed[\w ]{0,30}: \S+) .*/g;
// oxlint-disable-next-line no-control-regex
const COLOUR = /\u001B\[[\d;]*[A-Za-z]/g;

/** The start of a secret may look harmless, so the last word is dropped too. */
const cut = (text: string, lengthMax: number): string =>
  text.length > lengthMax ? `${text.slice(0, text.lastIndexOf(' ', lengthMax) + 1)}…` : text;

export function redact(given: string, lengthMax = LENGTH_DEFAULT): string {
  const line = cut(withoutArguments(given.replaceAll(COLOUR, '')), STATEMENT_MAX)
    .replaceAll(COMMAND_LINE, '$1 …')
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
  const text = maskUnknownWords(prose);
  return (text.length > lengthMax ? `${text.slice(0, lengthMax - 1)}…` : text).toWellFormed();
}

/** The class of any thrown value, such as `TypeError`. Never throws, whatever its getters do. */
export function errorClassOf(error: unknown): string {
  try {
    const { name, constructor } = Object(error) as Partial<Error>;
    // The `name` of a thrown record may be that of a person.
    const isError = (typeof name === 'string' && /(?:Error|Exception)$/.test(name)) || 'stack' in Object(error);
    const names = typeof error === 'object' ? [isError && name, constructor?.name] : [];
    return names.find((one) => isSpecificClass(one)) ?? 'Error';
  } catch {
    return 'Error';
  }
}

const isSpecificClass = (name: unknown): name is string =>
  typeof name === 'string' && /^[A-Z]\w{1,63}$/.test(name) && name !== 'Error' && name !== 'Object';

/** The `code` of an error, unless it may be data. */
export function harmlessCode(code: unknown): string | undefined {
  const text = typeof code === 'string' || typeof code === 'number' ? String(code) : '';
  return /^[\w.-]{1,64}$/.test(text) && isHarmlessWord(text) ? text : undefined;
}

function describe(error: unknown, lengthMax: number): string {
  const reason = reasonOf(error);
  const code = harmlessCode(reason.code);
  const suffix = code === undefined || reason.message.includes(code) ? '' : ` (${code})`;
  return redact(reason.message, lengthMax - suffix.length) + suffix;
}

/** The redacted message; for a driver or ORM, the server's message and code. Never throws. */
export function redactedMessage(error: unknown, lengthMax = LENGTH_DEFAULT): string {
  try {
    return describe(error, lengthMax);
  } catch {
    return errorClassOf(error);
  }
}

/** `TypeError: x is not a function`, redacted. Never throws. */
export function redactedError(error: unknown, lengthMax = LENGTH_DEFAULT): string {
  const name = errorClassOf(error);
  try {
    return `${name}: ${describe(error, lengthMax - name.length - 2)}`;
  } catch {
    return name;
  }
}
