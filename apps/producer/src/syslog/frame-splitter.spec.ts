import fc from 'fast-check';
import { FrameSplitter } from './frame-splitter.js';

/** A message that was cut ends with `…`. */
function split(stream: string, chunkBytes: number): string[] {
  const splitter = new FrameSplitter(16);
  const all = Buffer.from(stream);
  const frames = [];
  for (let at = 0; at < all.length; at += chunkBytes) frames.push(...splitter.push(all.subarray(at, at + chunkBytes)));
  return [...frames, splitter.rest()].map(({ bytes, isCut }) => bytes.toString() + (isCut ? '…' : '')).filter(Boolean);
}

test.each([
  ['line feeds and NULs end messages', '<1>a\n<1>b\0<1>c', ['<1>a', '<1>b', '<1>c']],
  ['a length counts bytes and allows line feeds', '7 <1>ä\nb4 <1>c', ['<1>ä\nb', '<1>c']],
  ['framings may be mixed', '4 <1>a\n<1>b\n4 <1>c', ['<1>a', '<1>b', '<1>c']],
  ['a line may begin with a number', '404 not found\n<1>a\n', ['404 not found', '<1>a']],
  ['a long line is cut', '<1>0123456789abcdefgh\n<1>a\n', ['<1>0123456789abc…', '<1>a']],
  ['a long counted message is cut', '21 <1>0123456789abcde\ngh4 <1>a', ['<1>0123456789abc…', '<1>a']],
  ['a message that breaks off is kept', '999999999 <1>a', ['<1>a…']],
])('%s', (_claim, stream, expected) => {
  for (const chunkBytes of [1, 3, 100]) expect(split(stream, chunkBytes)).toEqual(expected);
});

test('the messages do not depend on how the stream is divided', () => {
  const stream = fc.string({ unit: fc.constantFrom('1', '7 <', '20 <', '\n', '\0', 'abcdefg', ' '), maxLength: 40 });
  fc.assert(
    fc.property(stream, fc.integer({ min: 1, max: 20 }), (text, chunkBytes) => {
      expect(split(text, chunkBytes)).toEqual(split(text, 1000));
    }),
  );
});
