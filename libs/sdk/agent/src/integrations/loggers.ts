/**
 * Sees the `Error` objects that the application gives to the console, to pino and to NestJS's logger. A line without
 * one is seen only at the level `error` and above.
 */
import { types } from 'node:util';
import { whenDecorated } from '../hooks/decorated.js';
import { isEnabled } from '../hooks/disabled.js';
import { before, type Fields, fieldsOf, oncePerPrototype, onChannel } from '../hooks/guards.js';
import { noteLogged, noteLoggedLine } from '../observe/handled-errors.js';

const CONSOLE_CHANNELS_FROM_NODE = 24;
const PINO_WARN = 40;
/** A message, and then the message or stack of an error. */
const TEXTS_MAX = 2;

/** Neither this test nor `fieldOf` runs a getter of the application. */
const isError = (value: unknown): boolean => typeof value === 'object' && types.isNativeError(value);
const fieldOf = (record: unknown, name: string): unknown => Object.getOwnPropertyDescriptor(record, name)?.value;

/** As in `{ err }`. */
const errorsIn = (record: unknown): unknown[] =>
  typeof record === 'object' && record !== null && !types.isProxy(record)
    ? [fieldOf(record, 'err'), fieldOf(record, 'error')]
    : [];

function noteAmong(values: readonly unknown[], method: string): void {
  const isWarning = method === 'warn' || method === 'log';
  const error = values.find(isError) ?? (isWarning ? undefined : values.flatMap(errorsIn).find(isError));
  if (error !== undefined) return noteLogged(error, isWarning);
  const texts = isWarning ? [] : values.slice(0, TEXTS_MAX).filter((value) => typeof value === 'string');
  if (texts.length > 0) noteLoggedLine(texts);
}

function notePinoRecord({ arguments: { 0: record, 1: message, 2: level } }: { arguments: Fields }): void {
  // For each 5xx, pino-http logs the response with an error of its own making.
  if (Number(level) >= PINO_WARN && fieldOf(record, 'res') === undefined)
    noteAmong([message, ...errorsIn(record)], level === PINO_WARN ? 'warn' : 'error');
}

export const observeNestLogger = oncePerPrototype((Logger) => {
  if (!isEnabled('loggers') || !isEnabled('nestjs')) return;
  for (const owner of [Logger, fieldsOf(Logger).prototype])
    for (const method of ['fatal', 'error', 'warn']) before(owner, method, (_, args) => noteAmong(args, method));
});

export function observeLoggers(): void {
  for (const method of ['error', 'warn', 'log'])
    if (parseInt(process.versions.node) >= CONSOLE_CHANNELS_FROM_NODE)
      onChannel(`console.${method}`, (args: unknown[]) => noteAmong(args, method));
    else before(console, method, (_, args) => noteAmong(args, method));
  onChannel('tracing:pino_asJson:start', notePinoRecord);
  whenDecorated('@nestjs/common', 'Logger', observeNestLogger);
}
