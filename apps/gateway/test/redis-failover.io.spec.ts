/** A Redis that is full, and one whose primary is killed, while members beat, sessions are written and people are signed in. */
import { Sessions } from '@muster/sessions';
import { openStore, type SharedStore } from '@muster/shared-store';
import { RedisGroup, whyNoRedisGroup } from '@muster/test-servers';
import { eventually, failureOf, until } from '@muster/testing';
import { type BackendGateway, backendGateway, BeatingMember, TIMEOUT_MS } from '../testing/backend-gateways.js';

const WRITES = 200;
const LIMIT_MS = 120_000;
const BOB = { user: 'bob', claims: {} };
const missing = whyNoRedisGroup();

/** Writes sequentially until stopped. Only confirmed writes must survive. */
class Writer {
  readonly confirmed: string[] = [];
  private isOver = false;
  private readonly work: Promise<void>;

  constructor(private readonly store: SharedStore) {
    this.work = this.write();
  }

  async stop(): Promise<void> {
    this.isOver = true;
    await this.work;
  }

  private async write(): Promise<void> {
    for (let at = 0; !this.isOver; at++) {
      const put = (): Promise<boolean> =>
        this.store.put(`key-${at}`, 'x').then(
          () => true,
          () => false,
        );
      if (await eventually('a write is confirmed', put, (isPut) => isPut || this.isOver, LIMIT_MS))
        this.confirmed.push(`key-${at}`);
    }
  }
}

if (missing !== null) test.todo(`a failover of Redis costs nobody his session, and no member its place (${missing})`);
else
  describe('with a Redis behind Sentinels', () => {
    survives();
  });

function survives(): void {
  const closers: (() => unknown)[] = [];
  let redis: RedisGroup;
  let gateways: readonly BackendGateway[];
  let store: SharedStore;
  let sessions: Sessions;
  let token: string;
  beforeAll(async () => {
    redis = await RedisGroup.start();
    closers.push(() => redis.stop());
    const open = (nodeId: string) => backendGateway(redis.url, `failover-${process.pid}`, nodeId);
    gateways = [await open('gateway-1'), await open('gateway-2')];
    for (const { view } of gateways) closers.push(() => view.close());
    const views = gateways.map(({ view }) => view);
    for (const nodeId of ['a', 'b']) {
      const member = new BeatingMember(nodeId, views);
      closers.push(() => member.kill());
    }
    store = await openStore({ url: redis.url, namespace: 'sessions' });
    sessions = new Sessions({ store });
    await sessions.start();
    closers.push(
      () => store.close(),
      () => sessions.close(),
    );
    for (const view of views) await until('b is HEALTHY', () => view.member('b')?.status === 'HEALTHY');
    ({ token } = await sessions.signIn({ user: 'ada', claims: {} }));
  }, LIMIT_MS);
  afterAll(async () => {
    for (const close of closers.toReversed()) await close();
  }, LIMIT_MS);

  const isSignedIn = async (): Promise<boolean> => (await sessions.read(token))?.session.user === 'ada';
  const haveQuorum = async (hasQuorum: boolean): Promise<void> => {
    for (const { view } of gateways)
      await until(`hasQuorum is ${hasQuorum}`, () => view.status()?.hasQuorum === hasQuorum);
  };
  const wasAnybodyDown = (): boolean =>
    gateways.some(({ view }) =>
      view.members
        .changesAfter(0, Number.MAX_SAFE_INTEGER)
        .some((change) => change.kind === 'transition' && change.member.status === 'DOWN'),
    );

  test(
    'one that is full takes nothing new, and costs nobody his session and no member its place',
    async () => {
      await redis.fill(true);
      const fullMs = performance.now();
      const [one] = gateways;
      const action = { nodeId: 'a', kind: 'cordon', reason: { kind: 'text', text: '' } as const } as const;
      for (const work of [() => one!.view.applyAction(action), () => sessions.signIn(BOB)])
        expect((await failureOf(work())).message).toMatch(/maxmemory/);
      let wasSignedIn = true;
      await until('that was a trial', async () => {
        wasSignedIn &&= await isSignedIn();
        return performance.now() - fullMs > 2 * TIMEOUT_MS;
      });
      expect(wasSignedIn).toBe(true);
      await redis.fill(false);
      await haveQuorum(true);
      expect(wasAnybodyDown()).toBe(false);
      await sessions.signIn(BOB);
    },
    LIMIT_MS,
  );

  test(
    'a failover loses nothing that was replicated, signs nobody out, and takes no member for dead',
    async () => {
      const writer = new Writer(store);
      await until('much is written', () => writer.confirmed.length >= WRITES);
      const before = [...writer.confirmed];
      await redis.replicated();

      await redis.killPrimary();
      const killedMs = performance.now();
      let wasSignedIn = true;
      await until('the replica takes writes', async () => {
        wasSignedIn &&= await isSignedIn();
        return writer.confirmed.length > before.length && (await redis.isReplicaPrimary());
      });
      // The outage must outlast the DOWN timeout, or the test proves nothing.
      expect(performance.now() - killedMs).toBeGreaterThan(TIMEOUT_MS);
      expect(wasSignedIn).toBe(true);
      await haveQuorum(true);
      await until(
        'the session is confirmed again',
        async () => (await sessions.read(token))?.session.isConfirmed === true,
      );
      await writer.stop();
      for (const key of before) expect(await store.get(key)).toBeDefined();
      expect(wasAnybodyDown()).toBe(false);
    },
    LIMIT_MS,
  );
}
