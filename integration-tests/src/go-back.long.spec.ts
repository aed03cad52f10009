/**
 * A local cluster of the previous release runs on with this build, and then with that release again: Raft store, bus,
 * database and saved view are written by both, and each finds all that the other one kept.
 */
import { type ChildProcess, execFileSync } from 'node:child_process';
import { once } from 'node:events';
import { mkdtempSync, rmSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import type { ClusterStatus } from '@muster/contracts';
import { eventually, launch, until } from '@muster/testing';
import { freeOffset, GATEWAY_PORT } from '../testing/free-offset.js';
import { repositoryFile } from './repository.js';

const TEST_MS = 900_000;
const LIMIT_MS = 200_000;
const RECORDS = 50;

let cwd = '';
let offset = 0;
/** The last one may run. */
const ups: ChildProcess[] = [];
let old = '';

beforeAll(async () => {
  const built = execFileSync(process.execPath, [repositoryFile('tools/past-release.mjs')], { encoding: 'utf8' });
  old = built.trim();
  cwd = mkdtempSync(join(tmpdir(), 'muster-back-'));
  offset = await freeOffset();
}, TEST_MS);
afterAll(async () => {
  await stopped();
  rmSync(cwd, { recursive: true, force: true });
}, LIMIT_MS);

async function running(build: string): Promise<void> {
  const program = join(build, 'apps', 'cli', 'dist', 'main.js');
  const child = launch(process.execPath, [program, 'up', '--coordinators', '1', '--port-offset', String(offset)], {
    cwd,
    stdio: ['ignore', 'pipe', 'inherit'],
  });
  ups.push(child);
  let printed = '';
  child.stdout.on('data', (chunk: Buffer) => (printed += chunk.toString()));
  await until(
    'all members are HEALTHY',
    () => {
      if (child.exitCode !== null) throw new Error(`\`up\` ended:\n${printed}`);
      return printed.includes('all HEALTHY');
    },
    LIMIT_MS,
  );
}

async function stopped(): Promise<void> {
  const up = ups.pop();
  if (up === undefined || up.exitCode !== null) return;
  const ended = once(up, 'exit');
  up.kill('SIGTERM');
  await ended;
}

async function ask<T>(port: number, path: string, body?: object): Promise<T> {
  const posted = { method: 'POST', headers: { 'content-type': 'application/json' }, body: JSON.stringify(body) };
  const response = await fetch(`http://127.0.0.1:${port + offset}${path}`, body === undefined ? {} : posted);
  if (!response.ok) throw new Error(`${path}: ${response.status} ${await response.text()}`);
  return (await response.json()) as T;
}

async function write(by: string): Promise<void> {
  for (let number = 1; number <= RECORDS; number++)
    await ask(GATEWAY_PORT, '/api/logs', { level: 'info', service: 'go-back', message: `${by} ${number}` });
  await ask(8081, `/cluster/members/${by}/cordon`, {});
}

async function finds(...writers: readonly string[]): Promise<void> {
  const wanted = writers.flatMap((by) => Array.from({ length: RECORDS }, (_, at) => `${by} ${at + 1}`));
  const { items } = await eventually(
    'all records are stored',
    () => ask<{ readonly items: readonly { readonly message: string }[] }>(8083, '/logs?service=go-back&limit=1000'),
    (page) => page.items.length >= wanted.length,
  );
  expect(items.map(({ message }) => message).toSorted()).toEqual(wanted.toSorted());
  const { membership } = await ask<ClusterStatus>(8081, '/cluster/status');
  const cordoned = Object.values(membership).filter(({ marks }) => marks.includes('cordoned'));
  expect(cordoned.map(({ nodeId }) => nodeId).toSorted()).toEqual(writers.toSorted());
}

test(
  'each release finds what the other one stored, and goes on from there',
  async () => {
    // Whom it writes as is cordoned by it: a mark that the agreed state keeps.
    const turns = [
      { build: old, by: 'gateway-1' },
      { build: repositoryFile(''), by: 'consumer-1' },
      { build: old, by: 'coordinator-1' },
    ];
    for (const [at, { build, by }] of turns.entries()) {
      await running(build);
      await finds(...turns.slice(0, at).map((turn) => turn.by));
      await write(by);
      await finds(...turns.slice(0, at + 1).map((turn) => turn.by));
      await stopped();
    }
  },
  TEST_MS,
);
