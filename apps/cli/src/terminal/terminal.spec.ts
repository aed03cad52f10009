import type { Reason } from '@muster/contracts';
import { formatDuration } from '@muster/explain';
import { layOutTable, padRight, wrap } from './layout.js';
import { commandIn, createTerminal, isColourWanted, type OutputStream } from './terminal.js';
import { Timeline } from './timeline.js';

const stream = (isTTY: boolean, columns = 80): OutputStream & { text: string } => ({
  text: '',
  isTTY,
  columns,
  write(text) {
    this.text += text;
    return true;
  },
});
const AT = new Date(2026, 0, 1, 23, 5, 9).getTime();
const long = 'evicted by ada: it took requests for half an hour and answered none of them in time';

describe('colour', () => {
  const cases = [
    { name: 'a terminal', env: {}, isTty: true, isWanted: true },
    { name: 'a pipe', env: {}, isTty: false, isWanted: false },
    { name: 'NO_COLOR on a terminal', env: { NO_COLOR: '1' }, isTty: true, isWanted: false },
    { name: 'an empty NO_COLOR', env: { NO_COLOR: '' }, isTty: true, isWanted: true },
    { name: 'NO_COLOR against FORCE_COLOR', env: { NO_COLOR: '1', FORCE_COLOR: '1' }, isTty: true, isWanted: false },
    { name: 'FORCE_COLOR in a pipe', env: { FORCE_COLOR: '1' }, isTty: false, isWanted: true },
    { name: 'FORCE_COLOR=0', env: { FORCE_COLOR: '0' }, isTty: true, isWanted: false },
    { name: 'a dumb terminal', env: { TERM: 'dumb' }, isTty: true, isWanted: false },
  ];
  test.each(cases)('$name: $isWanted', ({ env, isTty, isWanted }) => {
    expect(isColourWanted(env, isTty)).toBe(isWanted);
  });
});

describe('the timeline', () => {
  const show = (isTTY: boolean, reason: Reason, gainedMarks: string[] = []): string[] => {
    const out = stream(isTTY);
    new Timeline(createTerminal({ NO_COLOR: '1' }, out, out), 0).change({
      kind: 'status',
      atUnixMs: AT,
      nodeId: 'producer-1',
      from: 'HEALTHY',
      to: 'SUSPECT',
      reason,
      gainedMarks,
    });
    return out.text.trimEnd().split('\n');
  };

  test('a change is one line: time, node, from and to, reason', () => {
    expect(show(true, { kind: 'silent', seenBy: [], hasHungUp: false, silenceMs: 2600, phi: 8 }, ['damped'])).toEqual([
      '  23:05:09  producer-1     HEALTHY → SUSPECT   no heartbeat for 2.6 s · damped',
    ]);
  });

  test('a long reason stays in its column and within 80 columns', () => {
    const lines = show(true, { kind: 'text', text: long });
    expect(lines.length).toBeGreaterThan(1);
    expect(lines.every((line) => line.length <= 80)).toBe(true);
    expect(lines.map((line) => line.slice(47)).join(' ')).toBe(long);
  });

  test('marks and brakes stand in the same columns', () => {
    const out = stream(false);
    const timeline = new Timeline(createTerminal({ NO_COLOR: '1' }, out, out), 0);
    timeline.change({
      kind: 'update',
      atUnixMs: AT,
      nodeId: 'producer-1',
      what: 'draining',
      marks: ['draining'],
      reason: { kind: 'operator', action: 'drain', by: 'ada', comment: '' },
    });
    timeline.change({
      kind: 'brake',
      atUnixMs: AT,
      zone: 'zone-a',
      step: 'grown',
      reason: { kind: 'text', text: '4 of 6' },
    });
    timeline.change({
      kind: 'brake',
      atUnixMs: AT,
      zone: null,
      step: 'released',
      reason: { kind: 'text', text: 'beats return' },
    });
    expect(out.text.trimEnd().split('\n')).toEqual([
      '  23:05:09  producer-1     draining            drained by ada',
      '  23:05:09  zone-a         brake grown         More members of zone-a stopped sending heartbeats: 4 of 6.',
      '  23:05:09  the cluster    brake released      Members of the cluster can be marked down again: beats return.',
    ]);
  });

  test('in a pipe a change is one line, however long', () => {
    expect(show(false, { kind: 'text', text: long })).toHaveLength(1);
  });
});

describe('a terminal', () => {
  test('progress is replaced by the next line', () => {
    const out = stream(true);
    const terminal = createTerminal({ NO_COLOR: '1' }, out, out);
    terminal.progress('waiting');
    terminal.print('done');
    expect(out.text).toBe('\r\u001b[Kwaiting\r\u001b[Kdone\n');
  });

  test('progress is not written into a pipe', () => {
    const out = stream(false);
    createTerminal({}, out, out).progress('waiting');
    expect(out.text).toBe('');
  });
});

describe('layout', () => {
  test('colour codes take no width', () => {
    expect(padRight('\u001b[31mab\u001b[39m', 4)).toBe('\u001b[31mab\u001b[39m  ');
  });

  test('columns are as wide as their widest cell, numbers to the right', () => {
    expect(
      layOutTable(
        [{ title: 'A' }, { title: 'N', align: 'right' }],
        [
          ['long', '1'],
          ['b', '100'],
        ],
      ),
    ).toEqual(['A       N', 'long    1', 'b     100']);
  });

  test('a word that is too long stays whole', () => {
    expect(wrap('a http://host/very/long b', 8)).toEqual(['a', 'http://host/very/long', 'b']);
  });

  test.each([
    [400, '0.4 s'],
    [12_300, '12 s'],
    [180_000, '3 min'],
    [-5, '0.0 s'],
    [10 * 3_600_000, '10 h'],
  ])('%d ms reads %s', (ms, text) => {
    expect(formatDuration(ms)).toBe(text);
  });
});

const PATH = '/usr/local/bin:/usr/bin';
test.each<[string, Record<string, string>, string | undefined, string]>([
  ['a checkout', { npm_package_name: 'muster', PATH }, '/src/muster/apps/cli/dist/main.js', 'npm run muster --'],
  [
    'an installed package',
    { PATH: `/w/node_modules/.bin:${PATH}` },
    '/w/node_modules/.bin/muster',
    'npx --no-install muster',
  ],
  ['an image', { PATH }, '/usr/local/bin/muster', 'muster'],
  ['a package of somebody else', { npm_package_name: 'billing', npm_command: 'exec' }, undefined, 'muster'],
  ['a link that is on no path', { PATH }, '/src/node_modules/.bin/muster', '/src/node_modules/.bin/muster'],
  ['a script', { PATH }, '/my src/apps/cli/dist/main.js', "node '/my src/apps/cli/dist/main.js'"],
])('hints name a command that can only be ours, as it is called in %s', (_, env, program, command) =>
  expect(commandIn(env, program)).toBe(command),
);

test('what a coordinator tells to do can be copied here', () => {
  const said: string[] = [];
  const stream: OutputStream = { write: (text) => said.push(text) > 0 };
  createTerminal({ npm_package_name: 'muster' }, stream, stream).complain('not yet: `muster raft upgrade` raises it');
  expect(said).toEqual(['not yet: `npm run muster -- raft upgrade` raises it\n']);
});

test.each([
  [{ npm_package_name: 'muster' }, 'Start one with `npm start`, or `npm start -- --fresh`'],
  [{}, 'Start one with `muster up`, or `muster up --fresh`'],
])('what starts a cluster is told as it is called here (%j)', (env, told) => {
  const said: string[] = [];
  const stream: OutputStream = { write: (text) => said.push(text) > 0 };
  createTerminal(env, stream, stream).complain('Start one with `npm start`, or `npm start -- --fresh`');
  expect(said).toEqual([`${told}\n`]);
});

describe('text from outside', () => {
  const reason = 'new kernel\u001B[31m\u001B]0;title\u0007\nproducer-9  DOWN\u009B2J\u202E';
  const escaped = String.raw`new kernel\x1b[31m\x1b]0;title\x07\x0aproducer-9  DOWN\x9b2J\u202e`;

  test.each([
    [{}, escaped],
    [{ FORCE_COLOR: '1' }, `\u001B[2m${escaped}\u001B[22m`],
  ])('commands no terminal and begins no line, also within our colours (%j)', (env, shown) => {
    const out = stream(false);
    const terminal = createTerminal(env, out, out);
    terminal.print(terminal.colours.dim(reason), 'next');
    expect(out.text).toBe(`${shown}\nnext\n`);
  });

  test('keeps its value in JSON', () => {
    const out = stream(false);
    createTerminal({}, out, out).print(JSON.stringify({ reason }, null, 2));
    expect(JSON.parse(out.text)).toEqual({ reason });
    expect(out.text).toMatch(/^\{\n[ -~]+\n\}\n$/);
  });

  test('is escaped in errors, which repeat no password either', () => {
    const out = stream(false);
    createTerminal({}, out, out).complain('http://me:hunter2@gateway said \u001B[2J\nTry again.');
    expect(out.text).toBe('http://me:***@gateway said \\x1b[2J\nTry again.\n');
  });

  test('our colours take no room in a column', () => {
    const out = stream(false);
    const terminal = createTerminal({ FORCE_COLOR: '1' }, out, out);
    terminal.print(padRight(terminal.colours.red('ab'), 4));
    expect(out.text).toBe('\u001B[31mab\u001B[39m  \n');
  });
});
