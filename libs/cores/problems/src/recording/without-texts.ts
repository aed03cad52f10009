/** Removes what applications and operators have written from a line of a recording. Names, codes and frames stay. */
import { lastWordsIn, withLastWords } from '@muster/explain';
import type { Line } from './lines.js';

const REMOVED = '…';
const ERROR_CLASS = /^(?:[A-Z]\w*)?(?:Error|Exception)(?=: |$)/;
/** Muster's own words open the reason of a status, and rules read them. A quotation follows a punctuation mark. */
const OWN_WORDS = /^[^:;("'`]*/;
const ownWordsOf = (text: string): string => OWN_WORDS.exec(text)?.[0].trim() ?? '';

function replacer(this: object, name: string, value: unknown): unknown {
  if (name === 'variables' && 'libraries' in this) return undefined;
  if (typeof value !== 'string' || value === '') return value;
  if (name === 'by' && 'createdAtUnixMs' in this) return REMOVED;
  if (name === 'error') return `${ERROR_CLASS.exec(value)?.[0] ?? 'Error'}: ${REMOVED}`;
  if (name !== 'reason' && name !== 'detail' && name !== 'stderr') return value;
  const isOfStatus = 'incarnation' in this ? name === 'reason' : 'isTotal' in this;
  if (!isOfStatus) return REMOVED;
  const lastWords = name === 'reason' ? ownWordsOf(lastWordsIn(value)) : '';
  return lastWords === '' ? ownWordsOf(value) : withLastWords(ownWordsOf(value), lastWords);
}

export const withoutTexts = (line: Line): Line => JSON.parse(JSON.stringify(line, replacer)) as Line;
