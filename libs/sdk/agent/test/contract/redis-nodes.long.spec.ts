/** Tests both Redis clients, with their defaults, while a real cluster or group of Sentinels loses a primary. */
import type { Beat } from '@muster/contracts';
import { RedisCluster, RedisGroup } from '@muster/test-servers';
import { until } from '@muster/testing';
import { contractFixture } from './harness.js';

const run = contractFixture();
const packages = ['ioredis@6.0.0', 'redis@6.4.0', 'express@4.21.2'];
const stops: (() => Promise<void>)[] = [];
afterEach(() => Promise.all(stops.splice(0).map((stop) => stop())));

const programOf = (client: string) => ({
  'main.cjs': `const { SEED: url, SENTINELS = '' } = process.env, name = 'mymaster', password = url && new URL(url).password;
    const sentinels = SENTINELS.split(',').map((one) => ({ host: '127.0.0.1', port: Number(one.split(':')[1]) }));
    const client = ${client}.on('error', () => {});
    Promise.resolve(client.status ?? client.connect()).then(async () => {
      console.log(await client.set('a', 'b'), await client.incr('a').catch(String), Object.keys(client).join(), 'ready');
      const server = require('express')().set('env', 'test')
        .get('/', (_, response, next) => client.incr('k' + Math.random()).then(() => response.end(), next))
        .listen(0, '127.0.0.1', () => setInterval(() => fetch('http://127.0.0.1:' + server.address().port).then((one) => one.text()), 100));
    });`,
});
const nodesIn = ({ results }: Beat) => results?.calls?.filter(({ to }) => !to.startsWith('http')) ?? [];
const failingIn = (beat: Beat) =>
  nodesIn(beat).flatMap(({ to, failures, overdue }) => ((failures ?? overdue) ? to : []));
const idsIn = ({ results }: Beat) => results?.peers?.outbound.flatMap(({ cluster }) => cluster ?? []) ?? [];

/** Starts the program, and checks that it prints the same as a run without the agent. */
async function started(client: string, env: NodeJS.ProcessEnv, nodeCount: number) {
  const given = { packages, files: programOf(client), env };
  const [bare, program] = [await run({ ...given, isBare: true }), await run(given)];
  await until('the bare run is ready', () => bare.process.output.includes('ready\n'));
  await bare.process.kill();
  const beat = await program.beat((one) => idsIn(one).length === nodeCount && (one.results?.count ?? 0) > 0);
  expect(new Set(idsIn(beat)).size).toBe(1);
  await program.prints('ready\n');
  expect(program.process.output).toContain(bare.process.output);
  return program;
}

async function expectOnlyBlamed(program: Awaited<ReturnType<typeof started>>, lost: string | undefined) {
  const { seq } = await program.beat((one) => failingIn(one).length > 0);
  await program.beat((one) => one.seq > seq && nodesIn(one).length > 0 && nodesIn(one).every(({ to }) => to !== lost));
  const { beats } = program.coordinator;
  const vias = beats.flatMap(({ results }) => results?.routes?.map(({ failures }) => failures.via) ?? []);
  expect([...new Set([...beats.flatMap(failingIn), ...vias])]).toEqual([lost]);
  expect(JSON.stringify(beats)).not.toContain('register.cjs');
}

test.each([
  ['ioredis', "new (require('ioredis').Cluster)([url], { redisOptions: { password } })"],
  ['node-redis', "require('redis').createCluster({ rootNodes: [{ url }], defaults: { password } })"],
])('%s blames only the lost shard of a cluster, until it is replaced', async (_, client) => {
  const cluster = await RedisCluster.start();
  stops.push(() => cluster.stop());
  const program = await started(client, { SEED: cluster.url() }, 3);
  const port = await cluster.primaryOf('a');
  await cluster.kill(port);
  await expectOnlyBlamed(program, `redis://127.0.0.1:${port}`);
  expect(JSON.stringify(program.coordinator.beats)).not.toContain(new URL(cluster.url()).password);
});

test.each([
  ['ioredis', "new (require('ioredis'))({ name, sentinels })"],
  ['node-redis', "require('redis').createSentinel({ name, sentinelRootNodes: sentinels })"],
])('%s blames the lost primary and no Sentinel, until it is replaced', async (_, client) => {
  const group = await RedisGroup.start();
  stops.push(() => group.stop());
  const program = await started(client, { SENTINELS: group.sentinels.join() }, 2);
  const [primary] = nodesIn(await program.beat((one) => (one.results?.count ?? 0) > 20));
  await group.killPrimary();
  await expectOnlyBlamed(program, primary?.to);
});
