/**
 * Removes the free text that applications and operators have written from a line of a recording, so that the recording
 * can be shared. Names, error codes and stack frames are kept.
 */
import type { Line } from './lines.js';

const REMOVED = '…';
const ERROR_CLASS = /^(?:[a-z_]\w*\.)*(?:[A-Z]\w*)?(?:Error|Exception)(?=: |$)/;
/** The rules read the facts beside a reason, so the sentence can go as a whole. */
const FREE_TEXT_FIELDS = ['reason', 'detail', 'stderr', 'comment'];

export const withoutTexts = (line: Line): Line => JSON.parse(JSON.stringify(line, replaceText)) as Line;

/**
 * Replaces one field for `JSON.stringify`. The kind of record that holds the field, `this`, is
 * recognised by its other fields.
 */
function replaceText(this: object, name: string, value: unknown): unknown {
  const isListOfVariables = name === 'variables' && 'libraries' in this;
  if (isListOfVariables) return undefined;
  if (typeof value !== 'string' || value === '') return value;
  const isAuthorOfSilence = name === 'by' && 'createdAtUnixMs' in this;
  if (isAuthorOfSilence) return REMOVED;
  const isMessageOfError = name === 'message' && 'source' in this;
  if (isMessageOfError) return REMOVED;
  if (name === 'error') return `${ERROR_CLASS.exec(value)?.[0] ?? 'Error'}: ${REMOVED}`;
  const isBareText = name === 'text' && 'kind' in this && this.kind === 'text';
  return isBareText || FREE_TEXT_FIELDS.includes(name) ? REMOVED : value;
}
