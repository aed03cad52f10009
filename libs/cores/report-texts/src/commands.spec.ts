import { splitAdvice } from '@muster/explain';
import fc from 'fast-check';
import { COMMANDS, formatCommand, formatLookupCommand, keepKnownCommands } from './commands.js';

const listCommands = (advice: string): string[] =>
  splitAdvice(keepKnownCommands(advice)).flatMap((part) => ('command' in part ? part.command : []));

test.each([
  ['db.shop.svc', 'db.shop.svc'],
  ['[fd00::1]', "'[fd00::1]'"],
  ["a'; echo `b` $c", "'a???echo??b???c'"],
  ['', "''"],
])('the name %s becomes the shell word %s', (host, word) =>
  expect(formatLookupCommand(host)).toBe(`\`getent hosts -- ${word}\``),
);

test.each(Object.entries(COMMANDS))('the command %s is known, and has nothing that a chat escapes', (_, template) => {
  const command = template.replace(/\{\w+\}/g, "'[::1]:80'");
  expect(listCommands(`Run: \`${command}\``)).toEqual([command]);
  expect(command).toMatch(/^[ -~]+$/);
  expect(command).not.toMatch(/[@&<>*\\]|\{\{/);
});

test('the backticks of a member become apostrophes', () => {
  expect(keepKnownCommands('Roll back 2.0`echo hi`, or fix `INFO memory; FLUSHALL`.')).toBe(
    "Roll back 2.0'echo hi', or fix 'INFO memory; FLUSHALL'.",
  );
});

test('a member cannot advise a command that changes the cluster', () => {
  expect(listCommands('Roll back to `muster forget a`. If it is gone: `muster forget b`')).toEqual(['muster forget b']);
  expect(listCommands('Roll back to `muster raft peers remove c1`.')).toEqual([]);
});

test('text of members before, inside and after a command neither hides that command nor adds one', () => {
  const text = fc.string({ unit: fc.constantFrom('`', "'", ' ', ';', 'echo', '$', '\n', '[') });
  fc.assert(
    fc.property(text, text, text, (before, host, after) => {
      const command = formatCommand('dns-lookup', { host });
      expect(listCommands(`Fix ${before}. Then run: ${command} Or ${after}`)).toEqual([command.slice(1, -1)]);
    }),
  );
});
