/** A server with silences goes back to release 1.2, which knows only mutes, and forward again. */
import type { ClusterProblems } from '@muster/contracts';
import { ROOT, TestServer } from '@muster/test-cluster';
import { eventually, Inbox } from '@muster/testing';
import { FIFTH_RELEASE, pastRelease } from '../../tools/past-release.mjs';

const TEST_MS = 900_000;
const [PROBLEMS, SHOP] = ['/cluster/problems', 'service/shop'];
const FAILING = `const server = require('node:http').createServer((_, out) => out.writeHead(500).end()).listen(0, '127.0.0.1');
  setInterval(() => fetch('http://127.0.0.1:' + server.address().port + '/export').catch(String), 200);`;

let server: TestServer;
let inbox: Inbox;
beforeAll(async () => {
  [server, inbox] = await Promise.all([TestServer.plan(), Inbox.open()]);
});
afterAll(() => Promise.all([server.close(), inbox.close()]));

const problems = async () => JSON.parse(await server.answers(PROBLEMS, SHOP)) as ClusterProblems;
const sent = (part: string) =>
  eventually(
    `a message with ${part}`,
    () => inbox.received.map(({ text }) => text),
    (texts) => texts.some((text) => text.includes(part)),
    120_000,
  );

test(
  'release 1.2 takes no silence for a mute, and loses none',
  async () => {
    const old = await pastRelease(FIFTH_RELEASE);
    const start = (build: string) => Object.assign(server, { build }).start({ MUSTER_NOTIFY_WEBHOOK_URL: inbox.url });
    // The old release makes the data folder, because a new group has the newest state version and cannot go back.
    await (await start(old)).stop();
    const first = await start(ROOT);
    const shop = await server.join('shop', {}, FAILING);
    await sent(SHOP);
    await server.answers(PROBLEMS, 'GET /export');
    for (const silence of [
      { kind: 'expected', key: SHOP },
      { kind: 'maintenance', key: 'dependency/db:5432', forMs: 3_600_000 },
    ]) {
      const request = {
        method: 'POST',
        headers: { 'content-type': 'application/json' },
        body: JSON.stringify(silence),
      };
      expect(await (await fetch(`${server.url}${PROBLEMS}/silence`, request)).json()).toHaveProperty('silence');
    }
    const { silences } = await problems();
    expect(silences).toHaveLength(2);
    await first.stop();

    const second = await start(old);
    expect((await problems()).mutes).toEqual([]);
    await shop.kill();
    await sent('"downCount":1');
    await second.stop();

    await start(ROOT);
    expect((await problems()).silences).toEqual(silences);
  },
  TEST_MS,
);
