/** @slow */
import { createRequire } from 'node:module';
import { damaged as damagedBytes } from '@muster/testing';
import fc from 'fast-check';
import { type Compression, COMPRESSIONS } from '../../shared/kafka-options.js';
import { codecOf, teachCodecs } from '../records/codecs.js';
import { type FetchCursor, type FetchedRecord, fetchReader, type FetchReader } from './record-batches.js';

const require = createRequire(import.meta.url);
const original = require('kafkajs/src/protocol/requests/fetch/v4/decodeMessages') as FetchReader;
teachCodecs((require('kafkajs') as typeof import('kafkajs')).CompressionCodecs);
const encodeBatch = (
  require('kafkajs/src/protocol/recordBatch/v0') as { RecordBatch: (batch: object) => Promise<{ buffer: Buffer }> }
).RecordBatch;
const encodeRecord = require('kafkajs/src/protocol/recordBatch/record/v0') as (record: object) => unknown;
const Decoder = require('kafkajs/src/protocol/decoder') as new (buffer: Buffer) => FetchCursor;
const Long = require('kafkajs/src/utils/long') as { fromValue: (value: number | bigint) => unknown };

const never: FetchReader = () => {
  throw new Error('it was left to the library');
};

interface Made {
  readonly key: Uint8Array | null;
  readonly value: Uint8Array | null;
  readonly headers: Record<string, string | string[]>;
  readonly timestampDelta: number;
}

async function batchOf(
  made: readonly Made[],
  facts: { compression?: number; transactional?: boolean; firstOffset?: number } = {},
): Promise<Buffer> {
  const { firstOffset = 0, ...rest } = facts;
  const records = made.map((record, position) =>
    encodeRecord({
      ...record,
      timestampDelta: Long.fromValue(record.timestampDelta),
      offsetDelta: position,
      key: record.key === null ? null : Buffer.from(record.key),
      value: record.value === null ? null : Buffer.from(record.value),
    }),
  );
  const encoded = await encodeBatch({
    ...rest,
    firstOffset: Long.fromValue(firstOffset),
    firstTimestamp: 1_795_000_000_000,
    maxTimestamp: 1_795_000_000_500,
    lastOffsetDelta: made.length - 1,
    producerId: Long.fromValue(7),
    producerEpoch: 2,
    firstSequence: 11,
    records,
  });
  return encoded.buffer;
}

/** As a fetch has it: the size, then one batch after the other. */
function answerOf(...batches: readonly Buffer[]): Buffer {
  const size = Buffer.alloc(4);
  size.writeInt32BE(Buffer.concat(batches).length);
  return Buffer.concat([size, ...batches]);
}

const read = async (batches: readonly Buffer[], reader = fetchReader(never)): Promise<readonly FetchedRecord[]> => {
  const cursor = new Decoder(answerOf(...batches));
  const records = await reader(cursor);
  expect(cursor.offset).toBe(cursor.buffer.length);
  return records;
};
const offsets = (records: readonly FetchedRecord[]): readonly string[] => records.map(({ offset }) => offset);

const bytes = fc.option(fc.uint8Array({ maxLength: 300 }), { nil: null });
/** The library takes a header `valueOf` for a second one, since every object has something of that name. */
const headerName = fc.string({ minLength: 1, maxLength: 8 }).filter((name) => !(name in {}));
const headers = fc.dictionary(
  headerName,
  fc.oneof(fc.string({ maxLength: 12 }), fc.array(fc.string({ maxLength: 4 }), { minLength: 2, maxLength: 3 })),
  { maxKeys: 3 },
);
const record = fc.record({
  key: bytes,
  value: bytes,
  headers,
  timestampDelta: fc.integer({ min: -5_000_000_000, max: 5_000_000_000 }),
});
const one: Made = { key: new Uint8Array([1]), value: new Uint8Array([2, 3]), headers: {}, timestampDelta: 4 };

const packed = COMPRESSIONS.map((name, number) => [name, number] as const);

describe('record batches of a fetch', () => {
  it('read as the client library reads them, whatever is in them and however they are packed', async () => {
    await fc.assert(
      fc.asyncProperty(
        fc.array(record, { minLength: 1, maxLength: 20 }),
        fc.integer({ min: 0, max: Number.MAX_SAFE_INTEGER - 100 }),
        fc.boolean(),
        fc.constantFrom(...packed.map(([, number]) => number)),
        async (made, firstOffset, transactional, compression) => {
          const encoded = await batchOf(made, { firstOffset, transactional, compression });
          expect(await read([encoded])).toEqual(await read([encoded], original));
        },
      ),
      { numRuns: 300 },
    );
  });

  it.each([
    ['a control batch', 0x20],
    ['a batch with the time of the broker', 0x08],
  ])('%s reads as the library reads it', async (_, flag) => {
    const encoded = await batchOf([one, one]);
    encoded.writeInt16BE(flag, 21);
    expect(await read([encoded])).toEqual(await read([encoded], original));
  });

  it('keep a header that is named like something that every object has', async () => {
    const [record] = await read([await batchOf([{ ...one, headers: { valueOf: 'x' } }])]);
    expect(record).toMatchObject({ headers: { valueOf: Buffer.from('x') } });
  });

  it('may hold more records than a call takes arguments', async () => {
    const single = await batchOf([one]);
    const encoded = Buffer.concat([single.subarray(0, 61), ...Array<Buffer>(200_000).fill(single.subarray(61))]);
    encoded.writeInt32BE(encoded.length - 12, 8);
    encoded.writeInt32BE(200_000, 57);
    expect(await read([encoded])).toHaveLength(200_000);
  });

  it('that are cut off by the limit of a fetch are left for the next one', async () => {
    const [whole, cut] = [await batchOf([one, one]), await batchOf([one, one], { firstOffset: 2 })];
    for (const length of [cut.length - 1, 61, 60, 1])
      expect(offsets(await read([whole, cut.subarray(0, length)]))).toEqual(['0', '1']);
  });

  it('of older formats, and none at all, are left to the library', async () => {
    const old = await batchOf([one]);
    old[16] = 1;
    await expect(read([old])).rejects.toThrow('left to the library');
    expect(await read([], original)).toEqual([]);
  });
});

describe('a batch that cannot be read', () => {
  const damaged: readonly (readonly [string, (batch: Buffer) => unknown])[] = [
    ['ends within a number', (batch) => batch.fill(0xff, 61)],
    ['holds a record that ends outside', (batch) => batch.writeUInt8(0x7e, 61)],
    ['holds a record with a length below zero', (batch) => batch.writeUInt8(0x03, 61)],
    ['claims more records than it has', (batch) => batch.writeInt32BE(2_000_000_000, 57)],
    ['names a codec that does not exist', (batch) => batch.writeInt16BE(7, 21)],
    ...packed
      .slice(1)
      .map(
        ([name, number]) =>
          [`is not packed with ${name} as it says`, (batch: Buffer) => batch.writeInt16BE(number, 21)] as const,
      ),
  ];
  it.each(damaged)('since it %s is one record that says why, between its neighbours', async (_, damage) => {
    const batches = [
      await batchOf([one, one]),
      await batchOf([one, one], { firstOffset: 2 }),
      await batchOf([one], { firstOffset: 4 }),
    ];
    damage(batches[1] as Buffer);
    const records = await read(batches);
    expect(offsets(records)).toEqual(['0', '1', '3', '4']);
    expect(records[2]).toMatchObject({
      unreadable: expect.stringContaining('from offset 2 on cannot be read: ') as string,
      value: batches[1],
    });
  });

  it.each(packed.slice(1))('packed with %s and cut at any place does no harm', async (name, number) => {
    const whole = await codecOf(name as Exclude<Compression, 'none'>).pack(Buffer.alloc(5000, 'muster '));
    const head = await batchOf([one]);
    head.writeInt16BE(number, 21);
    for (let length = 0; length < whole.length; length += 7) {
      const batch = Buffer.concat([head.subarray(0, 61), whole.subarray(0, length)]);
      batch.writeInt32BE(batch.length - 12, 8);
      expect(await read([batch])).toHaveLength(1);
    }
  });
});

describe('a fetch that unpacks to very much', () => {
  async function repeated(count: number): Promise<Buffer> {
    const single = await batchOf([one]);
    const records = await codecOf('gzip').pack(Buffer.alloc(count * (single.length - 61), single.subarray(61)));
    const batch = Buffer.concat([single.subarray(0, 61), records]);
    batch.writeInt32BE(batch.length - 12, 8);
    batch.writeInt16BE(1, 21);
    batch.writeInt32BE(count, 57);
    return batch;
  }

  it('has its records counted before they are built', async () => {
    const records = await read([await repeated(300_000)]);
    expect(records.map(({ unreadable }) => unreadable).slice(0, 2)).toEqual([
      expect.stringContaining('more than 250000'),
    ]);
  });

  it('leaves further batches for the next fetch', async () => {
    expect((await read(Array<Buffer>(10).fill(await repeated(30_000)))).length).toBe(60_000);
  });
});

it('a batch with any damage in its records gives whole offsets, and spares the next one', async () => {
  const made = [{ ...one, headers: { a: ['b', 'c'] } }, one];
  const samples = await Promise.all(COMPRESSIONS.map((_, compression) => batchOf(made, { compression })));
  const next = await batchOf([one], { firstOffset: 2 });
  const bodies = fc
    .constantFrom(...samples)
    .chain((sample) => fc.tuple(fc.constant(sample), damagedBytes(fc, sample.subarray(61))));
  await fc.assert(
    fc.asyncProperty(bodies, async ([sample, body]) => {
      const batch = Buffer.concat([sample.subarray(0, 61), body]);
      batch.writeInt32BE(batch.length - 12, 8);
      expect(offsets(await read([batch, next])).join()).toMatch(/^(-?\d+,){1,2}2$/);
    }),
    { numRuns: 1500 },
  );
});
