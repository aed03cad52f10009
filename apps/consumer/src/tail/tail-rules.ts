/** Which records a live tail shows, and the event id from which it resumes. Pure. */
import type { LogRecord } from '@muster/contracts';
import type { Offsets } from '@muster/log-query';
import { type AttributeRule, textRules, traceRule } from '../query/attribute-rules.js';
import type { LogFilter, Parsed } from '../query/filters.js';
import { spellingsOf, withOneSigma } from '../query/spellings.js';

/** The offsets of all partitions in their order, such as `17.0.230`. */
export function tailId(offsets: Offsets): string {
  const length = Math.max(0, ...Object.keys(offsets).map(Number)) + 1;
  return Array.from({ length }, (_, partition) => offsets[partition] ?? 0).join('.');
}

export function parseTailId(text: string): Parsed<Offsets> {
  if (/^\d{1,15}(\.\d{1,15})*$/.test(text))
    return { kind: 'ok', value: Object.fromEntries(text.split('.').map(Number).entries()) };
  return {
    kind: 'rejected',
    reason: `Last-Event-ID: is ${JSON.stringify(text.slice(0, 80))}: must be an id of this stream`,
  };
}

/** Prepares a filter once, for the many records of a tail. */
export function matcherOf(filter: LogFilter): (record: LogRecord) => boolean {
  const { from, to, level, service, source, traceId, attribute = [], q } = filter;
  const hasTrace = traceId === undefined ? null : testOf(traceRule(traceId));
  const textTests = textRules(q ?? '').map(testOf);
  const texts = q === undefined ? null : spellingsOf(q).map(folded);
  return (record) =>
    (from === undefined || record.timeUnixMs >= from.getTime()) &&
    (to === undefined || record.timeUnixMs < to.getTime()) &&
    (level === undefined || level.includes(record.level)) &&
    (service === undefined || record.service === service) &&
    (source === undefined || record.source === source) &&
    (hasTrace === null || hasTrace(record)) &&
    attribute.every(
      ({ name, value }) =>
        Object.hasOwn(record.attributes, name) && spellingsOf(value).includes(String(record.attributes[name])),
    ) &&
    (texts === null ||
      texts.some((text) => folded(record.message).includes(text)) ||
      textTests.some((test) => test(record)));
}

function testOf({ namePattern, valuePattern }: AttributeRule): (record: LogRecord) => boolean {
  const [name, value] = [new RegExp(namePattern), new RegExp(valuePattern)];
  return ({ attributes }) =>
    Object.entries(attributes).some((one) => one[1] !== null && name.test(one[0]) && value.test(String(one[1])));
}

const folded = (text: string): string => withOneSigma(text).toLowerCase();
