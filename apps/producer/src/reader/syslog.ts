/** Parses lines with a syslog priority (RFC 5424, RFC 3164, systemd), and Kubernetes' CRI and klog lines. Pure. */
import { withoutColours } from './colours.js';
import { levelOfSyslog } from './levels.js';
import { parseLogfmt } from './logfmt.js';
import { serviceOf, unwrapped } from './fields.js';
import type { Attributes, Reading } from './reading.js';
import { timeOfText, type TimeContext } from './times.js';

type ReadInner = (text: string) => Reading;

const PRIORITY = /^<(\d{1,3})>(1 )?/;
const PRIORITY_MAX = 191;
/** Time, host, program, process, kind of message, structured data, message. rsyslog puts two blanks before the last. */
const RFC5424 =
  /^(\S{1,64}) (\S{1,255}) (\S{1,48}) (\S{1,128}) (\S{1,32}) (-|(?:\[[^"\]]*(?:"[^"\\]*(?:\\.[^"\\]*)*"[^"\]]*)*\])+)(?: {1,2}\uFEFF?|$)/s;
/** Go and rsyslog may write the time in ISO 8601. Some senders add a fraction, or a zone and a year. */
const STAMP = String.raw`([A-Z][a-z]{2} [ \d]?\d \d\d:\d\d:\d\d(?:\.\d{1,9})?(?: [A-Z]{3,4} \d{4})?|\d{4}-\d\d-\d\dT\S{8,30})`;
const HOST = String.raw`(\S{0,254}[^\s:])`;
/** Time, host, program, process. C libraries leave out the host. */
const RFC3164 = new RegExp(String.raw`^${STAMP} (?:${HOST} )?([^\s:[]{1,64})(?:\[([^\]]{1,32})\])?:(?!//) ?`);
/** Time and host, as a relay puts them in front of any text. */
const RFC3164_RELAYED = new RegExp(String.raw`^${STAMP} ([\w.:-]{1,255}) `);

/** Null for a text that begins with no priority. */
export function readSyslog(text: string, context: TimeContext, readInner: ReadInner): Reading | null {
  const [head = '', priority, version] = PRIORITY.exec(text) ?? [];
  if (priority === undefined || Number(priority) > PRIORITY_MAX) return null;
  const level = levelOfSyslog(Number(priority) % 8);
  const rest = text.slice(head.length);
  const match = version === undefined ? (RFC3164.exec(rest) ?? RFC3164_RELAYED.exec(rest)) : RFC5424.exec(rest);
  if (match === null) return unwrapped({ level, attributes: {} }, readInner(text.slice(priority.length + 2)));
  const [whole, stamp = '', host, program, process, kind, data = '-'] = match;
  const { timeUnixMs, time } = timeOfHeader(stamp, context);
  const service = serviceOf(program);
  const attributes = withoutNil({
    host,
    program: service === undefined ? program : undefined,
    process,
    kind,
    data,
    time,
  });
  const message = unescaped(rest.slice(whole.length));
  const inner = readInner(message === '' && data !== '-' ? data : message);
  const reading = unwrapped({ timeUnixMs, level, service, attributes }, inner);
  // Plain text may begin with any time. A field of JSON or logfmt says when the event happened.
  const isPlain = Object.keys(inner.attributes).length === 0 && inner.message === withoutColours(message).trimEnd();
  return isPlain && timeUnixMs !== undefined ? { ...reading, timeUnixMs } : reading;
}

const SKEW_MS_MAX = 60_000;
const ZONE_STEP_MS = 30 * 60_000;
const ZONES_APART_MS_MAX = 26 * 3_600_000;

/**
 * A time without a zone is read in the zone of this process. If it then lies in the future, or a whole number of half
 * hours in the past, its sender is in another zone: the time of arrival is closer, and the stamp is kept as `time`.
 */
function timeOfHeader(stamp: string, context: TimeContext): { timeUnixMs: number | undefined; time?: string } {
  const text = stamp.replace(/ [A-Z]{3,4}(?= \d{4}$)/, '');
  const reading = timeOfText(text, context);
  if (typeof reading === 'number') return { timeUnixMs: reading };
  const local = context.isLive === true ? timeOfText(text, { ...context, isLocal: true }) : undefined;
  if (typeof local !== 'number') return { timeUnixMs: undefined };
  const ageMs = context.nowUnixMs - local;
  const steps = Math.round(ageMs / ZONE_STEP_MS);
  const isZoneApart = steps > 0 && ageMs < ZONES_APART_MS_MAX && Math.abs(ageMs - steps * ZONE_STEP_MS) < SKEW_MS_MAX;
  return ageMs < -SKEW_MS_MAX || isZoneApart ? { timeUnixMs: context.nowUnixMs, time: stamp } : { timeUnixMs: local };
}

/** rsyslog writes tab, line feed, carriage return and escape in octal. `ticket #012` and `#0123` are left alone. */
const ESCAPED = /(?<=[^\s(])#01[125]|#01[125](?=[^\d\s.,;:)]|\s\s)|#033(?=\[)/g;

/** JSON has escapes of its own, so there `#012` is text. */
const unescaped = (text: string): string =>
  text.includes('#0') && !text.startsWith('{"')
    ? text.replaceAll(ESCAPED, (escape) => String.fromCharCode(Number.parseInt(escape.slice(1), 8)))
    : text;

const withoutNil = (fields: Readonly<Record<string, string | undefined>>): Attributes =>
  Object.fromEntries(Object.entries(fields).filter((field): field is [string, string] => (field[1] ?? '-') !== '-'));

const CONTAINER = /^(\d{4}-\d\d-\d\dT\S{8,30}) (stdout|stderr) [FP] /;

/** `2026-01-02T03:04:05.678901234Z stdout F message`, as containerd and CRI-O write files. */
export function readContainerLine(text: string, context: TimeContext, readInner: ReadInner): Reading | null {
  const [head, time = '', stream = ''] = CONTAINER.exec(text) ?? [];
  if (head === undefined) return null;
  const timeUnixMs = timeOfText(time, context);
  return unwrapped(
    { timeUnixMs: typeof timeUnixMs === 'number' ? timeUnixMs : undefined, attributes: { stream } },
    readInner(text.slice(head.length)),
  );
}

/** Level, month and day; clock, thread and place in the source. Newer versions of glog write the year, too. */
const KLOG = /^([IWEF])(\d{4})?(\d\d)(\d\d) (\d\d:\d\d:\d\d\.\d{1,9}) +(\d+) ([^\s\]]{1,200}:\d+)\] /;
const KLOG_LEVELS = { I: 'info', W: 'warn', E: 'error', F: 'fatal' } as const;
const MONTHS = 'JanFebMarAprMayJunJulAugSepOctNovDec';
const QUOTED = /^"[^"\\]*(?:\\.[^"\\]*)*"(?: |$)/s;

/** `E0102 03:04:05.678901   12345 server.go:99] message`, and with pairs after a message in quotes. */
export function readKlog(text: string, context: TimeContext): Reading | null {
  const match = KLOG.exec(text);
  if (match === null) return null;
  const [head, letter, year, month, day, clock, thread = '', caller = ''] = match;
  const date = `${MONTHS.slice(Number(month) * 3 - 3, Number(month) * 3)} ${day} ${clock}`;
  const timeUnixMs = timeOfText(year === undefined ? date : `${year}-${month}-${day} ${clock}`, context);
  const rest = text.slice(head.length);
  const { msg: message = rest, ...pairs } = (QUOTED.test(rest) ? parseLogfmt(`msg=${rest}`) : null) ?? {};
  return {
    timeUnixMs: typeof timeUnixMs === 'number' ? timeUnixMs : undefined,
    level: KLOG_LEVELS[letter as keyof typeof KLOG_LEVELS],
    message,
    attributes: { ...pairs, caller, thread },
  };
}
