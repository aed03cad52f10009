/** Prepares the text of an application's error for leaving its process: one short line, without secrets or data. */
import { messageOf } from './message-of.js';

const LENGTH_DEFAULT = 200;
/** Only this much is searched, which bounds the time of the patterns. */
const SEARCHED_MAX = 2000;

const SECRET_NAME = String.raw`(?:pass(?:word|wd|phrase)?|pwd|secret|token|key|credentials?|signature|session(?:_?id)?)`;
/** After these words a quotation names a part of the program or of its schema. Any other one may be data. */
const NAMES_CODE =
  /\b(?:reading|setting|property|module|package|relation|column|constraint|table|database|function|type|field|topic|role) $/i;
/** The name of a missing variable is the commonest reason for a crash at start. */
const VARIABLE = /^.(?:[A-Z]{1,12}\d?(?:_[A-Z]{1,12})+|PORT|HOST).$/;

const RULES: readonly (readonly [RegExp, string])[] = [
  [/-----BEGIN .*/g, '…'],
  // Credentials, path and query of a URL. The path of a webhook is its secret.
  [/(:\/\/)\S*@/g, '$1…@'],
  [/(\b(?:http|ws)s?:\/\/[^\s/?#]+\/)\S+/g, '$1…'],
  [/\?[^\s?=]*=\S*|(?<=:\/\/\S{1,300})[?#]\S+/g, '?…'],
  [/\b(authorization|cookie)["']? ?[:=].*/gi, '$1: …'],
  [/\b(Bearer|Basic) [\w+/=.~-]{8,}/g, '$1 …'],
  [new RegExp(String.raw`(${SECRET_NAME}["']? ?[:=] ?)(?:"[^"]*"?|'[^']*'?|\S+)`, 'gi'), '$1…'],
  [new RegExp(String.raw`( --?[\w-]{0,30}${SECRET_NAME} | -[pua] | -p| --user )\S+`, 'gi'), '$1…'],
  // Knex puts the statement before " - " and the server's message after it; others end with the statement.
  [
    /\b(?:select\b(?=.*\bfrom\b| [\d*'"$]| \w+\()|insert into|update \S+ set|delete from|(?:create|alter|drop) (?:table|user|role|index))(?:.*(?= - )|.*)/gi,
    '[SQL]',
  ],
  [/\{.*(?:\}|$)/g, '{…}'],
  [/\)=\(.*\)/g, ')=(…)'],
  [/(?<=token ).*(?= is not valid JSON)/g, '…'],
  [/(?<![\w.+-])[\w.+-]+@[a-z][\w-]*\.[\w.-]+/gi, '…@…'],
  // Tokens, keys, ids and card numbers.
  [/\beyJ[\w.-]+|(?<![\w+=])(?=[A-Za-z_+=]*\d)[\w+=]{20,}|\b[\da-f]{8}-[\da-f-]{27}\b|\b(?:\d[ -]?){12,}\d\b/g, '…'],
];
/** An apostrophe inside a word neither opens nor closes a quotation. */
const QUOTATION = /(?<!\w)(["'`]).*?(?:\1(?!\w)|$)/g;
/** `exec` and execa quote the command with its arguments, to the end of the line. */
const COMMAND_LINE = /(Command failed[\w ]{0,30}: \S+) .*/g;
// oxlint-disable-next-line no-control-regex
const COLOUR = /\u001B\[[\d;]*[A-Za-z]/g;

export function redact(given: string, lengthMax = LENGTH_DEFAULT): string {
  // A truncated secret would no longer match its pattern, so drop the last word too.
  const searched = given.length > SEARCHED_MAX ? `${given.slice(0, given.lastIndexOf(' ', SEARCHED_MAX) + 1)}…` : given;
  const line = searched
    .replaceAll(COLOUR, '')
    .replaceAll(COMMAND_LINE, '$1 …')
    .replaceAll(/[\s\p{Cc}\p{Cf}]+/gu, ' ')
    .trim();
  const text = RULES.reduce((rest, [pattern, replacement]) => rest.replaceAll(pattern, replacement), line).replaceAll(
    QUOTATION,
    (quotation: string, mark: string, at: number, whole: string) =>
      NAMES_CODE.test(whole.slice(Math.max(0, at - 12), at)) || VARIABLE.test(quotation)
        ? quotation
        : `${mark}…${mark}`,
  );
  return (text.length > lengthMax ? `${text.slice(0, lengthMax - 1)}…` : text).toWellFormed();
}

/** The class of any thrown value, such as `TypeError`. Never throws, whatever its getters do. */
export function errorClassOf(error: unknown): string {
  try {
    const { name, constructor } = Object(error) as { name?: unknown; constructor?: { name?: unknown } };
    const names = typeof error === 'object' ? [name, constructor?.name] : [];
    return names.find((one) => isSpecificClass(one)) ?? 'Error';
  } catch {
    return 'Error';
  }
}

const isSpecificClass = (name: unknown): name is string =>
  typeof name === 'string' && /^[A-Z]\w{1,63}$/.test(name) && name !== 'Error' && name !== 'Object';

/** `TypeError: x is not a function`, redacted. Never throws. */
export function redactedError(error: unknown, lengthMax = LENGTH_DEFAULT): string {
  const name = errorClassOf(error);
  try {
    return `${name}: ${redact(messageOf(error), lengthMax - name.length - 2)}`;
  } catch {
    return name;
  }
}
