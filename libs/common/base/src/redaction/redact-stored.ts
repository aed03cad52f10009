/**
 * Cleans a text of Muster's own that quotes an application's error as version 1.1.0 sent it. The quotation has no
 * delimiters, and the prose around it holds routes, node ids and hashes, so only known kinds of data can be removed.
 */
import { isHarmlessWord } from './harmless-words.js';

/** Up to the frame or status that Muster puts after an error, or else to the end of the line. */
const REST = String.raw`.*?(?=,? (?:at|in) (?:[^()\n,]{1,50} \()?[\w@/.-]{1,50}\.\w{1,4}:\d| \(status \d{3}\)|$)`;
const STATEMENT = String.raw`(?:insert into|update \S{1,130} set|delete from ["\x60]|select [*"\x60]|call [\w.]{1,64}\([$'?])`;

const RULES: readonly (readonly [RegExp, string])[] = [
  [new RegExp(String.raw`Failed query: (?!\[SQL\](?! - ))${REST}`, 'gm'), 'Failed query: [SQL]'],
  [new RegExp(String.raw`\bparams: (?!\[values\])${REST}`, 'gm'), 'params: [values]'],
  [new RegExp(String.raw`(?<=^|: |\()${STATEMENT}${REST}`, 'gim'), '[SQL]'],
  // The end of a quoted value that had a dash in it.
  [/\[SQL\] - [^"'\n]{0,200}[^\s"'(]["'](?![\w…])/g, '[SQL]'],
  [/(:\/\/)[^\s`]{1,300}@/g, '$1…@'],
  [/(?<![^\s("'=])[\w.-]{1,64}:(?!\/\/)\S{1,200}@(?!sha256:)(?=[\w[])/g, '…@'],
  [/[\p{L}\p{M}\d_.+%'-]{1,64}(?:@|%40|%2540)(?:[\p{L}\p{M}\d%-]{1,63}\.){1,8}\p{L}{2,24}/gu, '…@…'],
  [/\b((?:password|pwd|secret|token|api_?key)=|Bearer (?=\S{12}))[^\s…`<$][^\s`]*/g, '$1…'],
];
/** A name before `(file:line)` is that of a function. */
const LONG_WORD = /(?<![\w+-])[\w+-]{16,}(?![\w+-]| \(\S{1,60}:\d)/g;
/** Node ids, pod names and hashes do not change case inside a part. */
const MIXED_CASE = /[a-z]\d*[A-Z]|[A-Z][A-Z\d][a-z]/;

const isToken = (word: string): boolean =>
  word.split(/[-_]/).some((part) => MIXED_CASE.test(part) && !isHarmlessWord(part));

/** Idempotent, and does not limit the length. */
export function redactStored(text: string): string {
  return RULES.reduce((rest, [pattern, replacement]) => rest.replaceAll(pattern, replacement), text).replaceAll(
    LONG_WORD,
    (word) => (isToken(word) ? '…' : word),
  );
}
