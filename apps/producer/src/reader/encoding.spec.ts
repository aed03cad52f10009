import fc from 'fast-check';
import { binaryFormOf, decodeText, encodingOf } from './encoding.js';

const latin1 = (text: string): Buffer => Buffer.from(text, 'latin1');

test.each([
  ['windows-1252', latin1('caf\xE9 5 \x80'), 'café 5 €', false],
  ['shift_jis', latin1('\x93\xFA\x96\x7B'), '日本', false],
  ['windows-1251', Buffer.from('\uFEFFfür', 'utf16le'), 'für', false],
  ['utf-8', latin1('caf\xE9'), 'caf\uFFFD', true],
  ['utf-8', Buffer.from('ab', 'utf16le'), 'a\0b\0', true],
])('as %s, case %# is decoded or called damaged', (encoding, bytes, text, isDamaged) => {
  expect(decodeText(bytes, encoding)).toEqual({ text, isDamaged });
});

test('text in UTF-8 is never called damaged, wherever it is cut', () => {
  fc.assert(
    fc.property(fc.string({ unit: 'grapheme' }), fc.nat(20), (text, length) => {
      fc.pre(!/[\uFEFF\uFFFD]/.test(text) && !text.includes('\0'));
      expect(decodeText(Buffer.from(text), 'utf-8')).toEqual({ text, isDamaged: false });
      expect(decodeText(Buffer.from(text).subarray(0, length), 'utf-8', true).isDamaged).toBe(false);
    }),
  );
});

test('only labels that can be decoded name an encoding', () => {
  expect(['Latin1', 'utf-16', 'iso-2022-kr', 'utf-7'].map(encodingOf)).toEqual([
    'windows-1252',
    'utf-16le',
    null,
    null,
  ]);
});

test('what is no text is named', () => {
  expect(binaryFormOf(Buffer.from('1f8b0800', 'hex'))).toBe('compressed with gzip');
  expect(binaryFormOf(Buffer.from('{"a":1}'))).toBeNull();
  expect(binaryFormOf(Buffer.from('\uFEFFab', 'utf16le'))).toBeNull();
});
