import { RecentBatches } from './recent-batches.js';
import { decodeStored } from './record-codec.js';

const AT = { id: 1, low: 0 };
const offsetsIn = (bytes: Buffer | null) => bytes && decodeStored(bytes).map(({ offset }) => Number(offset));

function holding(batches: number[][], valueBytes = 100): RecentBatches {
  const recent = new RecentBatches();
  const record = { timestampUnixMs: 1, key: null, value: Buffer.alloc(valueBytes), headers: null };
  for (const offsets of batches)
    recent.add(
      AT,
      offsets.map((offset) => ({ ...record, offset })),
    );
  return recent;
}

test.each([
  ['from the start of a batch gets all that follows', AT, 2, 9, 999, [2, 3, 4]],
  ['stops at its number of records', AT, 0, 4, 999, [0, 1, 2]],
  ['stops at its bytes', AT, 0, 9, 300, [0, 1]],
  ['of less than a batch is left to the store', AT, 0, 1, 999, null],
  ['from the middle of a batch is left to the store', AT, 1, 9, 999, null],
  ['of expired records is left to the store', { id: 1, low: 1 }, 0, 9, 999, null],
  ['of another partition finds nothing', { id: 2, low: 0 }, 0, 9, 999, null],
])('a read %s', (_, at, offset, recordsMax, bytesMax, offsets) => {
  expect(offsetsIn(holding([[0, 1], [2], [3, 4]]).read(at, offset, recordsMax, bytesMax))).toEqual(offsets);
});

test.each([
  [257, 1],
  [13, 1_000_000],
])('of %d batches of %d bytes the oldest is forgotten', (length, bytes) => {
  const recent = holding(
    Array.from({ length }, (_, offset) => [offset]),
    bytes,
  );
  expect([0, 1].map((offset) => offsetsIn(recent.read(AT, offset, 1, Infinity)))).toEqual([null, [1]]);
});
