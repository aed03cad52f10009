/** `muster server` says so when it is the cause itself. */
import { writeFileSync } from 'node:fs';
import { join } from 'node:path';
import type { Problem } from '@muster/contracts';
import { TestServer, SERVER_WAIT_MS as WAIT_MS } from '@muster/test-cluster';
import { eventually, Inbox } from '@muster/testing';

let server: TestServer;
let inbox: Inbox;

beforeAll(async () => {
  [server, inbox] = await Promise.all([TestServer.plan(), Inbox.open()]);
}, WAIT_MS);
afterAll(() => Promise.all([server.close(), inbox.close()]), WAIT_MS);

const listSent = (): (Problem & { change: string })[] =>
  inbox.received.flatMap(({ text }) => JSON.parse(text).data.problems);

test(
  'a replaced token pages with Muster as the cause, blames no service, and closes when the token is valid again',
  async () => {
    const [token, rolesFile] = ['agent-token-of-the-test', join(server.home, 'roles')];
    server.token = 'viewer-token-of-the-test';
    const allow = (agentToken: string): void =>
      writeFileSync(rolesFile, `viewer ${server.token}\nagent ${agentToken}\n`);
    allow(token);
    await server.start({ MUSTER_NOTIFY_WEBHOOK_URL: inbox.url, MUSTER_ACCESS_ROLES_FILE: rolesFile });
    await Promise.all(['shop', 'till'].map((name) => server.join(name, { MUSTER_TOKEN: token })));

    allow('another-token-of-the-test');
    await eventually('a page', listSent, (sent) => sent.some(({ severity }) => severity === 'critical'), WAIT_MS);
    allow(token);
    await eventually('its end', listSent, (sent) => sent.some(({ change }) => change === 'closed'), WAIT_MS);
    expect(new Set(listSent().map(({ key, cause }) => `${key} ${cause?.kind}`))).toEqual(
      new Set(['cluster/refused muster']),
    );
  },
  3 * WAIT_MS,
);
