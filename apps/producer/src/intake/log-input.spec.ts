/** @slow */
import { decodeLog, encodeLog, logInputSchema, type LogRecord } from '@muster/contracts';
import { parseJson } from '@muster/otlp';
import { damaged } from '@muster/testing';
import fc from 'fast-check';
import { itemsOf } from './items.js';
import { type IntakeContext, takeIn } from './log-input.js';
import { ReceivedBody } from './received-body.js';

const ID = '0190a1b2-0000-7000-8000-000000000000';
const context: IntakeContext = {
  nowUnixMs: 1_700_000_000_000,
  producerId: 'producer-1',
  service: undefined,
  newId: () => ID,
};
const good = { level: 'info', service: 'orders', message: 'hello' };

type Intake = { kind: 'accepted'; records: LogRecord[] } | { kind: 'rejected'; reason: string };

function takeText(text: string, isLines = false, more: Partial<IntakeContext> = {}): Intake {
  const items = itemsOf(new ReceivedBody(Buffer.from(text), isLines ? 'lines' : 'json'));
  if (items.kind !== 'items') return { kind: 'rejected', reason: items.reason };
  const [taken, records] = [takeIn(items, { ...context, ...more }), [] as LogRecord[]];
  let next = taken.next();
  for (; next.done !== true; next = taken.next()) records.push(next.value);
  return next.value === null ? { kind: 'accepted', records } : { kind: 'rejected', reason: next.value.reason };
}
const takeBody = (body: unknown): Intake => takeText(JSON.stringify(body) ?? '');

/** The records, for requests that have to be taken. */
function recordsOf(intake: Intake): readonly LogRecord[] {
  if (intake.kind !== 'accepted') throw new Error(intake.reason);
  return intake.records;
}

test('what a client leaves out is filled in', () => {
  expect(takeBody(good)).toEqual({
    kind: 'accepted',
    records: [
      {
        v: 1,
        id: ID,
        timeUnixMs: 1_700_000_000_000,
        level: 'info',
        service: 'orders',
        source: 'orders',
        producerId: 'producer-1',
        message: 'hello',
        attributes: {},
      },
    ],
  });
});

test("a client's own id, time, source and attributes are kept", () => {
  const input = {
    ...good,
    id: 'A0000000-0000-4000-8000-00000000000A',
    time: '2026-01-02T03:04:05+01:00',
    source: 'pod-1',
    attributes: { a: 1, b: null },
  };
  const intake = takeBody([input]);
  expect(intake).toMatchObject({
    kind: 'accepted',
    records: [
      {
        id: 'a0000000-0000-4000-8000-00000000000a',
        timeUnixMs: Date.UTC(2026, 0, 2, 2, 4, 5),
        source: 'pod-1',
        attributes: { a: 1, b: null },
      },
    ],
  });
});

const faults: ReadonlyArray<{ name: string; body: unknown; names: RegExp }> = [
  { name: 'an empty array', body: [], names: /array is empty: send at least one/ },
  {
    name: 'too many records',
    body: Array.from({ length: 1_000_001 }, () => 0),
    names: /more than 1000000 records: send at most 1000000/,
  },
  { name: 'no body', body: undefined, names: /the body is empty: send a record/ },
  { name: 'a string', body: 'hello', names: /\(body\): is "hello"/ },
  { name: 'an unknown level', body: [good, { ...good, level: 'loud' }], names: /\[1\]\.level: is "loud"/ },
  {
    name: 'a bad service',
    body: { ...good, service: 'Orders!' },
    names: /^nothing was accepted: service: is "Orders!"/,
  },
  {
    name: 'a missing message',
    body: [good, good, { level: 'info', service: 'a' }],
    names: /\[2\]\.message: is missing$/,
  },
  {
    name: 'a long attribute',
    body: { ...good, attributes: { a: 'x'.repeat(40_000) } },
    names: /attributes\.a: is "x+… \(40002 characters\): Too big: expected string to have <=32768 characters/,
  },
  { name: 'an id that is none', body: { ...good, id: 7 }, names: /^nothing was accepted: id: is 7: must be a UUID$/ },
  { name: 'a record without a service', body: { message: 'm' }, names: /service: is missing: .*\?service=/ },
  { name: "another logger's record without a service", body: { msg: 'm' }, names: /service: is missing: .*\?service=/ },
  {
    name: 'a time before 1970',
    body: { ...good, time: '1960-01-01T00:00:00Z' },
    names: /time: is "1960-01-01T00:00:00Z": must be a time between 1970 and 9999/,
  },
  {
    name: 'a time without a zone',
    body: { ...good, time: '2026-01-01T00:00:00' },
    names: /time: is "2026-01-01T00:00:00"/,
  },
  {
    name: 'attributes too large together',
    body: {
      ...good,
      attributes: Object.fromEntries(Array.from({ length: 80 }, (_, i) => [`k${i}`, 'x'.repeat(4000)])),
    },
    names: /takes more than 262144 bytes/,
  },
];
test.each(faults)('$name is refused, and the answer says what and where', ({ body, names }) => {
  const intake = takeBody(body);
  expect(intake.kind).toBe('rejected');
  expect(intake).toMatchObject({ reason: expect.stringMatching(names) });
});

const iso = '2026-01-02T03:04:05.678Z';
const taken: ReadonlyArray<{ name: string; body: object; is: Partial<LogRecord> }> = [
  { name: 'a level in capitals', body: { ...good, level: 'WARNING' }, is: { level: 'warn' } },
  ...['2026-01-02T03:04:05.678+0000', '2026-01-02T04:04:05,678+01', '2026-01-01T22:04:05.678-0500'].map((time) => ({
    name: `the time ${time}`,
    body: { ...good, time },
    is: { timeUnixMs: Date.parse(iso) },
  })),
  { name: 'no level', body: { service: 'a', message: 'm' }, is: { level: 'info' } },
  { name: 'a time as a number', body: { ...good, time: Date.parse(iso) }, is: { timeUnixMs: Date.parse(iso) } },
  {
    name: 'nested attributes',
    body: { ...good, attributes: { order: { id: 7, lines: [1, 2] } } },
    is: { attributes: { 'order.id': 7, 'order.lines': '[1,2]' } },
  },
  {
    name: 'what pino writes',
    body: {
      level: 50,
      time: Date.parse(iso),
      pid: 7,
      msg: 'm',
      service: 'shop',
      id: 'a0000000-0000-4000-8000-000000000001',
    },
    is: {
      id: ID,
      timeUnixMs: Date.parse(iso),
      level: 'error',
      message: 'm',
      service: 'shop',
      source: 'shop',
      attributes: { pid: 7, id: 'a0000000-0000-4000-8000-000000000001' },
    },
  },
  {
    name: 'a field that we do not know beside our own',
    body: { ...good, source: 'pod-1', attributes: { a: 1 }, colour: 'red' },
    is: { source: 'pod-1', attributes: { a: 1, colour: 'red' } },
  },
  {
    name: 'a time without a zone: nobody knows that of the writer',
    body: { message: 'm', service: 'a', timestamp: '2026-01-02 03:04:05' },
    is: { timeUnixMs: context.nowUnixMs, attributes: { timestamp: '2026-01-02 03:04:05' } },
  },
];
test.each(taken)('$name is taken', ({ body, is }) => {
  expect(recordsOf(takeBody(body))).toMatchObject([is]);
});

test('long numbers are kept digit by digit', () => {
  const text = '{"level":"info","service":"a","message":"m","attributes":{"id":1234567890123456789,"n":-0.5}}';
  expect(recordsOf(takeText(text))).toMatchObject([{ attributes: { id: '1234567890123456789', n: -0.5 } }]);
});

test('a record per line is taken, under the name of JSON too, and a line at fault is named', () => {
  const lines = '{"level":"info","msg":"a"}\r\n\n{"@t":"2026-01-02T03:04:05Z","@mt":"b"}\n';
  for (const isLines of [true, false])
    expect(recordsOf(takeText(lines, isLines, { service: 'shop' }))).toMatchObject([
      { message: 'a', service: 'shop' },
      { message: 'b', level: 'info' },
    ]);
  expect(takeText('{"a":1}\n{"a"', true)).toMatchObject({ reason: expect.stringMatching(/^line 2 .*not valid JSON/) });
  expect(takeText('{}\n'.repeat(1_000_001), true)).toMatchObject({ reason: expect.stringMatching(/at most 1000000/) });
});

test('nesting has a limit', () => {
  const deep = (depth: number): string => `${'{"a":'.repeat(depth)}1${'}'.repeat(depth)}`;
  expect(recordsOf(takeText(deep(100), false, { service: 'a' }))).toHaveLength(1);
  expect(takeText(deep(101))).toEqual({ kind: 'rejected', reason: 'the body is nested more than 100 levels deep' });
  expect(takeText('['.repeat(4_000_000))).toMatchObject({ reason: expect.stringMatching(/nested more than 100/) });
});

test('the answer stays short however much is wrong', () => {
  const intake = takeBody(Array.from({ length: 1000 }, () => ({ level: 'x'.repeat(10_000), service: 7 })));
  expect(intake).toMatchObject({ kind: 'rejected', reason: expect.stringMatching(/and more$/) });
  expect(intake.kind === 'rejected' && intake.reason.length).toBeLessThan(2000);
});

const input = fc.record(
  {
    id: fc.uuid(),
    time: fc
      .date({ min: new Date(0), max: new Date(253_402_300_799_999), noInvalidDate: true })
      .map((date) => date.toISOString()),
    level: fc.constantFrom('info', 'warn'),
    service: fc.stringMatching(/^[a-z][a-z0-9-]{0,10}$/),
    source: fc.string({ minLength: 1, maxLength: 20 }),
    message: fc.string({ minLength: 1, maxLength: 200, unit: 'binary' }),
    attributes: fc.dictionary(
      fc.string({ minLength: 1, maxLength: 20 }).filter((name) => name !== '__proto__'),
      fc.oneof(
        fc.string({ maxLength: 100 }),
        fc.double({ noNaN: true, noDefaultInfinity: true, min: -(2 ** 53), max: 2 ** 53 }),
        fc.boolean(),
        fc.constant(null),
      ),
    ),
  },
  { requiredKeys: ['level', 'service', 'message'] },
);

test('what the schema of an input takes becomes a record with the same values, valid on the wire', () => {
  fc.assert(
    fc.property(fc.array(input, { minLength: 1, maxLength: 5 }), (body) => {
      for (const [index, record] of recordsOf(takeBody(body)).entries()) {
        const { id = ID, time, source, ...rest } = logInputSchema.parse(JSON.parse(JSON.stringify(body[index])));
        expect(record).toEqual({
          v: 1,
          id,
          timeUnixMs: time === undefined ? context.nowUnixMs : Date.parse(time),
          source: source ?? rest.service,
          producerId: 'producer-1',
          attributes: {},
          ...rest,
        });
        expect(decodeLog(encodeLog(record))).toMatchObject({ kind: 'ok' });
      }
    }),
  );
});

const many = (count: number, value: unknown): object =>
  Object.fromEntries(Array.from({ length: count }, (_, n) => [`k${n}`, value]));

test('a record is counted before it is built, and of many faulty attributes the first is named', () => {
  expect(takeBody({ ...good, a: Array(200_000).fill(0) })).toMatchObject({ reason: expect.stringMatching(/values/) });
  expect(takeText(JSON.stringify({ ...good, attributes: many(100_000, 7) }).replaceAll(':7', ':1e999'))).toMatchObject({
    reason: expect.stringMatching(/^nothing was accepted: attributes\.k0: [^;]*$/),
  });
});

test.each([
  ['a template that repeats a large value', { '@mt': '{a}'.repeat(10_000), a: 'x'.repeat(1_000_000) }],
  ['a long name above many values', { msg: 'm', ['x'.repeat(1_000_000)]: many(20_000, 0) }],
])('%s is cut, not multiplied', (_, body) => {
  expect(recordsOf(takeBody({ service: 'a', ...body }))).toMatchObject([{ attributes: { truncated: true } }]);
});

test('an array is taken exactly if it is valid JSON, however it is damaged', () => {
  const body = JSON.stringify(
    [
      { ...good, a: [1, { b: '],"\\' }] },
      { ...good, c: '}' },
    ],
    null,
    1,
  );
  const isJson = (text: string): boolean => parseJson(text).kind === 'ok';
  fc.assert(
    fc.property(damaged(fc, Buffer.from(body)), (bytes) => {
      const text = bytes.toString();
      const intake = takeText(text);
      if (!text.trimStart().startsWith('[')) return;
      expect(intake.kind === 'rejected' && intake.reason.includes('not valid JSON')).toBe(!isJson(text));
    }),
    { numRuns: 2000 },
  );
});

test("of a logger's very many fields the first 4096 are kept, and the message wherever it stands", () => {
  const [record] = recordsOf(takeBody({ ...many(10_000, 0), service: 'a', msg: 'last' }));
  expect([record?.message, record?.attributes['truncated']]).toEqual(['last', true]);
  expect(Object.keys(record?.attributes ?? {})).toHaveLength(4097);
});
