/** Our replacements against the modules of kafkajs. */
import { createRequire } from 'node:module';
import fc from 'fast-check';
import { grouping, type Produce, type ProduceWriter, produceWriter } from './record-writing.js';

const library = (name: string): unknown => createRequire(import.meta.url)(`kafkajs/src/${name}`);
const bytes = fc.uint8Array({ maxLength: 300, size: 'max' }).map((array) => Buffer.from(array));
const text = fc.string({ unit: 'binary' });
/** Around the lengths at which a varint grows. */
const long = fc.constantFrom(63, 64, 8191, 8192).map((length) => Buffer.alloc(length, 7));
const field = fc.oneof(bytes, text, long, fc.constant(null));

const writer = library('protocol/requests/produce/v3/request') as ProduceWriter;

const { now } = Date;
beforeAll(() => void (Date.now = () => 1_800_000_000_000));
afterAll(() => void (Date.now = now));

async function isSame(request: Produce, original = writer): Promise<boolean> {
  const ours = await produceWriter(original)(request).encode();
  return ours.buffer.equals((await writer(request).encode()).buffer);
}

test('a usual request has the same bytes, without help from the library', async () => {
  const message = fc.record(
    { key: field, value: field, headers: fc.dictionary(text, text, { maxKeys: 3 }) },
    { requiredKeys: ['value'] },
  );
  const messages = fc.array(message, { minLength: 1, maxLength: 80, size: 'max' });
  const batch = fc.record(
    { partition: fc.nat(), firstSequence: fc.nat(), messages },
    { requiredKeys: ['partition', 'messages'] },
  );
  const requests = fc.record(
    {
      acks: fc.constantFrom(-1, 1),
      timeout: fc.nat(),
      producerId: fc.bigInt(-1n, 2n ** 62n).map(String),
      producerEpoch: fc.nat(32_767),
      topicData: fc.tuple(fc.record({ topic: text, partitions: fc.tuple(batch) })),
    },
    { requiredKeys: ['acks', 'timeout', 'topicData'] },
  );
  const unhelpful = () => ({ encode: () => Promise.reject(new Error('left to the library')) });
  await fc.assert(
    fc.asyncProperty(requests, (request) => isSame(request, unhelpful)),
    { numRuns: 50 },
  );
});

test.each([
  ['compression', { compression: 1 }, {}, 1],
  ['a transaction', { transactionalId: 't' }, {}, 1],
  ['a timestamp', {}, { timestamp: '-1' }, 1],
  ['a repeated header', {}, { headers: { a: ['1', '2'] } }, 1],
  ['two partitions', {}, {}, 2],
])('a request with %s has the same bytes', async (_, request, message, length) => {
  const partitions = Array.from({ length }, (_none, partition) => ({
    partition,
    messages: [{ value: 'v', ...message }],
  }));
  expect(await isSame({ acks: -1, timeout: 1, topicData: [{ topic: 't', partitions }], ...request })).toBe(true);
});

test.each([0, 3])('messages for %i partitions are grouped alike, in their order', (length) => {
  const ours = grouping();
  const original = library('producer/groupMessagesPerPartition') as typeof ours;
  const partitioner = (of: object): number => (of as { message: number }).message % 3;
  const given = { topic: 't', partitionMetadata: Array.from({ length }), messages: [5, 3, 2, 9, 8], partitioner };
  expect(ours(given)).toEqual(original(given));
});
