/**
 * A7, A8, A14: what `npm start` starts is a cluster of real processes, which the scripts of this folder can prove
 * themselves on.
 */
import { spawnSync } from 'node:child_process';
import { readFileSync } from 'node:fs';
import { until } from '@muster/testing';
import { cluster } from '../test/shared-cluster.js';

const HEALTHY_MS_MAX = 200_000;

const isAlive = (pid: number): boolean => {
  try {
    // A zombie has ended; only whoever started it has not heard of that yet.
    return !/^State:\s+Z/m.test(readFileSync(`/proc/${pid}/status`, 'utf8'));
  } catch {
    return false;
  }
};

test('ps --json names every process with its role, node, pid and address', () => {
  expect(
    cluster
      .processes()
      .map(({ name, role, nodeId, httpUrl }) => [
        name,
        role,
        nodeId,
        httpUrl === null ? null : Number(new URL(httpUrl).port) - cluster.portOffset,
      ]),
  ).toEqual([
    ['bus', 'bus', null, null],
    ['coordinator-1', 'coordinator', 'coordinator-1', 8081],
    ['coordinator-2', 'coordinator', 'coordinator-2', 8181],
    ['coordinator-3', 'coordinator', 'coordinator-3', 8281],
    ['producer-1', 'producer', 'producer-1', 8082],
    ['consumer-1', 'consumer', 'consumer-1', 8083],
    ['gateway-1', 'gateway', 'gateway-1', 8080],
    ['producer-2', 'producer', 'producer-2', 8092],
  ]);
  expect(cluster.processes().every(({ pid }) => pid !== null && isAlive(pid))).toBe(true);
});

describe('the bundle', () => {
  /** Runs Node with the flags and the program of a running producer. */
  function asProducer(...args: string[]) {
    const { pid } = cluster.processes().find(({ role }) => role === 'producer')!;
    const words = readFileSync(`/proc/${pid}/cmdline`, 'utf8').split('\0').slice(1, -1);
    const flags = words.slice(0, words.indexOf('--import'));
    const options = { encoding: 'utf8', env: {} } as const;
    return spawnSync(process.execPath, [...flags, words.at(-1)!, ...args], options).stderr;
  }

  test('its stack traces name source files', () => {
    const printed = asProducer('--no-such-option');
    expect(printed).toMatch(/at .*apps\/producer\/src\/main\.ts:\d+/);
  });

  test('loads the YAML parser and the API documents on demand', async () => {
    for (const { httpUrl } of cluster.processes().filter(({ name }) => name.endsWith('-1')))
      expect(await (await fetch(`${httpUrl}/docs-json`)).json()).toHaveProperty('openapi');
    expect(cluster.muster('members', '--json').out).toContain('from-the-file');
  });
});

test('test-cluster-health.sh finds it healthy', () => {
  const poll = () => cluster.script('test-cluster-health.sh', '--hold', '4');
  const endMs = performance.now() + HEALTHY_MS_MAX;
  let { code, out } = poll();
  // Who stands still for a second on a busy machine is not HEALTHY then, and the script is right to say so.
  while (code === 1 && performance.now() < endMs) ({ code, out } = poll());
  expect({ code, out }).toEqual({ code: 0, out: expect.stringContaining('started by npm start') });
}, 300_000);

test.each(['routes', 'history'])('muster %s finds a gateway when it is given only a coordinator', (command) => {
  const { httpUrl } = cluster.processes().find(({ role }) => role === 'coordinator')!;
  expect(cluster.muster(command, '--url', httpUrl!)).toMatchObject({ code: 0 });
});

test('A9: every member knows every other one by gossip', async () => {
  const urls = cluster.processes().flatMap(({ httpUrl }) => httpUrl ?? []);
  expect(urls).toHaveLength(7);
  const metricsAt = async (url: string) => (await fetch(`${url}/metrics`, { headers: { connection: 'close' } })).text();
  for (const url of urls)
    await until(`${url} to know all`, async () =>
      /^cluster_gossip_members\{.*"alive".*\} 7$/m.test(await metricsAt(url)),
    );
}, 300_000);

test('simulate-failure.sh kills a producer, every promise is kept, and `up` tells the story', async () => {
  const { code, out } = cluster.script('simulate-failure.sh');
  expect({ code, out }).toEqual({ code: 0, out: expect.stringContaining('All checks passed in 1 of 1 runs.') });
  await cluster.eventually(
    '`up` shows the way down and back',
    () => /(HEALTHY|DEGRADED|SUSPECT) → DOWN[^]*DOWN → JOINING[^]*JOINING → (HEALTHY|DEGRADED)/.test(cluster.printed),
    60_000,
  );
}, 300_000);

test('load-test.sh kills a producer under load, and every acknowledged record is stored', () => {
  const { code, out } = cluster.script('load-test.sh', '--duration', '20', '--rate', '40');
  expect({ code, out }).toEqual({ code: 0, out: expect.stringMatching(/records stored +\d+ +(exactly )?as many/) });
  expect(out).toMatch(/DOWN after the kill +[\d.]+ ms[^]*producer-2 is (HEALTHY|DEGRADED); /);
}, 300_000);

// These add members and leases, and harm none of the cluster's own processes. The kill of the cluster comes last.
await import('../test/leases.js');
await import('../test/other-programs.js');

test('nothing is left when `muster up` itself is killed with -9', async () => {
  const pids = cluster.processes().flatMap(({ pid }) => (pid === null ? [] : [pid]));
  expect(pids).toHaveLength(8);
  cluster.kill();
  await cluster.eventually('every child has stopped', () => !pids.some(isAlive), 60_000);
  expect(cluster.muster('ps').code).toBe(3);
}, 300_000);
