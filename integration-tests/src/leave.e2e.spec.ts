/** A member's lane to the leader may be closed when it leaves, for instance just after that coordinator restarted. */
import { execFile } from 'node:child_process';
import { promisify } from 'node:util';
import { CoordinatorGroup, programOf, ROOT, SECRET, Service } from '@muster/test-cluster';
import { eventually, freePort } from '@muster/testing';
import { repositoryFile } from './repository.js';

const WAIT_MS = 30_000;
const opened: (() => unknown)[] = [];
afterEach(async () => {
  for (const close of opened.splice(0).toReversed()) await close();
}, WAIT_MS);

test('a member without Kafka is LEFT, not DOWN, if only a follower hears that it leaves', async () => {
  const group = await CoordinatorGroup.start({ count: 3, isApart: false });
  opened.push(() => group.stop());
  const first = await group.leader(WAIT_MS);
  const program = repositoryFile('integration-tests/lib/embedding-service.mjs');
  const member = Service.start('web-1', [program, ROOT, 'web-1', String(await freePort()), first.url], {});
  opened.push(() => member.stop('SIGKILL'));
  const status = async () =>
    ((await (await fetch(`${first.url}/cluster/members/web-1`)).json()) as { status?: string }).status;
  await eventually('it has joined', status, (now) => now !== undefined, WAIT_MS);

  await promisify(execFile)(process.execPath, [programOf('cli'), 'raft', 'transfer', '--url', first.url], {
    env: { MUSTER_CLUSTER_SECRET: SECRET },
    timeout: WAIT_MS,
  });
  await member.stop();
  expect(await eventually('it is gone', status, (now) => now === 'LEFT' || now === 'DOWN', WAIT_MS)).toBe('LEFT');
}, 120_000);
