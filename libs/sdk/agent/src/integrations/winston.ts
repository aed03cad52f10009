/**
 * Sees the entries of winston 3. Every way to log ends in `write` of a logger that is no child. That call is always
 * synchronous, while formats and transports may get the entry later.
 */
import { types } from 'node:util';
import { whenConstructedAnywhere } from '../hooks/emitters.js';
import { before, fieldsOf, isFunction } from '../hooks/guards.js';
import { whenLoadedAnywhere } from '../hooks/libraries.js';
import { findManifest } from '../hooks/manifests.js';
import { errorsIn, fieldOf, isError, noteAmong, observeLogMethod, severityOf } from './log-calls.js';
import { noteUnreadLogger } from './unread-loggers.js';

const MAJOR = 3;
/** The level before any format has changed it, and the arguments after the message. */
const LEVEL = Symbol.for('level');
const SPLAT = Symbol.for('splat');
/** From version 3.2 on, winston calls this method with an object that is logged as it is, just before `write`. */
const ADD_META = '_addDefaultMeta';

const decided = new WeakSet<object>();
/** A child logger passes on a copy, which has lost the class and the identity of an error. */
let uncopied: unknown;

/** winston reports a level that it does not know on the console, so such an entry counts as written. */
function isWritten(logger: object, level: string): boolean {
  if (fieldOf(logger, 'silent')) return false;
  const rankOf = (name: unknown): number => Number(fieldOf(fieldOf(logger, 'levels'), String(name)));
  const isTakenBy = (transport: unknown): boolean =>
    !fieldOf(transport, 'silent') && !(rankOf(level) > rankOf(fieldOf(transport, 'level') ?? fieldOf(logger, 'level')));
  // A logger without transports prints each entry on the console.
  return [fieldOf(fieldOf(logger, '_readableState'), 'pipes')].flat().some(isTakenBy);
}

/** winston appends the `message` of the first argument to the text that the application has written. */
function withoutAppended(message: unknown, firstArgument: unknown): unknown {
  const appended = fieldOf(firstArgument, 'message');
  const isAppended = typeof message === 'string' && typeof appended === 'string' && message.endsWith(` ${appended}`);
  return isAppended ? message.slice(0, -appended.length - 1) : message;
}

/** nest-winston puts the stack into a list. */
function stackOf(entry: unknown): unknown {
  const stack = fieldOf(entry, 'stack');
  return typeof stack === 'string' ? stack : fieldOf(stack, '0');
}

/** Each line of any level passes here. The symbol is read directly, which is faster, because winston has set it itself. */
const levelOf = (entry: unknown): unknown =>
  types.isProxy(entry) ? undefined : ((entry as Record<symbol, unknown>)[LEVEL] ?? fieldOf(entry, 'level'));

function noteEntry(logger: object, { 0: entry }: unknown[]): boolean {
  const given = uncopied ?? entry;
  uncopied = undefined;
  const level = levelOf(entry);
  const severity = severityOf(level);
  if (severity === undefined || !isWritten(logger, level as string)) return false;
  if (isError(given)) return noteAmong([given], severity);
  const splat = fieldOf(entry, SPLAT);
  const rest: unknown[] = Array.isArray(splat) ? splat : [];
  const message = withoutAppended(fieldOf(entry, 'message'), rest[0]);
  const error = [message, ...rest, ...errorsIn(entry), ...errorsIn(rest[0])].find(isError);
  return noteAmong(error === undefined ? [message, stackOf(entry)] : [error], severity);
}

function observeLoggerClass(prototype: object): void {
  if (decided.has(prototype)) return;
  decided.add(prototype);
  before(prototype, ADD_META, (_, { 0: entry }) => void (uncopied = entry));
  observeLogMethod(prototype, 'write', noteEntry);
}

function patchLoggerFile(exports: unknown, path: string): void {
  const { name, version } = findManifest(path);
  if (name !== 'winston') return;
  // Before version 3, the file exports an object that holds the class.
  const prototype = fieldsOf(isFunction(exports) ? exports : fieldsOf(exports).Logger).prototype as object;
  if (parseInt(String(version)) === MAJOR) return observeLoggerClass(prototype);
  decided.add(prototype);
  noteUnreadLogger(`winston ${String(version)}`, { name: 'winston', prototype, method: 'log' });
}

/** `createLogger` derives a class of its own for each logger. */
function patchBundledClass(derived: object): void {
  let prototype = derived;
  while (!Object.hasOwn(prototype, ADD_META)) prototype = Object.getPrototypeOf(prototype) as object;
  if (Object.hasOwn(prototype, '_transform')) observeLoggerClass(prototype);
}

export function observeWinston(): void {
  whenLoadedAnywhere('lib/winston/logger.js', patchLoggerFile);
  whenConstructedAnywhere(ADD_META, patchBundledClass);
}
