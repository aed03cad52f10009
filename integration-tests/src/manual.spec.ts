/** Keeps the play of the manual complete, without the minutes that playing it takes. */
import { readFileSync } from 'node:fs';
import { isPlayed, NOT_PLAYED } from '../testing/manual/not-played.js';
import { allCommands, commandsIn } from '../testing/manual/pages.js';

const commands = allCommands();

test('each command of the pages for a team is in the play, or is listed with a reason', () => {
  const play = readFileSync(new URL('manual.long.spec.ts', import.meta.url), 'utf8');
  const isInPlay = (text: string): boolean =>
    ["'", '"', '`'].some((quote) => play.includes(quote + text.replaceAll('\\', '\\\\') + quote));
  expect(commands.filter(({ text }) => isPlayed(text) && !isInPlay(text))).toEqual([]);
});

test('each reason is for a command that the pages still have', () => {
  expect(NOT_PLAYED.filter(([pattern]) => !commands.some(({ text }) => pattern.test(text)))).toEqual([]);
});

test('commands are found in blocks, in lists and in running text, and output is none', () => {
  const page = [
    'Run `muster doctor`, with `--json` or `MUSTER_URL`.',
    '```sh\nnpm run pack   # packs\nsort a |\n  uniq\n```',
    '1. Then:\n\n   ```sh\n   A=1\n   ```',
    '```text\nmuster: joined `muster why`\n```',
  ].join('\n\n');
  expect(commandsIn(page)).toEqual(['npm run pack', 'sort a |\n  uniq', 'A=1', 'muster doctor']);
});
