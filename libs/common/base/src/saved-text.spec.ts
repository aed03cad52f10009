import { savedText } from './saved-text.js';

const CLEAN = '# Prüfung\n\naccess:\n  openReads: false\n';
const ENCODINGS: Readonly<Record<string, (text: string) => Uint8Array>> = {
  'UTF-8': (text) => Buffer.from(text),
  'UTF-16LE': (text) => Buffer.from(text, 'utf16le'),
  'UTF-16BE': (text) => Buffer.from(text, 'utf16le').swap16(),
};

test.each(Object.entries(ENCODINGS))('a file in %s is the same text with any mark and line end', (_, encode) => {
  for (const mark of ['', '\uFEFF'])
    for (const lineEnd of ['\n', '\r\n', '\r'])
      expect(savedText(encode(mark + CLEAN.replaceAll('\n', lineEnd)))).toBe(CLEAN);
});

test('one file may mix line ends, or be empty', () => {
  expect(savedText(Buffer.from('a\rb\r\nc\n\rd'))).toBe('a\nb\nc\n\nd');
  expect(savedText(new Uint8Array())).toBe('');
});
