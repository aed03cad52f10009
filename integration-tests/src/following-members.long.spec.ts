/**
 * The example `nest-members`, installed as a user does, follows three coordinators on a real Kafka.
 *
 * @minutes 3
 */
import { execFileSync } from 'node:child_process';
import { randomUUID } from 'node:crypto';
import { cpSync, globSync, mkdtempSync, rmSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { clusterStatusSchema } from '@muster/contracts';
import { CoordinatorGroup, until } from '@muster/test-cluster';
import { findServer } from '@muster/test-servers';
import { type Started, UserProject } from '../testing/user-project.js';
import { repositoryFile } from './repository.js';

const TEST_MS = 600_000;
const WAIT_MS = 90_000;
const MEMBER = `import { Agent } from 'muster-agent';
  const { NODE_ID: nodeId, COORDINATORS } = process.env;
  await new Agent({ service: 'shop', nodeId, coordinators: COORDINATORS.split(','), probe: { host: '127.0.0.1' } }).start();
  setInterval(() => {}, 60_000);`;

const root = mkdtempSync(join(tmpdir(), 'muster-following-'));
const project = new UserProject(join(root, 'nest-members'));
const prefix = `${randomUUID()}.`;
const closers: (() => unknown)[] = [() => rmSync(root, { recursive: true, force: true })];
let brokers = '';
let group: CoordinatorGroup;

beforeAll(async () => {
  execFileSync(process.execPath, [repositoryFile('tools/run.cjs'), '--pack', root]);
  cpSync(repositoryFile('examples/nest-members'), project.folder, { recursive: true });
  await project.run('npm', 'install', '--no-save', '--prefer-offline', ...globSync(join(root, 'muster-agent-*.tgz')));
  project.write('member.mjs', MEMBER);
  const server = await findServer('kafka', { env: process.env });
  if (!server.found) throw new Error(`this test needs Kafka: ${server.reasons.join('; ')}`);
  closers.push(() => server.stop());
  brokers = server.url;
  const env = { MUSTER_KAFKA_PREFIX: prefix, MUSTER_STABILISATION_PERIOD_MS: '0' };
  group = await CoordinatorGroup.start({ count: 3, isApart: false, busUrl: `kafka://${brokers}`, env });
  closers.push(() => group.stop());
}, TEST_MS);

afterAll(async () => {
  for (const close of closers.toReversed()) await close();
}, TEST_MS);

function start(command: string, args: string[], env: NodeJS.ProcessEnv): Started {
  const started = project.start(command, args, env);
  closers.push(() => started.stop('SIGKILL'));
  return started;
}

const startReader = (): Started => start('npm', ['start'], { KAFKA_BROKERS: brokers, MUSTER_KAFKA_PREFIX: prefix });
const startMember = (nodeId: string): Started =>
  start('node', ['member.mjs'], { NODE_ID: nodeId, COORDINATORS: group.urls.join() });

/** The list that the reader has printed last, such as `shop-1 HEALTHY`. */
const listOf = (reader: Started): string[] =>
  reader
    .output()
    .match(/(?<=^members: ).*/gm)
    ?.at(-1)
    ?.split(', ')
    .toSorted() ?? [];

async function untilListed(reader: Started, isSo: (list: string[]) => boolean | Promise<boolean>): Promise<void> {
  await until(String(isSo), WAIT_MS, async () => (await isSo(listOf(reader))) || undefined).catch((error: unknown) => {
    throw new Error(`${String(error)}; the reader printed: ${reader.output()}`);
  });
}

async function leaderUrl(): Promise<string> {
  return (await group.leader(WAIT_MS)).url;
}

async function isAsAgreed(list: string[]): Promise<boolean> {
  const { membership } = clusterStatusSchema.parse(await (await fetch(`${await leaderUrl()}/cluster/status`)).json());
  const agreed = Object.values(membership).map(({ nodeId, status }) => `${nodeId} ${status}`);
  return list.map((line) => line.replace(' (crashed)', '')).join() === agreed.toSorted().join();
}

test(
  'the reader has the agreed members after a crash, a forgotten member, a change of leader and its own restart',
  async () => {
    const doomed = startMember('shop-1');
    startMember('shop-2');
    // The topic exists once the leader has published to it.
    await until('the first changes on Kafka', WAIT_MS, async () => {
      const metrics = await (await fetch(`${await leaderUrl()}/metrics`)).text();
      return /^coordinator_changes_published_total [1-9]/m.test(metrics) || undefined;
    });
    const reader = startReader();
    await untilListed(reader, (list) => list.includes('shop-1 HEALTHY') && list.includes('shop-2 HEALTHY'));

    await doomed.stop('SIGKILL');
    await untilListed(reader, (list) => list.includes('shop-1 DOWN (crashed)'));

    const forgotten = await fetch(`${await leaderUrl()}/cluster/members/shop-1/forget`, {
      method: 'POST',
      headers: { 'content-type': 'application/json' },
      body: '{}',
    });
    expect(forgotten.status).toBe(200);
    await untilListed(reader, (list) => !list.some((line) => line.startsWith('shop-1 ')));

    const leader = await group.leader(WAIT_MS);
    await leader.stop('SIGKILL');
    const last = startMember('shop-3');
    await untilListed(
      reader,
      (list) => list.includes('shop-3 HEALTHY') && list.some((line) => line.startsWith(`${leader.nodeId} DOWN`)),
    );
    await untilListed(reader, isAsAgreed);

    await reader.stop('SIGKILL');
    await last.stop('SIGKILL');
    const restarted = startReader();
    await untilListed(restarted, async (list) => list.includes('shop-3 DOWN (crashed)') && (await isAsAgreed(list)));
    expect(listOf(restarted).map((line) => line.split(' ')[0])).toEqual([
      ...group.seats.map(({ nodeId }) => nodeId),
      'shop-2',
      'shop-3',
    ]);
    expect(reader.output() + restarted.output()).not.toContain('skipped a record');
  },
  TEST_MS,
);
