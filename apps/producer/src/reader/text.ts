/**
 * Reads lines that were written for people: the time that they begin with, and the level in front of the message. The
 * text itself stays as it is. Pure.
 */
import type { LogLevel } from '@muster/contracts';
import { levelOfWord } from './levels.js';
import type { Reading } from './reading.js';
import { timeOfText, type TimeContext, type TimeReading } from './times.js';

/** Time and level are searched only in this prefix. Later matches belong to the message. */
const HEAD_CHARS = 120;

const CAPITALS =
  /\b(?:TRACE|TRC|VERBOSE|VRB|FINEST|FINER|FINE|DEBUG|DBG|INFO|INF|NOTICE|WARNING|WARN|WRN|ERROR|ERR|SEVERE|FATAL|FTL|CRITICAL|CRIT|PANIC|ALERT|EMERG|EMERGENCY|(?:LOG|CONFIG)(?=:| \[))\b/;
const WORDS =
  'trace|trce|verbose|debug|dbug|info|information|notice|note|warn|warning|err|error|fail|severe|fatal|crit|critical|panic|alert|emerg|emergency';
/** `[error]`, `[core:error]`, `| warn |`, and between tabs. */
const FRAMED = String.raw`[[(<|\t] ?(?:[\w.-]{1,32}[:.])?(${WORDS}) {0,8}[\])>|\t]`;
/** `error: …`, at the beginning or behind the time. */
const WITH_COLON = String.raw`(?:^|[\dZ\])] {1,4})(?:PHP )?(${WORDS})(?: error)?:(?!\S*=)`;
const LOWER_CASE = new RegExp(`${FRAMED}|${WITH_COLON}`, 'i');
/** The first line of a stack trace that stands alone. */
const THROWN =
  /^(?:Uncaught |Unhandled |Exception in thread |Traceback \(most|thread '.{1,64}' panicked|(?:[\w$]{1,64}[.:\\]{1,2}){0,16}[\w$]{0,64}(?:Error|Exception)(?::|$))/;

export function readText(text: string, context: TimeContext): Reading {
  const head = text.slice(0, HEAD_CHARS);
  const time = timeOfHead(head, context);
  return {
    timeUnixMs: typeof time === 'number' ? time : undefined,
    level: levelOfHead(head),
    message: text,
    attributes: {},
    ambiguousTime: typeof time === 'string' ? head.slice(0, 40) : undefined,
  };
}

export function beginsWithTime(text: string): boolean {
  return timeOfHead(text.slice(0, HEAD_CHARS), { nowUnixMs: 0, isLocal: true }) !== undefined;
}

/** Whether a text begins with the name of an error, as stack traces do. */
export const isThrown = (text: string): boolean => THROWN.test(text.slice(0, HEAD_CHARS));

/** The first level found at the start of the text. */
export function levelOfHead(text: string): LogLevel | undefined {
  const head = text.slice(0, HEAD_CHARS);
  const capitals = CAPITALS.exec(head);
  const lowerCase = LOWER_CASE.exec(head);
  if (lowerCase !== null && (capitals === null || lowerCase.index < capitals.index))
    return levelOfWord(lowerCase[1] ?? lowerCase[2] ?? '');
  if (capitals !== null) return levelOfWord(capitals[0]);
  return isThrown(head) ? 'error' : undefined;
}

/** `[2026-…`, `INFO  [2026-…`, `E, [2026-…`. */
const IN_FRONT = /^\W{0,3}([A-Za-z]{1,12})\W{1,5}(?=\w)/;
/** NestJS: `[Nest] 123  - 12/18/2026, …`; access logs: `10.0.0.1 - - [18/Dec/2026:…`. */
const KNOWN_FRONT = /^(?:\[Nest\] \d+ +- |\S{1,64} \S{1,64} \S{1,64} \[(?=\d))/;

function timeOfHead(head: string, context: TimeContext): TimeReading | undefined {
  const first = head.search(/\w/);
  if (first === -1 || first > 3) return undefined;
  const time = timeOfText(first === 0 ? head : head.slice(first), context);
  if (time !== undefined) return time;
  const [inFront, word = ''] = IN_FRONT.exec(head) ?? [];
  if (inFront !== undefined && (word.length === 1 || levelOfWord(word) !== undefined))
    return timeOfText(head.slice(inFront.length), context);
  const known = KNOWN_FRONT.exec(head)?.[0];
  return known === undefined ? undefined : timeOfText(head.slice(known.length), context);
}
