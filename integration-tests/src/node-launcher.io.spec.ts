/** The `node` that the chart's patch puts first on a container's PATH. */
import { execFileSync, spawnSync } from 'node:child_process';
import { mkdirSync, mkdtempSync, rmSync, symlinkSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { dirname, join } from 'node:path';
import { repositoryFile } from './repository.js';

const folder = mkdtempSync(join(tmpdir(), 'muster-launcher-'));
const [sbin, preload] = [join(folder, 'sbin'), join(folder, 'register.cjs')];
const PATH = `${sbin}:/nowhere::${join(folder, 'link')}:${dirname(process.execPath)}`;
const REPORT =
  'JSON.stringify({ env: process.env, args: process.argv.slice(1), pid: process.pid, loaded: globalThis.loaded })';

beforeAll(() => {
  mkdirSync(sbin);
  symlinkSync(sbin, join(folder, 'link'));
  const source = repositoryFile('docker/node-launcher.c');
  execFileSync('cc', ['-Wall', '-Werror', `-DPRELOAD="${preload}"`, '-o', join(sbin, 'node'), source]);
}, 60_000);
beforeEach(() => writeFileSync(preload, 'globalThis.loaded = true'));
afterAll(() => rmSync(folder, { recursive: true }));

const run = (env: Record<string, string>) => spawnSync('node', ['-p', REPORT, 'a b', ''], { env, encoding: 'utf8' });

test.each([
  [undefined, `--require ${preload}`],
  ['--max-old-space-size=99', `--max-old-space-size=99 --require ${preload}`],
  [`-r ${preload}`, `-r ${preload}`],
])('NODE_OPTIONS %s gains the preload once, and nothing else about the process changes', (given, expected) => {
  const env = { PATH, 'app.my-key': 'kept', ...(given && { NODE_OPTIONS: given }) };
  const { stdout, pid } = run(env);
  expect(JSON.parse(stdout)).toEqual({ env: { ...env, NODE_OPTIONS: expected }, args: ['a b', ''], pid, loaded: true });
});

test('the program starts without the agent if the preload is missing', () => {
  rmSync(preload);
  expect(JSON.parse(run({ PATH }).stdout).env).toEqual({ PATH });
});

test('without another Node it fails as a missing command does', () => {
  expect(run({ PATH: sbin })).toMatchObject({ status: 127, stderr: expect.stringContaining('no other `node`') });
});
