/** What a whole gateway relays to its coordinators, and for whom. */
import { writeFileSync } from 'node:fs';
import { join } from 'node:path';
import type { RunningService } from '@muster/service-host';
import { Inbox, until } from '@muster/testing';
import { ask, gateways } from '../testing/running-gateway.js';

const AGENT = 'Bearer token-of-the-agent';
const all = gateways();
let coordinators: Inbox[];
let gateway: RunningService;

const post = (
  path: string,
  init: { headers?: Record<string, string>; signal?: AbortSignal } = {},
  at = gateway,
): Promise<Response> =>
  ask(at, `/cluster/via/${path}`, {
    method: 'POST',
    body: '{"a":1}',
    ...init,
    headers: { 'content-type': 'application/json', ...(init.headers ?? { authorization: AGENT }) },
  });
const posts = (): number =>
  coordinators.flatMap(({ received }) => received).filter(({ method }) => method === 'POST').length;

beforeAll(async () => {
  coordinators = await Promise.all([Inbox.open(), Inbox.open(), Inbox.open()]);
  // The first one is frozen.
  coordinators.forEach((inbox, index) => {
    all.open.push(() => inbox.close());
    inbox.answer = (response, { path }) => {
      if (index === 0 || path === '/cluster/leases/wait') return;
      response.writeHead(path === '/health/live' ? 200 : 409).end(JSON.stringify({ nodeId: `c${index}` }));
    };
  });
  const rolesFile = join(all.folder, 'roles');
  writeFileSync(rolesFile, 'agent token-of-the-agent\nviewer token-of-the-viewer\n');
  gateway = await all.gateway(
    coordinators.map(({ url }) => url),
    { MUSTER_ACCESS_ROLES_FILE: rolesFile },
  );
});
afterAll(() => all.close());

test("a request reaches the coordinator that it names, with the caller's token, and its answer comes back", async () => {
  const answer = await post('c2/cluster/lane');
  expect([answer.status, await answer.json()]).toEqual([409, { nodeId: 'c2' }]);
  const relayed = coordinators[2]?.at('/cluster/lane').filter(({ method }) => method === 'POST');
  expect(relayed).toMatchObject([{ text: '{"a":1}', headers: { authorization: AGENT } }]);
  expect(await (await ask(gateway, '/cluster/via/c1/health/live')).json()).toEqual({ nodeId: 'c1' });
});

test.each([
  ['c1/cluster/lane', '', 401],
  ['c1/cluster/lane', 'Bearer token-of-the-viewer', 403],
  ['c1/raft/restore', AGENT, 404],
  ['c1/cluster/members/one/evict', AGENT, 404],
  ['c1/cluster/lane%2F..%2F..%2Fraft%2Frestore', AGENT, 404],
  ['unknown/cluster/lane', AGENT, 503],
])('%s with "%s" is answered with %i, and passed to nobody', async (path, authorization, status) => {
  const before = posts();
  expect([(await post(path, { headers: { authorization } })).status, posts()]).toEqual([status, before]);
});

test('a wait for a lease ends at the coordinator when its caller goes away', async () => {
  const [, inbox] = coordinators as [Inbox, Inbox];
  const [caller, answer] = [new AbortController(), inbox.answer];
  let hasEnded = false;
  inbox.answer = (response, received) => {
    if (received.path !== '/cluster/leases/wait') return answer(response, received);
    response.on('close', () => (hasEnded = true));
    return caller.abort();
  };
  await expect(post('c1/cluster/leases/wait', { signal: caller.signal })).rejects.toThrow('aborted');
  await until('the end of the wait', () => hasEnded);
});

test('a gateway without tokens relays only for its own machine, even if it is open', async () => {
  const env = { MUSTER_NODE_ID: 'gateway-2', MUSTER_ACCESS_OPEN: 'true' };
  const open = await all.gateway(
    coordinators.map(({ url }) => url),
    env,
  );
  expect((await post('c1/cluster/exits', { headers: {} }, open)).status).toBe(409);
  expect((await post('c1/cluster/exits', { headers: { 'x-forwarded-for': '192.0.2.1' } }, open)).status).toBe(403);
});
