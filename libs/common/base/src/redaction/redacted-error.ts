/** The class, the code and the message of any thrown value, as they may leave its process. */
import { reasonOf } from './driver-error.js';
import type { Evidence } from './evidence.js';
import { isHarmlessWord } from './harmless-words.js';
import { LENGTH_DEFAULT, redact } from './redact.js';
import { isListedWord } from './technical-words.js';

const PLAIN_WORD = /^(?:\p{Lu}?\p{Ll}+|\p{Lu}+)$/u;

/** The class of any thrown value, such as `TypeError`. Never throws, whatever its getters do. */
export function errorClassOf(error: unknown): string {
  try {
    const { name, constructor } = Object(error) as Partial<Error>;
    const names = typeof error === 'object' ? [isNameOfError(name, error) && name, constructor?.name] : [];
    return names.find((candidate) => isSpecificClass(candidate)) ?? 'Error';
  } catch {
    return 'Error';
  }
}

/** The `name` of a thrown record, or of an error into which a record was copied, may be that of a person. */
function isNameOfError(name: unknown, error: unknown): boolean {
  if (typeof name !== 'string') return false;
  if (/(?:Error|Exception)$/.test(name)) return true;
  return 'stack' in Object(error) && name.split(/(?<=[a-z])(?=[A-Z])/).some(isListedWord);
}

const isSpecificClass = (name: unknown): name is string =>
  typeof name === 'string' && /^[A-Z]\w{1,63}$/.test(name) && name !== 'Error' && name !== 'Object';

/** The `code` of an error, unless it may be data. A plain word may be, unless it is a technical one. */
export function harmlessCode(code: unknown): string | undefined {
  const text = typeof code === 'string' || typeof code === 'number' ? String(code) : '';
  return hasShapeOfCode(text) && !isOrdinaryWord(text) ? text : undefined;
}

/** True for a single word that is neither technical nor shaped like a name in code. */
export const isOrdinaryWord = (word: string): boolean => PLAIN_WORD.test(word) && !isListedWord(word);

export const hasShapeOfCode = (text: string): boolean => /^[\w.-]{1,64}$/.test(text) && isHarmlessWord(text);

function describe(error: unknown, evidence: Evidence, lengthMax: number): string {
  const { message, issues = '', isOfDriver = false, ...reason } = reasonOf(error);
  const code = harmlessCode(reason.code);
  // The class vouches for its own words, as `NotFoundException` does for "Not Found".
  const wordsOfClass = errorClassOf(error).replaceAll(/(?<=[a-z])(?=[A-Z])/g, ' ');
  const statements = [...evidence.statements, issues, wordsOfClass, code ?? ''];
  const suffix = code === undefined || message.includes(code) ? '' : ` (${code})`;
  const isOfServer = isOfDriver || evidence.isOfServer === true;
  return redact(message, { ...evidence, statements, isOfServer }, lengthMax - suffix.length) + suffix;
}

/** The redacted message; for a driver or ORM, the server's message and code. Never throws. */
export function redactedMessage(error: unknown, evidence: Evidence): string {
  try {
    return describe(error, evidence, LENGTH_DEFAULT);
  } catch {
    return errorClassOf(error);
  }
}

/** `TypeError: x is not a function`, redacted. Never throws. */
export function redactedError(error: unknown, evidence: Evidence): string {
  const name = errorClassOf(error);
  try {
    return `${name}: ${describe(error, evidence, LENGTH_DEFAULT - name.length - 2)}`;
  } catch {
    return name;
  }
}
