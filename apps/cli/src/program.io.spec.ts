/** What the command line says of itself, and of arguments that make no sense. */
import { readFileSync } from 'node:fs';
import { Visit } from '../testing/visit.js';
import { EXIT } from './exit-codes.js';

const visit = new Visit();
const muster = (...args: string[]) => visit.muster(args);

test.each([
  [['nonsense'], /unknown command 'nonsense'/],
  [['up', '--coordinators', '2'], /Give it 1, 3 or 5: an even number/],
  [['up', '--nodes', 'many'], /whole number from 0 to 200/],
  [['up', '--producers', '41'], /whole number from 0 to 40/],
  [['kill'], /missing required argument 'name'/],
  [['why'], /missing required argument 'node'/],
  [['events', '--service', 'web', 'Web'], /no service can be called 'Web': .* Did you mean web\?/],
  [['events', '--node', 'web 1'], /no member can be called 'web 1'/],
  [['events', '--zone', 'z'.repeat(65)], /a zone has at most 64 characters/],
  [['wait', '--service', 'web,shop'], /no service can be called 'web,shop'/],
  [['leases', '--service', 'web '], /no service can be called 'web ': .* Did you mean web\?/],
  [['drain', 'a', '--reason', 'x'.repeat(257)], /has 257 characters; at most 256/],
])('%j is a mistake of usage that is named', async (args, message) => {
  expect(await muster(...args)).toMatchObject({ code: EXIT.usage, err: expect.stringMatching(message) });
});

test('--version is that of the workspace', async () => {
  const manifest = readFileSync(new URL('../../../package.json', import.meta.url), 'utf8');
  const { version } = JSON.parse(manifest) as { version: string };
  expect(await muster('--version')).toEqual({ code: EXIT.ok, out: `${version}\n`, err: '' });
});

test('--help lists the commands and what exit codes mean', async () => {
  const { code, out } = await muster('--help');
  expect(code).toBe(EXIT.ok);
  const commands = 'up ps status members watch why drain cordon uncordon evict forget kill stop start down';
  for (const command of commands.split(' ')) expect(out).toMatch(new RegExp(`^  ${command}[ |]`, 'm'));
  for (const value of Object.values(EXIT)) expect(out).toMatch(new RegExp(`^  ${value}  `, 'm'));
});

test('--help puts every command into a group, and fits 80 columns', async () => {
  const { out } = await muster('--help');
  expect(out).toMatch(/^Set up Muster:\n {2}server /m);
  expect(out).toMatch(/^Find out what is wrong:\n {2}problems /m);
  // Commander lists a command without a group under this heading.
  expect(out).not.toContain('Commands:');
  expect(out.split('\n').filter((line) => line.length > 80)).toEqual([]);
});
