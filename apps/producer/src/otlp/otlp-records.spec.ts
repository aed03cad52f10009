/** @slow */
import { decodeLog, encodeLog } from '@muster/contracts';
import { AppError } from '@muster/service-host';
import { damaged } from '@muster/testing';
import fc from 'fast-check';
import protobuf from 'protobufjs/minimal.js';
import { ReceivedBody } from '../intake/received-body.js';
import { otlpRecords as eachRecord } from './otlp-records.js';

const context = { nowUnixMs: 5, producerId: 'p', recordsMax: 1000 };
const json = (value: unknown) => new ReceivedBody(Buffer.from(JSON.stringify(value)), 'json');
const otlpRecords = (body: Buffer | ReceivedBody, limits: typeof context) =>
  [...eachRecord(Buffer.isBuffer(body) ? new ReceivedBody(body, 'protobuf') : body, limits)].filter(
    (one) => one !== null,
  );
const text = (stringValue: string) => ({ stringValue });
const request = (logRecords: readonly unknown[], attributes: readonly object[] = []) =>
  json({ resourceLogs: [{ resource: { attributes }, scopeLogs: [{ logRecords }] }] });
/** Wraps bytes in messages with these field numbers, the outermost first. */
const nested = (fields: readonly number[], bytes = Buffer.alloc(0)) =>
  fields.reduceRight(
    (inner, field) =>
      Buffer.from(
        protobuf.Writer.create()
          .uint32(field * 8 + 2)
          .bytes(inner)
          .finish(),
      ),
    bytes,
  );

test.each([
  ['an empty record gets defaults', {}, { message: '(no message)', level: 'info', service: 'otlp', timeUnixMs: 5 }],
  ['an event without a body is named', { eventName: 'paid' }, { message: 'paid' }],
  [
    'the observed time stands in',
    { timeUnixNano: '0', observedTimeUnixNano: '1767323045001000000' },
    { timeUnixMs: 1_767_323_045_001 },
  ],
  ['a raw line is parsed', { body: text('{"level":50,"msg":"no"}') }, { level: 'error', message: 'no' }],
  [
    'text with a severity stays text',
    { severityText: 'WARNING', body: text('a=1 msg=b') },
    { level: 'warn', message: 'a=1 msg=b' },
  ],
  [
    'a map is read as logger output',
    { body: { kvlistValue: { values: [{ key: 'msg', value: text('hi') }] } } },
    { message: 'hi' },
  ],
  [
    'a long integer keeps its digits',
    { attributes: [{ key: 'n', value: { intValue: '9007199254740993' } }] },
    { attributes: { n: '9007199254740993' } },
  ],
  ['a long message is cut', { body: text('x'.repeat(40_000)) }, { attributes: { truncated: true } }],
])('%s', (_claim, record, expected) => {
  expect(otlpRecords(request([record]), context)).toMatchObject([expected]);
});

test.each([
  ['traces in JSON', json({ resourceSpans: [] }), 'has no resourceLogs'],
  ['traces in protobuf', nested([1, 2, 2, 1], Buffer.alloc(16)), 'has the wrong type'],
  ['a body without its type', request([{ body: 'hello' }]), 'body must be an object'],
  ['bytes that break off', nested([1, 2, 2, 3], Buffer.from('WARN')).subarray(0, -1), 'OTLP logs in protobuf'],
  [
    'deep nesting',
    nested([1, 2, 2, ...Array.from({ length: 60 }, () => [5, 1]).flat()].toSpliced(3, 0, 5)),
    'levels deep',
  ],
  ['a record of very many values', request([{ attributes: Array(200_000).fill({}) }]), 'more than the 131072 values'],
  ['a record of very many fields', nested([1, 2, 2], Buffer.alloc(400_000, Buffer.from([0x32, 0]))), '131072 fields'],
  ['very many resources', Buffer.alloc(400_000, Buffer.from([0x0a, 0])), 'resources and scopes'],
  ['records that are no list', json({ resourceLogs: [{ scopeLogs: [{ logRecords: {} }] }] }), 'must be a list'],
  ['too many records', request(Array(1001).fill({})), 'more than 1000 records'],
  [
    'a large resource in many records',
    request(Array(600).fill({}), [{ key: 'a', value: text('x'.repeat(60_000)) }]),
    'characters',
  ],
])('a request with %s is refused with the reason', (_name, body, reason) => {
  expect(() => otlpRecords(body, context)).toThrow(reason);
});

test('whatever the values are, consumers can read the record', () => {
  const any = fc.oneof(fc.string(), fc.double(), fc.boolean(), fc.constant(null));
  const value = fc.dictionary(fc.constantFrom('stringValue', 'intValue', 'doubleValue', 'boolValue'), any);
  const pairs = fc.array(
    fc.record({ key: fc.oneof(any, fc.constantFrom('service.name', 'host.name', '__proto__')), value }),
  );
  const record = fc.record({ timeUnixNano: any, severityNumber: any, eventName: any, body: value, attributes: pairs });
  fc.assert(
    fc.property(record, pairs, (one, resource) => {
      expect(otlpRecords(request([one], resource), context).map((made) => decodeLog(encodeLog(made)))).toMatchObject([
        { kind: 'ok' },
      ]);
    }),
  );
});

test.each(['json', 'protobuf'] as const)('a damaged request in %s gives readable records, or a refusal', (form) => {
  const pair = Buffer.concat([nested([1], Buffer.from('key')), nested([2, 5, 1, 1], Buffer.from('value'))]);
  const record = Buffer.concat([nested([5, 1], Buffer.from('text')), nested([6], pair)]);
  const sample =
    form === 'json'
      ? request([{ body: text('a') }, { attributes: [{ key: 'k', value: text('v') }] }]).bytes
      : nested([1], Buffer.concat([nested([2, 2], record), nested([1, 1], pair)]));
  const isSound = (bytes: Buffer): boolean => {
    try {
      return otlpRecords(new ReceivedBody(bytes, form), context).every(
        (one) => decodeLog(encodeLog(one)).kind === 'ok',
      );
    } catch (error) {
      return error instanceof AppError && error.statusCode === 400;
    }
  };
  expect(otlpRecords(new ReceivedBody(sample, form), context).length).toBeGreaterThan(0);
  fc.assert(fc.property(damaged(fc, sample), isSound), { numRuns: 1500 });
});
