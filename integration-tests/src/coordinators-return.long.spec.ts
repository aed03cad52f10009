/** A cluster with tokens loses all its coordinators for a while. Their return harms nobody. */
import { setTimeout as pause } from 'node:timers/promises';
import { Service, until } from '@muster/test-cluster';
import { GuardedCluster, tokenOf } from '../testing/guarded-cluster.js';
import { repositoryFile } from './repository.js';

const AWAY_MS = 10_000;
/** Longer than the slowest agent needs to find the coordinator again. */
const WATCHED_MS = 25_000;
const cluster = new GuardedCluster();
let hello: Service | undefined;

afterAll(async () => {
  await hello?.stop();
  await cluster.stop();
}, 60_000);

test('no request fails, and no member is blamed for the gap in its heartbeats', async () => {
  await cluster.start({});
  const { gateway, coordinator } = cluster.urls;
  const program = repositoryFile('integration-tests/testing/exposed-service.mjs');
  hello = Service.start('hello', [program, tokenOf('agent'), coordinator], {});
  const headers = { authorization: `Bearer ${tokenOf('operator')}` };
  const read = async (path: string) => {
    const answer = await fetch(gateway + path, { headers });
    return { status: answer.status, text: await answer.text() };
  };
  await until('the service', 60_000, async () => (await read('/svc/hello/')).status === 200 || undefined);
  const failures: unknown[] = [];
  const callFor = async (ms: number): Promise<void> => {
    for (const endMs = performance.now() + ms; performance.now() < endMs; await pause(25))
      for (const answer of [await read('/svc/hello/'), await read('/api/logs?limit=1')])
        if (answer.status !== 200) failures.push(answer);
  };

  await cluster.muster(tokenOf('operator'), 'kill', 'coordinator-1');
  await callFor(AWAY_MS);
  await Promise.all([cluster.muster(tokenOf('operator'), 'start', 'coordinator-1'), callFor(WATCHED_MS)]);

  expect(failures.slice(0, 3)).toEqual([]);
  expect(JSON.parse((await read('/cluster/status')).text)).toMatchObject({
    hasQuorum: true,
    membership: { 'hello-1': { status: 'HEALTHY' } },
  });
  const events = await cluster.muster(tokenOf('operator'), 'events');
  expect(events).toContain('hello-1');
  expect(events.split('\n').filter((line) => /irregular|hello-1 .*(SUSPECT|DOWN)/.test(line))).toEqual([]);
}, 300_000);

test('doctor names the address of an agent whose token is wrong', async () => {
  await hello?.stop();
  const program = repositoryFile('integration-tests/testing/exposed-service.mjs');
  hello = Service.start('hello', [program, tokenOf('nobody'), cluster.urls.coordinator], {});
  const diagnosis = () =>
    cluster.muster(tokenOf('operator'), 'doctor').catch((error: { stdout: string }) => error.stdout);
  const line = await until('a finding', 60_000, async () => /✗ access.*/.exec(await diagnosis())?.[0], 1000);
  expect(line).toContain('agents at 127.0.0.1 are refused');
}, 120_000);
