/** A configuration that is refused ends up in logs, so its messages hold no part of a password. */
import fc from 'fast-check';
import { z } from 'zod';
import { ConfigError } from './config-error.js';
import { loadConfig } from './load-config.js';
import { readDocument } from './read-document.js';
import { sections } from './sections.js';

const schema = z.strictObject({ ...sections, redis: z.strictObject({ password: z.string().default('') }) });
const load = (file: string) => loadConfig(schema, { env: { MUSTER_CONFIG: 'muster.yaml' }, readFile: () => file });

function problemsOf(file: string): string {
  try {
    load(file);
    return '';
  } catch (error) {
    if (error instanceof ConfigError) return error.problems.join('\n');
    throw error;
  }
}

test.each([
  ['*hunter2', 'a value that begins with * is read as an alias'],
  ['&hunter2', 'a value that begins with & is read as an anchor'],
  ['!hunter2', 'a value that begins with ! is read as a tag'],
  ['|hunter2', 'this is not valid YAML'],
  ['@hunter2', 'this is not valid YAML'],
  ['hunter: 2', 'the indentation is wrong, or a value has a colon and a blank'],
  ['"\\hunter2"', 'a backslash begins an escape'],
])('the password %s is refused by its line, and works in single quotes as the message advises', (password, rule) => {
  const problems = problemsOf(`redis:\n  password: ${password}\nphi.threshold: 8\n`);
  expect(problems).toContain(`which cannot be read: line 2: ${rule}`);
  expect(problems).toContain('single quotes');
  expect(problems).not.toContain('unter');
  expect(load(`redis:\n  password: '${password}'\n`).redis.password).toBe(password);
});

test('an empty value with an anchor that is used is no mistake', () => {
  expect(load('x-none: &none\nredis:\n  password: *none\n').redis.password).toBe('');
});

test('a file that holds only a secret is not quoted', () => {
  expect(problemsOf('hunter2\n')).toBe(
    'MUSTER_CONFIG names muster.yaml, which holds a single value: it must hold sections, such as "heartbeat:"',
  );
});

const WORD = 'QZX';
const SIGNS = '*&!|>@`%#{}[],:?-"\'\\ <='.split('');
const passwords = fc
  .array(fc.oneof(fc.constant(WORD), fc.constantFrom(...SIGNS)), { minLength: 1, maxLength: 7 })
  .map((parts) => parts.join(''));

test('no message quotes a password, whichever characters it has', () => {
  const file = z.strictObject({ members: z.array(z.strictObject({ headers: z.record(z.string(), z.string()) })) });
  fc.assert(
    fc.property(passwords, fc.constantFrom('', '"', "'"), (password, quote) => {
      const value = quote + password + quote;
      expect(problemsOf(`redis:\n  password: ${value}\n`)).not.toContain(WORD);
      const read = readDocument(file, `members:\n  - headers:\n      x-key: ${value}\n`, ['members', 'headers']);
      expect(read.kind === 'unreadable' ? read.problems.join() : '').not.toContain(WORD);
    }),
    { numRuns: 300 },
  );
});
