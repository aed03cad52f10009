/**
 * Detects the format of a log line and parses it. Pure.
 *
 * Used for both followed files and posted records. Never throws, and runs in linear time.
 */
import { parseJson } from '@muster/otlp';
import { withoutColours } from './colours.js';
import { type LogObject, readObject } from './fields.js';
import { parseLogfmt } from './logfmt.js';
import type { Reading } from './reading.js';
import { readContainerLine, readKlog, readSyslog } from './syslog.js';
import { readText } from './text.js';
import type { TimeContext } from './times.js';

/** Longer text, unless it is JSON, is read as prose: its parsed fields would not fit into a record. */
const FORM_CHARS_MAX = 262_144;
/** Maximum nesting of wrappers, such as a line in a container's record in a host's record. */
const WRAPS_MAX = 3;
const BEFORE_OBJECT = /^\s*(?:[[,]\s*)?(?=\{)/;
const AFTER_OBJECT = /^[\s,\]]*$/;
const BEGINS_AS_JSON = /^\s*(?:\{\s*"|\[\s*\{\s*(?:"|$))/;

/** An object that was parsed already, read as its line in a file would be. */
export function readParsed(object: LogObject, context: TimeContext): Reading {
  const reading = readObject(object, context, (inner) => readLine(inner, context, 1));
  return isBlank(reading) ? { ...reading, message: JSON.stringify(object) } : reading;
}

export function readLine(line: string, context: TimeContext, wraps = 0): Reading {
  const text = withoutColours(line).trimEnd();
  const readInner = (inner: string): Reading =>
    wraps < WRAPS_MAX ? readLine(inner, context, wraps + 1) : readText(inner, context);
  const object = objectIn(text);
  const parsed = object === null ? null : parseJson(object);
  if (parsed?.kind === 'ok') return withMessage(readObject(parsed.value as LogObject, context, readInner), text);
  if (BEGINS_AS_JSON.test(text)) return { ...readText(text, context), isBrokenJson: true };
  if (text.length > FORM_CHARS_MAX) return readText(text, context);
  const formed =
    readSyslog(text, context, readInner) ?? readKlog(text, context) ?? readContainerLine(text, context, readInner);
  if (formed !== null) return formed;
  const pairs = parseLogfmt(text);
  return pairs === null ? readText(text, context) : withMessage(readObject(pairs, context, readInner), text);
}

/** The object in a line, without the brackets and commas of a list of records around it. */
function objectIn(text: string): string | null {
  const from = BEFORE_OBJECT.exec(text)?.[0].length;
  if (from === undefined) return null;
  const to = text.lastIndexOf('}') + 1;
  return AFTER_OBJECT.test(text.slice(to)) ? text.slice(from, to) : null;
}

/** Whether a line holds nothing to be stored. */
export const isBlank = ({ message = '' }: Reading): boolean => message.trim() === '';

/** Uses the whole line as the message if the record has none. */
const withMessage = (reading: Reading, text: string): Reading =>
  reading.message === undefined ? { ...reading, message: text } : reading;
