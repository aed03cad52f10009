import { damaged } from '@muster/testing';
import fc from 'fast-check';
import protobuf from 'protobufjs/minimal.js';
import { asJson, asProtobuf, FAILED_SPAN, pair, requestOf } from '../../testing/trace-requests.js';
import { OTLP_LIMITS } from '../limits.js';
import { OtlpRefusal } from '../refusal.js';
import type { Encoding } from './open-request.js';
import { decodeSpans } from './read-spans.js';

const ENCODERS = { json: asJson, protobuf: asProtobuf };

function outcomeOf(encoding: Encoding, bytes: Buffer): string {
  try {
    decodeSpans(encoding, bytes);
    return 'taken';
  } catch (error) {
    if (error instanceof OtlpRefusal) return error.kind;
    throw error;
  }
}

describe.each(['json', 'protobuf'] as const)('in %s', (encoding) => {
  const encode = ENCODERS[encoding];
  const decoded = (spans: readonly object[]) => decodeSpans(encoding, encode(requestOf(spans)));

  test('a span keeps its fields, and of its attributes the plain values and the first of a list', () => {
    expect(decoded([FAILED_SPAN])).toEqual([
      {
        resource: new Map([['service.name', 'orders']]),
        scope: 'flask',
        traceId: '0af7651916cd43dd8448eb211c80319c',
        id: 'b7ad6b7169203331',
        parentId: '00f067aa0ba902b7',
        isParentLocal: true,
        traceState: 'ot=th:8',
        name: 'GET /orders/<int:n>',
        kind: 'server',
        startUnixMs: expect.closeTo(1_767_323_045_001.5, 2),
        endUnixMs: expect.closeTo(1_767_323_045_012, 2),
        attributes: new Map(
          Object.entries({
            'http.route': '/orders/<int:n>',
            'http.status_code': 500,
            retried: false,
            share: 0.5,
            brokers: 'a:9092',
          }),
        ),
        events: [{ name: 'exception', attributes: new Map([['exception.type', 'KeyError']]) }],
        hasError: true,
        statusMessage: 'no such key',
      },
    ]);
  });

  test('an empty request has no spans', () => {
    expect(decodeSpans(encoding, encode({}))).toEqual([]);
  });

  test('spans share their resource, and a parent of zeros is none', () => {
    const [first, second] = decoded([{ parentSpanId: '0'.repeat(16) }, {}]);
    expect(first).toMatchObject({ parentId: '', kind: 'internal', hasError: false });
    expect(first?.resource).toBe(second?.resource);
  });

  test('a span keeps its first attributes and its last events', () => {
    const attributes = Array.from({ length: 300 }, (_, n) => pair(`a${n}`, { boolValue: true }));
    const events = Array.from({ length: 100 }, (_, n) => ({ name: `e${n}` }));
    const [span] = decoded([{ attributes, events }]);
    expect(span?.attributes.size).toBe(OTLP_LIMITS.attributesMax);
    expect(span?.events).toHaveLength(OTLP_LIMITS.eventsMax);
    expect(span?.events.at(-1)?.name).toBe('e99');
  });

  test('too many spans or resources are refused as too large', () => {
    const many = Array<object>(OTLP_LIMITS.spansMax + 1).fill({});
    expect(outcomeOf(encoding, encode(requestOf(many.slice(1))))).toBe('taken');
    expect(outcomeOf(encoding, encode(requestOf(many)))).toBe('tooLarge');
    expect(outcomeOf(encoding, encode({ resourceSpans: many }))).toBe('tooLarge');
  });

  test('a damaged request or garbage gives spans or a refusal, and throws nothing else', () => {
    const garbage = fc.uint8Array({ maxLength: 200 }).map((bytes) => Buffer.from(bytes));
    const bodies = fc.oneof(damaged(fc, encode(requestOf([FAILED_SPAN, FAILED_SPAN]))), garbage);
    const outcomes = new Set<string>();
    fc.assert(
      fc.property(bodies, (bytes) => void outcomes.add(outcomeOf(encoding, bytes))),
      { numRuns: 1500 },
    );
    expect(outcomes).toEqual(new Set(['taken', 'undecodable']));
  });
});

test('deep nesting is refused before it can exhaust the stack', () => {
  const wrap = (inner: Uint8Array, field: number) =>
    protobuf.Writer.create()
      .uint32(field * 8 + 2)
      .bytes(inner)
      .finish();
  const fields = [1, 2, 2, 9, 2, ...Array.from({ length: 200 }, () => [5, 1]).flat()];
  const inProtobuf = Buffer.from(fields.reduceRight(wrap, new Uint8Array()));
  const inJson = `{"resourceSpans":[{"scopeSpans":[{"spans":[{"a":${'['.repeat(9999)}${']'.repeat(9999)}}]}]}]}`;
  expect(() => decodeSpans('protobuf', inProtobuf)).toThrow('levels deep');
  expect(() => decodeSpans('json', Buffer.from(inJson))).toThrow('levels deep');
  // The byte 0x1b opens a group, which protobufjs skips by recursion.
  expect(outcomeOf('protobuf', Buffer.alloc(100_000, 0x1b))).toBe('undecodable');
});

test('protobuf and JSON give the same spans', () => {
  const optional = { requiredKeys: [] };
  const few = <T>(item: fc.Arbitrary<T>) => fc.array(item, { maxLength: 3 });
  const text = fc.string({ unit: 'grapheme', maxLength: 6 });
  const id = (bytes: number) =>
    fc.uint8Array({ minLength: bytes, maxLength: bytes }).map((given) => Buffer.from(given).toString('hex'));
  const time = fc.bigInt(0n, 2n ** 64n - 1n).map(String);
  const plain = fc.oneof(
    fc.record({ stringValue: text }),
    fc.record({ boolValue: fc.boolean() }),
    fc.record({ intValue: fc.oneof(fc.integer(), fc.bigInt(-(2n ** 63n), 2n ** 63n - 1n).map(String)) }),
    fc.record({ doubleValue: fc.double({ noNaN: true, noDefaultInfinity: true }) }),
    fc.constantFrom({}, { bytesValue: 'AAEC' }, { doubleValue: 'NaN' }),
  );
  const value = fc.oneof(plain, fc.record({ arrayValue: fc.record({ values: few(plain) }) }));
  const attributes = few(fc.record({ key: fc.oneof(text, fc.constant('__proto__')), value }, optional));
  const span = fc.record(
    {
      traceId: id(16),
      spanId: id(8),
      parentSpanId: id(8),
      traceState: text,
      name: text,
      kind: fc.integer({ min: -1, max: 7 }),
      startTimeUnixNano: time,
      endTimeUnixNano: time,
      attributes,
      events: few(fc.record({ name: text, timeUnixNano: time, attributes }, optional)),
      status: fc.record({ code: fc.nat(3), message: text }, optional),
    },
    optional,
  );
  const ofScope = fc.record({ scope: fc.record({ name: text }), spans: few(span) }, optional);
  const ofResource = fc.record({ resource: fc.record({ attributes }), scopeSpans: few(ofScope) }, optional);
  fc.assert(
    fc.property(fc.record({ resourceSpans: few(ofResource) }), (request) => {
      expect(decodeSpans('protobuf', asProtobuf(request))).toEqual(decodeSpans('json', asJson(request)));
    }),
  );
});

test('whatever JSON stands in a field of a span, it gives a span of the declared types or a refusal', () => {
  fc.assert(
    fc.property(fc.constantFrom(...Object.keys(FAILED_SPAN)), fc.jsonValue(), (field, value) => {
      const bytes = asJson(requestOf([{ ...FAILED_SPAN, [field]: value }]));
      if (outcomeOf('json', bytes) !== 'taken') return;
      const [span] = decodeSpans('json', bytes);
      expect(span).toMatchObject({ name: expect.any(String), id: expect.stringMatching(/^[\da-f]*$/) });
      expect([span?.startUnixMs, span?.endUnixMs].every(Number.isFinite)).toBe(true);
    }),
    { numRuns: 300 },
  );
});
