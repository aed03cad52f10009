/** A consumer that hangs is seen on what `npm start` starts, where Muster's own consumers are watched and well. */
import type { ChildProcess } from 'node:child_process';
import { launch } from '@muster/testing';
import { StartedCluster } from '../testing/started-cluster.js';
import { repositoryFile } from './repository.js';

const brokers = process.env['KAFKA_BROKERS'] ?? '';
process.env['MUSTER_GROUPS_KAFKA'] = brokers;
process.env['MUSTER_GROUPS_REMOVE_CRASHED'] = String(brokers !== '');
// Times are the benchmark's business.
process.env['HAND_OVER_MS_MAX'] = '20000';
const cluster = new StartedCluster();
const services = new Map<string, ChildProcess>();
const nameOf = (how: string): string => `${how}-${process.pid}`;

// Started early, so that the leader learns how often they commit while the drill runs.
beforeAll(() => {
  const coordinators = cluster.processes().flatMap(({ role, httpUrl }) => (role === 'coordinator' ? [httpUrl!] : []));
  const program = repositoryFile('integration-tests/testing/hanging-service.mjs');
  for (const how of brokers === '' ? [] : ['unwatched', 'exit'])
    services.set(how, launch(process.execPath, [program, nameOf(how), how, ...coordinators], { stdio: 'ignore' }));
});
afterAll(() => services.forEach((service) => service.kill('SIGKILL')));

test('stuck-consumer.sh lets a handler hang, and the cluster says who is stuck and why', () => {
  expect(cluster.script('stuck-consumer.sh')).toEqual({
    code: 0,
    out: expect.stringMatching(
      /It is running, but its consumer is stuck: it has made no progress on partition 0 of "muster.drill".*its handler hangs/,
    ),
  });
  expect(cluster.muster('events', '--service', 'drill').out).toContain('a consumer is stuck');
}, 300_000);

test("muster groups shows Muster's own consumers", async () => {
  const isWell = (nodeId: string) => new RegExp(`(flowing|idle) .* ${nodeId}$`, 'm').test(cluster.muster('groups').out);
  await cluster.eventually('both are listed as well', () => ['consumer-1', 'coordinator-1'].every(isWell), 60_000);
});

if (brokers === '') test.todo('the leader finds a stuck consumer from outside (set KAFKA_BROKERS=host:port to run it)');
else
  test('on Kafka the leader finds a consumer that nobody watches from inside, and lets another end its process', async () => {
    const unwatched = nameOf('unwatched');
    const offsets = new Set<string>();
    const hasRhythm = (): boolean => {
      const [offset] = /"offset": \d+/.exec(cluster.muster('groups', unwatched, '--json').out) ?? [];
      return offset !== undefined && offsets.add(offset).size >= 2;
    };
    await cluster.eventually('the leader sees it commit', hasRhythm, 60_000);
    for (const service of services.values()) service.kill('SIGUSR2');
    await cluster.eventually('the one with a remedy ends', () => services.get('exit')?.exitCode === 1, 200_000);
    expect(cluster.muster('events', '--node', nameOf('exit')).out).toContain('its handler hangs');
    const isBlamed = () => /DEGRADED[^]*the brokers see no commit/.test(cluster.muster('why', unwatched).out);
    await cluster.eventually('the other is DEGRADED', isBlamed, 200_000);
  }, 500_000);

if (brokers === '') test.todo('a dead consumer is removed from its group (set KAFKA_BROKERS=host:port to run it)');
else
  test('hand-over.sh kills a consumer, and the leader removes it from its group', () => {
    expect(cluster.script('hand-over.sh')).toEqual({
      code: 0,
      out: expect.stringMatching(/with an agent is killed[^]*read again[^]*left to the broker[^]*read again/),
    });
    expect(cluster.muster('events', '--service', 'drill').out).toContain(
      'removed from the Kafka group "muster-drill-watched"',
    );
  }, 400_000);
