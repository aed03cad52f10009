import { PassThrough } from 'node:stream';
import { askSecret, type SecretDoors } from './ask-secret.js';

test.each([
  ['a correction', 'abX\u007Fc\r', 'abc'],
  ['pasted text', '\u001B[200~abc\u001B[201~\r', 'abc'],
  ['Ctrl-C', 'ab\u0003', null],
  ['Ctrl-D', '\u0004', null],
])('of %s comes what was meant, without an echo', async (_, keys, secret) => {
  const input = Object.assign(new PassThrough(), { isTTY: true });
  const output: string[] = [];
  const doors = { input, output: { write: (line: string) => output.push(line) > 0 } } as unknown as SecretDoors;
  const answer = askSecret('Password: ', doors);
  for (const key of keys) input.write(key);
  expect(await answer).toBe(secret);
  expect(output).toEqual(['Password: ', '\n']);
});

test('a password that cannot be decoded is refused', async () => {
  const input = new PassThrough().end(Buffer.from('für\n', 'latin1'));
  await expect(askSecret('', { input } as unknown as SecretDoors)).rejects.toThrow('not in UTF-8');
});

test.each([
  ['a line of echo', 'secret words\n', 'secret words'],
  ['a file of Windows', '\uFEFFsecret\r\nmore\r\n', 'secret'],
  ['no break at the end', 'secret', 'secret'],
  ['nothing', '', ''],
])('%s is read from a pipe', async (_, text, secret) => {
  const input = new PassThrough();
  input.end(text);
  const output: string[] = [];
  const doors = { input, output: { write: (line: string) => output.push(line) > 0 } } as unknown as SecretDoors;
  expect(await askSecret('Password: ', doors)).toBe(secret);
  expect(output).toEqual([]);
});
