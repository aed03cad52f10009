/** Today's `muster server` on the data folder that commit 41f285a8 wrote. */
import { cpSync, readFileSync } from 'node:fs';
import { join } from 'node:path';
import { type ClusterProblems, clusterProblemsSchema, type PastEvents } from '@muster/contracts';
import { expectedOf, Inbox, unpackStored } from '@muster/testing';
import { TestServer, WAIT_MS } from './test-server.js';

const expected = expectedOf<{ problems: ClusterProblems; events: PastEvents }>('41f285a8', 'server');
let server: TestServer;
let inbox: Inbox;

beforeAll(async () => {
  [server, inbox] = await Promise.all([TestServer.plan(), Inbox.open()]);
  unpackStored('41f285a8', 'server', server.home);
  cpSync(join(server.home, 'server'), server.home, { recursive: true });
  await server.start({ MUSTER_NOTIFY_WEBHOOK_URL: inbox.url });
}, WAIT_MS);
afterAll(() => Promise.all([server.close(), inbox.close()]), WAIT_MS);

const problems = async (): Promise<ClusterProblems> =>
  clusterProblemsSchema.parse(JSON.parse(await server.answers('/cluster/problems', '"name":"webhook"')));

test(
  'it has every problem and event, the cordon and the secret',
  async () => {
    const now = await problems();
    for (const { reason: _, ...closed } of expected.problems.closed)
      expect(now.closed).toContainEqual(expect.objectContaining(closed));
    for (const { key, openedAtUnixMs } of expected.problems.problems)
      expect([...now.problems, ...now.closed]).toContainEqual(expect.objectContaining({ key, openedAtUnixMs }));
    const past = await server.answers(`/cluster/events?format=json&before=${Number.MAX_SAFE_INTEGER}`, 'mailer-1');
    expect((JSON.parse(past) as PastEvents).events).toEqual(expect.arrayContaining([...expected.events.events]));
    expect(await server.read('/cluster/members/resets-1')).toContain('"cordoned"');
    expect(readFileSync(join(server.home, 'secret'))).toEqual(readFileSync(join(server.home, 'server', 'secret')));
  },
  WAIT_MS,
);
