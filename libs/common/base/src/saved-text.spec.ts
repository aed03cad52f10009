import { savedText } from './saved-text.js';

const CLEAN = '# Prüfung\n\naccess:\n  openReads: false\n';
const ENCODINGS: Readonly<Record<string, (text: string) => Uint8Array>> = {
  'UTF-8': (text) => Buffer.from(text),
  'UTF-16LE': (text) => Buffer.from(text, 'utf16le'),
  'UTF-16BE': (text) => Buffer.from(text, 'utf16le').swap16(),
};

test.each(Object.entries(ENCODINGS))('a file in %s with a mark is the same text with any line end', (_, encode) => {
  for (const lineEnd of ['\n', '\r\n', '\r'])
    expect(savedText(encode(`\uFEFF${CLEAN.replaceAll('\n', lineEnd)}`))).toBe(CLEAN);
});

test('another encoding is refused with its line, and a replacement character in UTF-8 is not', () => {
  expect(() => savedText(Buffer.from(`a: 1\r\n${CLEAN}`, 'latin1'))).toThrow('line 2 is not in UTF-8');
  expect(() => savedText(Buffer.from('a: 1', 'utf16le'))).toThrow('line 1 is not in UTF-8');
  expect(savedText(Buffer.from('# Pr\uFFFDfung'))).toBe('# Pr\uFFFDfung');
});

test('one file may mix line ends, or be empty', () => {
  expect(savedText(Buffer.from('a\rb\r\nc\n\rd'))).toBe('a\nb\nc\n\nd');
  expect(savedText(new Uint8Array())).toBe('');
});
