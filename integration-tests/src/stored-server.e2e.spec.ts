/** Today's `muster server` on the data folder that commit 41f285a8 wrote. */
import { cpSync, readFileSync } from 'node:fs';
import { join } from 'node:path';
import { gunzipSync } from 'node:zlib';
import { type ClusterProblems, clusterProblemsSchema, type PastEvents, recordingPageSchema } from '@muster/contracts';
import { eventually, expectedOf, Inbox, unpackStored } from '@muster/testing';
import { TestServer, SERVER_WAIT_MS as WAIT_MS } from '@muster/test-cluster';

const expected = expectedOf<{ problems: ClusterProblems; events: PastEvents }>('41f285a8', 'server');
const PRIVATE = /made-up-pw-\w+|555 0100|jane\.roe|Zk3a9aQxP2mLw7/g;
let server: TestServer;
let inbox: Inbox;

beforeAll(async () => {
  [server, inbox] = await Promise.all([TestServer.plan(), Inbox.open()]);
  unpackStored('41f285a8', 'server', server.home);
  cpSync(join(server.home, 'server'), server.home, { recursive: true });
  await server.start({ MUSTER_NOTIFY_WEBHOOK_URL: inbox.url, MUSTER_NOTIFY_REPEAT_MS: '1000' });
}, WAIT_MS);
afterAll(() => Promise.all([server.close(), inbox.close()]), WAIT_MS);

const problems = async (): Promise<ClusterProblems> =>
  clusterProblemsSchema.parse(JSON.parse(await server.answers('/cluster/problems', '"name":"webhook"')));

/** Leaves out the facts and the reasons of services, because the log holds neither: they are derived when it is loaded. */
const storedPartOf = (json: string): PastEvents =>
  JSON.parse(json, (name, value) => {
    if (name === 'services') return (value as { reason?: string }[]).map(({ reason: _reason, ...change }) => change);
    return name.endsWith('Facts') ? undefined : value;
  }) as PastEvents;

test(
  'it has every problem and event, the cordon and the secret',
  async () => {
    const now = await problems();
    for (const { reason: _, ...closed } of expected.problems.closed)
      expect(now.closed).toContainEqual(expect.objectContaining(closed));
    for (const { key, openedAtUnixMs } of expected.problems.problems)
      expect([...now.problems, ...now.closed]).toContainEqual(expect.objectContaining({ key, openedAtUnixMs }));
    const past = await server.answers(`/cluster/events?format=json&before=${Number.MAX_SAFE_INTEGER}`, 'mailer-1');
    expect(storedPartOf(past).events).toEqual(
      expect.arrayContaining([...storedPartOf(JSON.stringify(expected.events)).events]),
    );
    expect(past).toContain('signup-1: when it began to fail, it returned 500 for 100% of 10 requests within 2 s');
    expect(await server.read('/cluster/members/resets-1')).toContain('"cordoned"');
    expect(readFileSync(join(server.home, 'secret'))).toEqual(readFileSync(join(server.home, 'server', 'secret')));
  },
  WAIT_MS,
);

test(
  'the private values in its problems are neither shown nor sent',
  async () => {
    expect(new Set(JSON.stringify(expected.problems).match(PRIVATE)).size).toBe(5);
    const shown = JSON.stringify(await problems());
    expect(shown).toContain('GET /orders failed 13 of its last 13 requests on passwords-1: Failed query: [SQL]');
    const messages = (): string => inbox.received.map(({ text }) => text).join();
    const sent = await eventually(
      'both open problems to be told again',
      messages,
      (all) => all.includes('service/mailer') && all.includes('service/signup'),
      WAIT_MS,
    );
    expect((shown + sent).match(PRIVATE)).toBeNull();
  },
  WAIT_MS,
);

test(
  'a recording has none of them either',
  async () => {
    const recorded = async (): Promise<string> => {
      const { chunks } = recordingPageSchema.parse(JSON.parse(await server.answers('/cluster/recording', '"chunks"')));
      return chunks.map((chunk) => gunzipSync(Buffer.from(chunk, 'base64'))).join('');
    };
    const text = await eventually('a checkpoint', recorded, (all) => all.includes('service/passwords'), WAIT_MS);
    expect(text.match(PRIVATE)).toBeNull();
  },
  WAIT_MS,
);

test(
  'an operator erases the texts through the gateway',
  async () => {
    await server.muster(['erase-texts', '--all', '--url', server.url]).succeeds(WAIT_MS);
    await server.answers('/cluster/problems', 'erased');
    const { closed } = await problems();
    for (const { key, service, openedAtUnixMs } of expected.problems.closed)
      expect(closed).toContainEqual(
        expect.objectContaining({
          key,
          openedAtUnixMs,
          title: `${service} fails GET /…`,
          reason: 'An operator has erased this text.',
        }),
      );
  },
  WAIT_MS,
);

test.each(['d11fb2c7', '6da033b6', '6ed1d30e', 'a5598281', '97d81d15'])(
  'the folder of commit %s opens with its problems too',
  async (commit) => {
    const later = await TestServer.plan();
    try {
      unpackStored(commit, 'server', later.home);
      cpSync(join(later.home, 'server'), later.home, { recursive: true });
      await later.start({});
      const { closed } = expectedOf<typeof expected>(commit, 'server').problems;
      const now = clusterProblemsSchema.parse(JSON.parse(await later.answers('/cluster/problems', '"hasQuorum":true')));
      expect(closed).toHaveLength(2);
      for (const { reason: _, ...one } of closed) expect(now.closed).toContainEqual(expect.objectContaining(one));
    } finally {
      await later.close();
    }
  },
  WAIT_MS,
);
