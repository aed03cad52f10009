import { mkdtempSync, rmSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import type { CliContext } from '../context.js';
import { writeState } from '../local-cluster/state-file.js';
import { urlsFor } from './cluster-urls.js';

let cwd: string;
beforeEach(() => {
  cwd = mkdtempSync(join(tmpdir(), 'muster-spec-'));
});
afterEach(() => rmSync(cwd, { recursive: true, force: true }));

const COMPOSE = 'http://coordinator-1:8081,http://coordinator-2:8081';
const asked = (env: CliContext['env'], url: string[] = []): readonly string[] =>
  urlsFor({ env, cwd } as CliContext, { url, data: undefined });

test.each([
  [{ MUSTER_CLUSTER_COORDINATORS: COMPOSE }, ['http://coordinator-1:8081', 'http://coordinator-2:8081']],
  [{ MUSTER_CLUSTER_COORDINATORS: 'dns+http://coordinators:8081/' }, ['http://coordinators:8081']],
  [{ MUSTER_CLUSTER_COORDINATORS: COMPOSE, MUSTER_URL: ' http://gateway:8080 ' }, ['http://gateway:8080']],
  [{ MUSTER_CLUSTER_COORDINATORS: '"http://a:1", "http://b:1"' }, ['http://a:1', 'http://b:1']],
  [{ MUSTER_URL: '"http://gateway:8080"' }, ['http://gateway:8080']],
])('%j leads to %j', (env, urls) => {
  expect(asked(env)).toEqual(urls);
});

test('what is given counts before the environment, and nothing there means this machine', () => {
  expect(asked({ MUSTER_URL: 'http://gateway:8080' }, ['http://other:1/'])).toEqual(['http://other:1']);
  expect(asked({ MUSTER_URL: '' })).toContain('http://127.0.0.1:8080');
});

test('a cluster that runs here counts before the one that a service would be a member of', () => {
  writeState(join(cwd, '.muster'), {
    version: 1,
    up: { pid: process.pid, startToken: '', startedAtUnixMs: 0 },
    controlSocket: '',
    urls: ['http://127.0.0.1:9080'],
    processes: [],
  });
  expect(asked({ MUSTER_CLUSTER_COORDINATORS: COMPOSE })).toEqual(['http://127.0.0.1:9080']);
  expect(asked({ MUSTER_URL: 'http://gateway:8080' })).toEqual(['http://gateway:8080']);
});

test('a host with a port means HTTP, and a bare name is refused with the variable that holds it', () => {
  expect(asked({ MUSTER_URL: 'gateway:8080' })).toEqual(['http://gateway:8080']);
  expect(() => asked({ MUSTER_URL: 'gateway' })).toThrow(
    'MUSTER_URL gateway is not an address to ask: did you mean http://gateway?',
  );
});
