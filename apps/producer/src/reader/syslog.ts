/** Parses lines with a syslog priority (RFC 5424, RFC 3164, systemd), and Kubernetes' CRI and klog lines. Pure. */
import { levelOfSyslog } from './levels.js';
import { parseLogfmt } from './logfmt.js';
import { serviceOf, unwrapped } from './fields.js';
import type { Attributes, Reading } from './reading.js';
import { timeOfText, type TimeContext } from './times.js';

type ReadInner = (text: string) => Reading;

const PRIORITY = /^<(\d{1,3})>(1 )?/;
const PRIORITY_MAX = 191;
/** Time, host, program, process, kind of message, structured data, message. */
const RFC5424 =
  /^(\S{1,64}) (\S{1,255}) (\S{1,48}) (\S{1,128}) (\S{1,32}) (-|(?:\[[^"\]]*(?:"[^"\\]*(?:\\.[^"\\]*)*"[^"\]]*)*\])+)(?: \uFEFF?|$)/s;
/** Time, host, program, process. Go and rsyslog write the time in ISO 8601, and C libraries leave out the host. */
const RFC3164 =
  /^([A-Z][a-z]{2} [ \d]?\d \d\d:\d\d:\d\d|\d{4}-\d\d-\d\dT\S{8,30}) (?:(\S{0,254}[^\s:]) )?([^\s:[]{1,64})(?:\[([^\]]{1,32})\])?: ?/;

/** Null for a text that begins with no priority. */
export function readSyslog(text: string, context: TimeContext, readInner: ReadInner): Reading | null {
  const [head = '', priority, version] = PRIORITY.exec(text) ?? [];
  if (priority === undefined || Number(priority) > PRIORITY_MAX) return null;
  const level = levelOfSyslog(Number(priority) % 8);
  const rest = text.slice(head.length);
  const match = (version === undefined ? RFC3164 : RFC5424).exec(rest);
  if (match === null) return unwrapped({ level, attributes: {} }, readInner(rest));
  const [whole, time = '', host, program, process, kind, data] = match;
  const reading = timeOfText(time, context);
  const service = serviceOf(program);
  const outer: Reading = {
    timeUnixMs: typeof reading === 'number' ? reading : undefined,
    level,
    service,
    attributes: withoutNil({ host, program: service === undefined ? program : undefined, process, kind, data }),
  };
  return unwrapped(outer, readInner(rest.slice(whole.length)));
}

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
