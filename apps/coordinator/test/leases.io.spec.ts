/** Leases between real agents and real coordinators. */
import { mkdtempSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { Agent, type AgentOptions, type Lease } from '@muster/agent';
import { clusterLeasesSchema, isMemberEvent, LEASE_WAIT_MS_MAX, type LeaseView } from '@muster/contracts';
import { hasAbstractSockets } from '@muster/net';
import { eventually, TestProcess, until } from '@muster/testing';
import { endAll, start } from '../testing/coordinator-app.js';
import { CoordinatorTrio, TRIO_SECRET } from '../testing/coordinator-trio.js';

const AGENT = join(import.meta.dirname, '../../../libs/sdk/agent/dist/index.js');
const LIMIT_MS = 90_000;
/** Longer than any test: a lease that moves on was freed, and did not expire. */
const LONG = { ttlMs: 600_000 };
const agents: Agent[] = [];
afterEach(async () => {
  for (const agent of agents.splice(0)) agent.stop();
  await endAll();
});

function agentAt(coordinators: AgentOptions['coordinators'], nodeId: string, more: Partial<AgentOptions> = {}): Agent {
  const probe = { host: '127.0.0.1' };
  const agent = new Agent({
    nodeId,
    service: 'billing',
    coordinators,
    probe,
    heartbeat: { intervalMs: 100 },
    logger: false,
    ...more,
  });
  agents.push(agent);
  return agent;
}

const listAt = async (url: string, query = '') =>
  clusterLeasesSchema.parse(await (await fetch(`${url}/cluster/leases${query}`)).json());
const viewAt = async (url: string, name: string): Promise<LeaseView | undefined> =>
  (await listAt(url, '?consistency=linearizable')).leases.find((lease) => lease.name === name);
const waitsAt = async (...urls: string[]): Promise<number> => {
  const texts = await Promise.all(urls.map(async (url) => (await fetch(`${url}/metrics`)).text()));
  return texts.reduce((sum, text) => sum + Number(/^coordinator_lease_waits\S* (\d+)/m.exec(text)?.[1]), 0);
};

describe('with three coordinators', () => {
  let trio: CoordinatorTrio;
  beforeAll(async () => (trio = await CoordinatorTrio.start()), LIMIT_MS);
  afterAll(() => trio.close(), LIMIT_MS);

  async function member(nodeId: string): Promise<Agent> {
    const agent = agentAt(trio.urls(), nodeId);
    await agent.start();
    await trio.until(await trio.leader(), nodeId, 'HEALTHY');
    return agent;
  }

  test(
    'a waiter gets the lease when its holder reports its exit and ends, and list and events say why',
    async () => {
      const [a, b] = await Promise.all([member('crash-a'), member('crash-b')]);
      const first = await a.lease('nightly', LONG);
      const waiting = b.lease('nightly', LONG);
      expect(await b.tryLease('nightly')).toBeNull();
      await a.reportExit({ cause: 'exit', code: 1 });
      expect(first.signal.reason).toMatchObject({ code: 'LEASE_LOST' });
      a.stop();
      const second = await waiting;
      expect(second.token).toBeGreaterThan(first.token);
      const [follower] = trio.others(await trio.leader());
      expect(await viewAt(follower.url, 'nightly')).toMatchObject({
        service: 'billing',
        holder: { nodeId: 'crash-b', token: second.token, state: 'held' },
        last: { nodeId: 'crash-a', token: first.token, cause: 'crashed', reason: 'crash-a crashed' },
      });
      const reported = () =>
        trio
          .events()
          .filter(isMemberEvent)
          .map(({ subject, data }) => `${subject} ${data.update}`);
      const last = `crash-b took the lease 'nightly' with token ${second.token}, after crash-a crashed`;
      expect(await eventually('the grant is an event', reported, (texts) => texts.includes(last))).toContainEqual(
        expect.stringMatching(
          `^crash-a lost the lease 'nightly' with token ${first.token} after [\\d.]+ s: it crashed$`,
        ),
      );
    },
    LIMIT_MS,
  );

  test.each([
    ['has left', 'LEFT', (agent: Agent) => agent.leave()],
    ['refuses connections, and has reported no exit', 'DOWN', (agent: Agent) => agent.stop()],
  ] as const)(
    'a holder that %s keeps its lease',
    async (_, status, end) => {
      const holder = await member(`keeper-${status}`);
      await holder.lease(status, LONG);
      await end(holder);
      const leader = await trio.leader();
      await trio.until(leader, holder.nodeId, status);
      expect((await viewAt(leader.url, status))?.holder?.freeInMs).toBeGreaterThan(LONG.ttlMs - LIMIT_MS);
    },
    LIMIT_MS,
  );

  test(
    'a fenced lease passes on when its holder only refuses connections, but not to a caller that checks no token',
    async () => {
      const [a, b] = await Promise.all([member('fenced-a'), member('fenced-b')]);
      const first = await a.lease('fenced', { ...LONG, fenced: true });
      const waiting = b.lease('fenced', { ...LONG, fenced: true });
      a.stop();
      const second = await waiting;
      expect(second.token).toBeGreaterThan(first.token);
      await second.release();
      expect(await b.tryLease('fenced')).toBeNull();
    },
    LIMIT_MS,
  );

  test.each(hasAbstractSockets() ? ['linux'] : [])(
    'on %s, the coordinators on its host see a killed holder end, and free only the leases that a crash may free',
    async () => {
      const options = { nodeId: 'killed', service: 'billing', coordinators: trio.urls(), probe: false, logger: false };
      const program = `
        const agent = new (require(${JSON.stringify(AGENT)}).Agent)(${JSON.stringify(options)});
        const terms = ${JSON.stringify(LONG)};
        Promise.all([agent.lease('seen', terms), agent.lease('kept', { ...terms, freeOnCrash: false })]).then(() => console.log('holds'));
        setInterval(() => {}, 1000);`;
      const holder = new TestProcess(process.execPath, ['-e', program]);
      const { url } = await trio.leader();
      try {
        await until('it holds both', () => holder.output.includes('holds'));
        expect((await viewAt(url, 'seen'))?.holder).toMatchObject({ nodeId: 'killed', state: 'held' });
      } finally {
        await holder.kill();
      }
      await until('the first is free', async () => (await viewAt(url, 'seen'))?.last?.cause === 'crashed');
      expect((await viewAt(url, 'kept'))?.holder).toMatchObject({ nodeId: 'killed', state: 'held' });
    },
    LIMIT_MS,
  );

  test(
    'a holder of many leases makes only a few events',
    async () => {
      const agent = await member('many');
      await Promise.all(Array.from({ length: 50 }, (_, at) => agent.lease(`tenant-${at}`, LONG)));
      const all = await listAt((await trio.leader()).url, '?consistency=linearizable');
      const page = await listAt((await trio.leader()).url, '?limit=3&offset=10');
      expect([page.total, page.leases.map(({ name }) => name)]).toEqual([
        all.leases.length,
        all.leases.slice(10, 13).map(({ name }) => name),
      ]);
      await agent.leave();
      const own = () =>
        trio
          .events()
          .filter(isMemberEvent)
          .filter(({ subject }) => subject === 'many');
      const events = await eventually(
        'it has left',
        own,
        (seen) => seen.some(({ data }) => data.to === 'LEFT'),
        LIMIT_MS,
      );
      expect(new Set(events.filter(({ data }) => data.update?.includes('the lease')).map(({ id }) => id)).size).toBe(5);
    },
    LIMIT_MS,
  );

  test(
    'a lease is renewed through changes of the leader, also by an agent that knows only one coordinator',
    async () => {
      const [follower] = trio.others(await trio.leader());
      const lease = await agentAt([follower.url], 'steady').lease('steady', { ttlMs: 15_000 });
      const renewal = () => follower.cluster.leases.table.heldWith(lease.token)?.holding.renewal;
      await trio.handOver();
      await trio.handOver();
      const before = renewal();
      await until('a renewal', () => renewal() !== before, 15_000);
      expect([lease.signal.aborted, renewal()]).toEqual([false, expect.any(Number)]);
      await lease.release();
      expect(await viewAt(follower.url, 'steady')).toMatchObject({ holder: null, last: { cause: 'released' } });
    },
    LIMIT_MS,
  );

  test(
    'a leader that leaves releases only after its function has ended',
    async () => {
      const [a, b] = await Promise.all([member('lead-a'), member('lead-b')]);
      const seen: string[] = [];
      const { url } = await trio.leader();
      const work =
        (who: string) =>
        async ({ signal }: Lease) => {
          seen.push(`${who} begins`);
          await new Promise((resolve) => signal.addEventListener('abort', resolve));
          seen.push(`${who} ends while ${(await viewAt(url, 'leader'))?.holder?.nodeId} holds it`);
        };
      const first = a.lead('leader', work('a'), LONG);
      await until('a leads', () => first.lease !== null);
      const second = b.lead('leader', work('b'), LONG);
      await until('b waits', async () => (await waitsAt(...trio.urls())) > 0);
      await a.leave();
      await until('b leads', () => second.lease !== null);
      expect([seen, first.lease]).toEqual([['a begins', 'a ends while lead-a holds it', 'b begins'], null]);
      await second.stop();
    },
    LIMIT_MS,
  );

  test(
    'of 16 callers of the lock store one wins, and only its owner renews and releases',
    async () => {
      const stores = [
        agentAt(trio.urls(), 'store-a').lockStore(),
        agentAt(trio.urls().toReversed(), 'store-b').lockStore(),
      ] as const;
      const key = `${'🔒'.repeat(494)}<b>/é\n`;
      const tries = await Promise.all(
        Array.from({ length: 16 }, (_, at) => stores[at % 2]!.acquire(key, `o${at}`, LONG.ttlMs)),
      );
      expect(tries.filter(({ acquired }) => acquired)).toHaveLength(1);
      const owner = `o${tries.findIndex(({ acquired }) => acquired)}`;
      const [store, other] = stores;
      expect(await store.acquire(key, owner, 1000)).toEqual({ acquired: false });
      expect([await store.renew(key, 'x', 1000), await store.release(key, 'x')]).toEqual([false, false]);
      expect(await other.renew(key, owner, LONG.ttlMs)).toBe(true);
      // If a slow answer makes the store repeat this, the lock has expired by then. `lease-client.spec.ts` has both results.
      await other.renew(key, owner, 1);
      await until('the shortened lock has expired', async () => (await viewAt(trio.urls()[0]!, key))?.holder === null);
      expect([await store.renew(key, owner, 1000), await store.release(key, owner)]).toEqual([false, false]);
      expect(await store.acquire(key, owner, 30 * 86_400_000)).toMatchObject({ acquired: true });
      expect(await other.release(key, owner)).toBe(true);
    },
    LIMIT_MS,
  );
});

describe('with one coordinator', () => {
  const postSteps = (app: Awaited<ReturnType<typeof start>>, steps: unknown) =>
    app.postTo('/cluster/leases/steps', { service: 'billing', nodeId: 'n1', steps });

  test('a lease outlives a restart of the coordinator', async () => {
    const first = await start();
    const { token } = await agentAt([first.url], 'n1').lease('nightly', LONG);
    await first.postTo('/raft/snapshot', {});
    await first.close();
    const { url } = await start();
    expect(await agentAt([url], 'n2').tryLease('nightly')).toBeNull();
    expect((await viewAt(url, 'nightly'))?.holder).toMatchObject({ nodeId: 'n1', token });
  });

  test(
    'a restore into a new group brings no holder back, pauses grants, and keeps tokens growing',
    async () => {
      const old = await start();
      const { token } = await agentAt([old.url], 'n1').lease('nightly', LONG);
      const { body: snapshot } = await old.json('/raft/snapshot');
      expect(snapshot).toMatchObject({ state: { leases: { lastToken: token } } });
      expect(JSON.stringify(snapshot)).not.toContain('requestId');
      await endAll();
      const app = await start(undefined, { MUSTER_LEASES_PAUSE_MS: '3000', MUSTER_CLUSTER_SECRET: TRIO_SECRET });
      await until('the newest state version', async () => (await listAt(app.url)).hindrance === null);
      const restoredMs = performance.now();
      const headers = { 'content-type': 'application/json', authorization: `Bearer ${TRIO_SECRET}` };
      const body = JSON.stringify({ confirm: 'muster', snapshot });
      expect(await app.json('/raft/restore', { method: 'POST', headers, body })).toMatchObject({ code: 200 });
      const lease = await agentAt([app.url], 'n2').lease('nightly');
      expect(performance.now() - restoredMs).toBeGreaterThan(3000);
      expect(lease.token).toBeGreaterThan(token);
      expect(await viewAt(app.url, 'nightly')).toMatchObject({ holder: { nodeId: 'n2' }, last: null });
    },
    LIMIT_MS,
  );

  test('a batch is answered request by request', async () => {
    const app = await start();
    await agentAt([app.url], 'n1').lease('taken');
    const requests = ['taken', 'free'].map((name) => ({
      service: 'billing',
      nodeId: name,
      steps: [{ kind: 'acquire', name, owner: name, requestId: name, ttlMs: 1000 }],
    }));
    expect(await app.postTo('/cluster/leases/batch', { requests })).toMatchObject({
      body: { answers: [{ results: [{ kind: 'held', nodeId: 'n1' }] }, { results: [{ kind: 'granted' }] }] },
    });
  });

  test("a service's token takes only that service's leases, and no more than the limit", async () => {
    const folder = mkdtempSync(join(tmpdir(), 'muster-leases-'));
    const [rolesFile, token] = [join(folder, 'roles'), 'the-token-of-billing'];
    writeFileSync(rolesFile, `agent,service:billing ${token}\n`);
    const { url } = await start(undefined, {
      MUSTER_ACCESS_ROLES_FILE: rolesFile,
      MUSTER_ACCESS_OPEN_READS: 'true',
      MUSTER_LEASES_PER_SERVICE_MAX: '1',
    });
    const refusal = (text: string) => ({ code: 'LEASE_REFUSED', message: expect.stringContaining(text) });
    await expect(agentAt([url], 'n1').lease('a')).rejects.toMatchObject(refusal('takes a token'));
    await expect(agentAt([url], 'n2', { token, service: 'web' }).lease('a')).rejects.toMatchObject(
      refusal("not one for the service 'web'"),
    );
    const agent = agentAt([url], 'n3', { token });
    await agent.lease('a');
    await expect(agent.tryLease('b')).rejects.toMatchObject(refusal('leases.perServiceMax'));
    expect((await listAt(url, '?service=web')).leases).toEqual([]);
    rmSync(folder, { recursive: true });
  });

  test('waits take no room from other requests, and give theirs back', async () => {
    const app = await start();
    const { token } = await agentAt([app.url], 'n1').lease('a', LONG);
    // Together they are larger than what the bodies of ordinary requests may take.
    const body = JSON.stringify({
      service: 'billing',
      nodeId: 'n2',
      tokens: [token],
      waitMs: LEASE_WAIT_MS_MAX,
    }).padEnd(60_000);
    const giveUp = new AbortController();
    const init = { method: 'POST', headers: { 'content-type': 'application/json' }, body };
    const waits = Array.from({ length: 100 }, () =>
      fetch(`${app.url}/cluster/leases/wait`, { ...init, signal: AbortSignal.any([giveUp.signal]) }).catch(() => null),
    );
    await until('all wait', async () => (await waitsAt(app.url)) === waits.length);
    expect((await app.post({ nodeId: 'n3', service: 'billing' })).code).toBe(200);
    giveUp.abort();
    await until('nothing is held', async () =>
      /^http_bodies_held_bytes\S* 0$/m.test(await (await fetch(`${app.url}/metrics`)).text()),
    );
  });

  test('an invalid step is refused by its field, and a wait ends with its caller', async () => {
    const app = await start();
    expect(await postSteps(app, [{ kind: 'renew', name: 'a', owner: 'o', ttlMs: 0 }])).toMatchObject({
      code: 400,
      body: { code: 'LEASE_INVALID', message: expect.stringContaining('ttlMs') },
    });
    await agentAt([app.url], 'n1').lease('a');
    const giveUp = new AbortController();
    const waiting = agentAt([app.url], 'n2').lease('a', { signal: giveUp.signal });
    await until('it waits', async () => (await waitsAt(app.url)) === 1);
    giveUp.abort(new Error('enough'));
    await expect(waiting).rejects.toThrow('enough');
    await until('the wait has ended', async () => (await waitsAt(app.url)) === 0, 5000);
  });
});
