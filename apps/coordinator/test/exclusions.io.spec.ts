/** Members of another environment, and members without a token, at a whole coordinator. */
import { mkdtempSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { type Beat, leaseAnswerSchema, whySchema } from '@muster/contracts';
import { TOKEN_GRACE_MS } from '@muster/membership';
import { beating, endAll, overBus, start } from '../testing/coordinator-app.js';
import { MemoryBus } from '../testing/memory-bus.js';
import { useVirtualTime } from '../testing/time.js';

const TOKEN = 'the-token-of-this-test';
const folder = mkdtempSync(join(tmpdir(), 'muster-exclusions-'));
const WITH_TOKENS = { MUSTER_ACCESS_ROLES_FILE: join(folder, 'roles') };
const timers = useVirtualTime();
beforeAll(() => writeFileSync(WITH_TOKENS.MUSTER_ACCESS_ROLES_FILE, `agent,operator,viewer ${TOKEN}\n`));
afterEach(endAll);
afterAll(() => rmSync(folder, { recursive: true }));

const shop = (nodeId: string, environment?: string): Partial<Beat> => ({
  nodeId,
  service: 'shop',
  httpUrl: 'http://127.0.0.1:1',
  tags: environment === undefined ? {} : { 'muster-environment': environment },
});

async function coordinator(...settings: Parameters<typeof start>) {
  const app = await start(...settings);
  const headers = { 'content-type': 'application/json', authorization: `Bearer ${TOKEN}` };
  const send = (path: string, body: unknown) => app.json(path, { method: 'POST', headers, body: JSON.stringify(body) });
  const why = async (nodeId: string) =>
    whySchema.safeParse((await app.json(`/cluster/members/${nodeId}/why`, { headers })).body).data;
  const becomes = (nodeId: string, cause: string | undefined) =>
    timers.until(`${nodeId} is HEALTHY, with the exclusion ${cause}`, async () => {
      const member = await why(nodeId);
      return member?.status === 'HEALTHY' && member.excluded?.cause === cause;
    });
  const lease = async (nodeId: string, step: object) => {
    const steps = [{ name: 'nightly', owner: nodeId, requestId: nodeId, ttlMs: 60_000, ...step }];
    return leaseAnswerSchema.parse((await send('/cluster/leases/steps', { service: 'shop', nodeId, steps })).body)
      .results[0];
  };
  return { ...app, send, why, becomes, lease, overHttp: (beat: Beat) => send('/cluster/beats', [beat]) };
}

test('a member of another environment gets no lease, also after a restart, until it is adopted', async () => {
  const first = await coordinator();
  const blue = beating(shop('blue', 'blue'), first.overHttp);
  await first.becomes('blue', undefined);
  await blue.stop();
  expect((await first.send('/cluster/members/blue/evict', {})).code).toBe(200);
  expect((await first.send('/cluster/members/blue/forget', {})).code).toBe(200);
  await first.close();
  const { overHttp, becomes, lease, send, status } = await coordinator();
  beating(shop('green', 'green'), overHttp);
  await becomes('green', 'environment');
  expect(await lease('green', { kind: 'acquire' })).toMatchObject({
    kind: 'later',
    reason: 'green gets no lease: it names the environment green, and shop is in blue',
  });
  expect((await status()).membership['green']?.excluded).toMatchObject({ environment: 'blue' });
  const early = { service: 'shop', nodeId: 'no-member', environment: 'green' };
  const steps = [{ kind: 'acquire', name: 'other', owner: 'it', requestId: 'it', ttlMs: 1000 }];
  expect((await send('/cluster/leases/steps', { ...early, steps })).body).toMatchObject({
    results: [{ kind: 'later' }],
  });
  beating(shop('blue-2', 'blue'), overHttp);
  await becomes('blue-2', undefined);
  expect(await lease('blue-2', { kind: 'acquire' })).toMatchObject({ kind: 'granted' });
  expect((await send('/cluster/members/green/adopt', {})).code).toBe(200);
  await becomes('blue-2', 'environment');
  expect(await lease('blue-2', { kind: 'renew' })).toMatchObject({ kind: 'lost' });
  expect(await lease('blue-2', { kind: 'release' })).toEqual({ kind: 'released' });
  expect(await lease('green', { kind: 'acquire' })).toMatchObject({ kind: 'granted' });
});

test('a member on the bus is excluded until it shows a token, and nobody on the bus takes its place then', async () => {
  const { bus, overHttp, becomes, why } = await coordinator(undefined, WITH_TOKENS);
  let send: (beat: Beat) => Promise<unknown> = overBus(bus);
  beating(shop('real'), (beat) => send(beat));
  await becomes('real', 'token');
  await becomes('c1', undefined);
  send = overHttp;
  await becomes('real', undefined);
  send = overBus(bus);
  const { incarnation = 0, index } = (await why('real')) ?? {};
  for (const forged of [incarnation, incarnation + 1])
    beating({ ...shop('real'), incarnation: forged, httpUrl: 'http://127.0.0.1:2' }, overBus(bus));
  beating(shop('later'), overBus(bus));
  await becomes('later', 'token');
  expect(await why('real')).toMatchObject({ incarnation, index, status: 'HEALTHY', httpUrl: 'http://127.0.0.1:1' });
});

test('when tokens are introduced, a member with one is never excluded, and one without has time to get one', async () => {
  const bus = new MemoryBus();
  let app = await coordinator(bus);
  beating(shop('with'), (beat) => app.overHttp(beat));
  beating(shop('without'), overBus(bus));
  for (const nodeId of ['with', 'without']) await app.becomes(nodeId, undefined);
  await app.close();
  const closedMs = timers.nowMs();
  app = await coordinator(bus, WITH_TOKENS);
  await app.becomes('without', 'token');
  expect(timers.nowMs() - closedMs).toBeGreaterThanOrEqual(TOKEN_GRACE_MS);
  const { body } = await app.json('/cluster/events?format=json', { headers: { authorization: `Bearer ${TOKEN}` } });
  expect(JSON.stringify(body).match(/excluded: it has shown no valid token/g)).toHaveLength(1);
  await app.becomes('with', undefined);
});
