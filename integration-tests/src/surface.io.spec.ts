/** The check of the public surface finds what programs would miss, in a build from which it was taken, and in tables. */
import { execFile } from 'node:child_process';
import {
  cpSync,
  globSync,
  mkdirSync,
  mkdtempSync,
  readdirSync,
  readFileSync,
  rmSync,
  symlinkSync,
  writeFileSync,
} from 'node:fs';
import { tmpdir } from 'node:os';
import { basename, dirname, join } from 'node:path';
import { pathToFileURL } from 'node:url';
import { repositoryFile } from './repository.js';

type Surface = Readonly<Record<string, object>>;
type Findings = { readonly losses: string[]; readonly additions: string[] };

const load = (name: string): Promise<unknown> => import(pathToFileURL(repositoryFile(`tools/surface/${name}`)).href);
const { compare } = (await load('compare.mjs')) as { compare: (before: Surface, now: Surface) => Findings };
const { fromLines } = (await load('shapes.mjs')) as { fromLines: (lines: object) => object };
const { shapeOfSchema } = (await load('schemas.mjs')) as { shapeOfSchema: (schema: object) => object };

const folders: string[] = [];
afterEach(() => folders.splice(0).forEach((folder) => rmSync(folder, { recursive: true })));

/** What a build of the repository consists of, to be changed. Packages from elsewhere are shared. */
function copyOfBuild(): string {
  const copy = mkdtempSync(join(tmpdir(), 'muster-surface-copy-'));
  folders.push(copy);
  const projects = globSync('{apps,libs/*}/*/package.json', { cwd: repositoryFile('.') }).map(dirname);
  for (const project of projects) {
    const parts = readdirSync(repositoryFile(project));
    for (const part of parts.filter((name) => ['dist', 'package.json'].includes(name)))
      cpSync(repositoryFile(join(project, part)), join(copy, project, part), { recursive: true });
    if (parts.includes('node_modules'))
      symlinkSync(repositoryFile(join(project, 'node_modules')), join(copy, project, 'node_modules'));
  }
  cpSync(repositoryFile('docs/reference/errors.md'), join(copy, 'docs/reference/errors.md'));
  mkdirSync(join(copy, 'node_modules', '@muster'), { recursive: true });
  for (const name of readdirSync(repositoryFile('node_modules')).filter((it) => it !== '@muster' && it[0] !== '.'))
    symlinkSync(repositoryFile(join('node_modules', name)), join(copy, 'node_modules', name));
  for (const project of projects)
    symlinkSync(join(copy, project), join(copy, 'node_modules', '@muster', basename(project)));
  return copy;
}

function change(folder: string, file: string, from: string, to: string): void {
  const path = join(folder, file);
  const parts = readFileSync(path, 'utf8').split(from);
  if (parts.length !== 2) throw new Error(`'${from}' is ${parts.length - 1} times in ${file}`);
  writeFileSync(path, parts.join(to));
}

test('what is taken from a build is found, each by its name', async () => {
  const copy = copyOfBuild();
  change(copy, 'libs/sdk/agent/dist/index.d.ts', 'memberOptions }', '}');
  change(
    copy,
    'libs/sdk/agent/dist/options/options.d.ts',
    'readonly zone?: string | undefined;',
    'readonly zone: string;',
  );
  change(copy, 'libs/common/contracts/dist/log-record.js', 'producerId: z', 'producer: z');
  change(copy, 'apps/cli/dist/commands/local/declare.js', `.option('--fresh',`, `.option('--anew',`);
  change(copy, 'apps/consumer/dist/config.js', 'default(8)', 'default(9)');
  change(
    copy,
    'apps/consumer/dist/query/parameters.js',
    `queryParameter('cursor', '\`nextCursor\` of the page before', form('cursor')),`,
    '',
  );
  change(copy, 'apps/consumer/dist/sink/sink-metrics.js', `const labelNames = ['topic'];`, 'const labelNames = [];');
  const tool = repositoryFile('tools/surface/main.mjs');
  const { code, err } = await new Promise<{ code: unknown; err: string }>((done) =>
    execFile(process.execPath, [tool, copy], (error, _, stderr) => done({ code: error?.code, err: stderr })),
  );
  const counters = ['records_duplicate', 'records_stored'];
  const losses = [
    'agent AgentOptions.zone: has to be given now',
    'agent AgentOptions.zone: is undefined no longer',
    'agent memberOptions: is gone',
    'commands muster up(--fresh): is gone',
    'http consumer GET /events(cursor): is gone',
    'http consumer GET /logs(cursor): is gone',
    ...counters.map((name) => `metrics consumer_${name}_total: label topic is gone`),
    'schemas logRecordSchema.producer: is new and has to be given',
    'schemas logRecordSchema.producerId: is gone',
    'settings database.poolMax: default of consumer was 8, is 9',
  ];
  expect({ code, lines: err.split('\n') }).toEqual({
    code: 1,
    lines: expect.arrayContaining(losses.map((loss) => `  - ${loss}`)),
  });
});

test('a loss needs an exception with a reason, and an exception needs its loss', async () => {
  const { unexcused } = (await load('exceptions.mjs')) as {
    unexcused: (losses: string[], exceptions: object[]) => string[];
  };
  const exceptions = [{ loss: ['a', 'b'], reason: 'it was wrong' }];
  expect(unexcused(['a', 'b', 'c'], exceptions)).toEqual(['c']);
  expect(unexcused(['a'], exceptions)).toEqual([expect.stringMatching(/^b .*not lost/)]);
  expect(unexcused(['a'], [{ loss: 'a' }])).toEqual([expect.stringContaining('without a reason')]);
});

test('only what the manual shows is promised, with the types that it takes and gives', async () => {
  const { documentedPart } = (await load('documented.mjs')) as {
    documentedPart: (surface: Surface, folder: string) => Surface;
  };
  const lines = { Agent: 'class', 'Agent new': '#agent.Unnamed', Unnamed: 'object', neverShown: 'function' };
  const { agent = {} } = documentedPart({ agent: fromLines(lines) }, repositoryFile('.'));
  expect(Object.keys(agent)).toEqual(['Agent', 'Unnamed']);
});

const nothing = { losses: [], additions: [] };
const lost = (...losses: string[]): Findings => ({ losses, additions: [] });
const added = (...additions: string[]): Findings => ({ losses: [], additions });

/** Options that a function takes, and the same type where a function gives it. */
const takes = (options: object) => ({ start: 'function', 'start(1)': '#agent.Options', Options: 'object', ...options });
const gives = (result: object) => ({ read: 'function', 'read()': '#agent.Result', Result: 'object', ...result });

test.each<[string, string, object, object, Findings]>([
  ['an option that is new', 'agent', takes({}), takes({ 'Options.zone?': 'string' }), added('agent Options.zone')],
  [
    'an option that has to be given now',
    'agent',
    takes({ 'Options.zone?': 'string' }),
    takes({ 'Options.zone': 'string' }),
    lost('agent Options.zone: has to be given now'),
  ],
  [
    'an option that is new and has to be given',
    'agent',
    takes({}),
    takes({ 'Options.zone': 'string' }),
    lost('agent Options.zone: is new and has to be given'),
  ],
  [
    'an option that takes more',
    'agent',
    takes({ 'Options.zone': 'string' }),
    takes({ 'Options.zone': ['function', 'string'], 'Options.zone()': 'string' }),
    added('agent Options.zone: may be function as well'),
  ],
  [
    'an option that takes less',
    'agent',
    takes({ 'Options.zone': 'string' }),
    takes({ 'Options.zone': ["'a'", "'b'"] }),
    lost("agent Options.zone: was string, is 'a' | 'b'"),
  ],
  ['a field that is new in a result', 'agent', gives({}), gives({ 'Result.at': 'number' }), added('agent Result.at')],
  [
    'a result that may be missing now',
    'agent',
    gives({ 'Result.at': 'number' }),
    gives({ 'Result.at': ['null', 'number'] }),
    lost('agent Result.at: may be null now, which readers of before do not know'),
  ],
  [
    'one more word in a result',
    'agent',
    gives({ 'Result.state': ["'down'", "'up'"] }),
    gives({ 'Result.state': ["'away'", "'down'", "'up'"] }),
    added("agent Result.state: may be 'away' as well"),
  ],
  [
    'a result where there was none',
    'agent',
    { stop: 'function', 'stop()': 'void' },
    { stop: 'function', 'stop()': 'boolean' },
    nothing,
  ],
  [
    'a result that is gone',
    'agent',
    { stop: 'function', 'stop()': 'boolean' },
    { stop: 'function', 'stop()': 'void' },
    lost('agent stop(): was boolean, is void'),
  ],
  [
    'a parameter that a listener of ours gets besides',
    'agent',
    takes({ 'Options.onDrain': 'function', 'Options.onDrain(1 why)': 'string' }),
    takes({ 'Options.onDrain': 'function', 'Options.onDrain(1 reason)': 'string', 'Options.onDrain(2)': 'number' }),
    added('agent Options.onDrain(2)'),
  ],
  [
    'a type that is written out where it had a name',
    'agent',
    takes({ 'Options.zone': 'string' }),
    { start: 'function', 'start(1)': 'object', 'start(1).zone': 'string', Options: 'object', 'Options.zone': 'string' },
    nothing,
  ],
  [
    'a record with one more field that may be absent',
    'schemas',
    { beat: 'object' },
    { beat: 'object', 'beat.load?': 'number' },
    added('schemas beat.load'),
  ],
  [
    'a record that holds what older readers refuse',
    'schemas',
    { beat: { type: 'string', maxLength: 8 } },
    { beat: { type: 'string', maxLength: 9 } },
    lost('schemas beat: maxLength was 8, is 9'),
  ],
  [
    'a setting with a narrower range',
    'settings',
    { poll: { type: 'integer', minimum: 10, defaults: { a: 10 } } },
    { poll: { type: 'integer', minimum: 11, defaults: { a: 10 } } },
    lost('settings poll: minimum was 10, is 11'),
  ],
  [
    'a setting with a wider range, in one more service',
    'settings',
    { poll: { type: 'integer', minimum: 10, defaults: { a: 10 } } },
    { poll: { type: 'number', minimum: 9, defaults: { a: 10, b: 20 } } },
    added(
      'settings poll: b reads it as well',
      'settings poll: may be number as well',
      'settings poll: minimum was 10, is 9',
    ),
  ],
  [
    'a flag that takes fewer numbers',
    'commands',
    { up: 'command', 'up(--nodes)?': { type: 'text', takes: ['1', '3'] } },
    { up: 'command', 'up(--nodes)?': { type: 'text', takes: ['3'] } },
    lost('commands up(--nodes): value 1 is gone'),
  ],
  [
    'a flag that takes all numbers now',
    'commands',
    { up: 'command', 'up(--nodes)?': { type: 'text', takes: ['1', '3'] } },
    { up: 'command', 'up(--nodes)?': 'text' },
    added('commands up(--nodes): takes was ["1","3"], is none'),
  ],
  [
    'a topic of another shape',
    'topics',
    { logs: { type: 'topic', partitionCount: 1 } },
    { logs: { type: 'topic', partitionCount: 2 } },
    lost('topics logs: partitionCount was 1, is 2'),
  ],
])('%s', (_, section, before, now, findings) => {
  expect(compare({ [section]: fromLines(before) }, { [section]: fromLines(now) })).toEqual(findings);
});

const member = { type: 'object', properties: { nodeId: { type: 'string' }, caller: { type: 'string' } } };

test.each([
  ['a rule about which fields go together', { ...member, anyOf: [{ required: ['nodeId'] }, { required: ['caller'] }] }],
  ['a form that comes only with a parameter', { anyOf: [member, { type: 'object', 'x-muster-only-with': 'fields' }] }],
])('%s does not hide the fields of a schema', (_, schema) => {
  expect(shapeOfSchema(schema)).toEqual(shapeOfSchema(member));
});
