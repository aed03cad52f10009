/** Input for fuzzing: valid samples with a few bytes changed. Random bytes alone rarely get past the first check. */
import type * as FastCheck from 'fast-check';

/** Bytes that mean something to parsers of text, of lengths and of varints. */
const SIGNIFICANT_BYTES = [...Buffer.from('{}[]",:\\ \n\r<>-09e'), 0x00, 0x01, 0x7f, 0x80, 0xff];

/** Takes fast-check from its caller, so that the many specs that do no fuzzing need not load it. */
export function damaged(fc: typeof FastCheck.default, ...samples: readonly Uint8Array[]): FastCheck.Arbitrary<Buffer> {
  const edit = fc.record({
    // Without a bias to the first and last bytes.
    at: fc.noBias(fc.nat()),
    removed: fc.constantFrom(0, 1, 1, 1, 2, 4, 16, Infinity),
    inserted: fc.array(fc.oneof(fc.constantFrom(...SIGNIFICANT_BYTES), fc.nat(255)), { maxLength: 4 }),
    /** Keeps the length, so that the lengths in a binary format stay right. */
    isInPlace: fc.boolean(),
  });
  return fc.tuple(fc.constantFrom(...samples), fc.array(edit, { minLength: 1, maxLength: 3 })).map(([sample, edits]) =>
    edits.reduce((bytes: Buffer, { at, removed, inserted, isInPlace }) => {
      const from = at % (bytes.length + 1);
      const to = from + (isInPlace ? inserted.length : removed);
      return Buffer.concat([bytes.subarray(0, from), Buffer.from(inserted), bytes.subarray(to)]);
    }, Buffer.from(sample)),
  );
}
