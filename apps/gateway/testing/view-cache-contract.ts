/** What every view cache must do; the same tests run on each adapter. */
import type { Logger } from '@muster/contracts';
import { memberOf, statusOf } from './members.js';
import { silentLogger } from './silent-logger.js';
import type { SavedView, ViewCache } from '../src/view/view-cache.js';

export interface CacheUnderTest {
  /** Opens the cache of a cluster; the same storage for the same name. */
  open(cluster: string, logger?: Logger): Promise<ViewCache>;
  /** Reads the stored text of the cluster's view. */
  read(cluster: string): Promise<string | null>;
  /** Overwrites that text. */
  write(cluster: string, body: string): Promise<void>;
}

const viewAt = (asOfUnixMs: number): SavedView => ({
  v: 1,
  asOfUnixMs,
  status: statusOf(memberOf(`node-${asOfUnixMs}`, { reasonFacts: { kind: 'text', text: 'for a test' } })),
});

export function viewCacheContract(name: string, underTest: () => CacheUnderTest): void {
  describe(`view cache: ${name}`, () => {
    const open: ViewCache[] = [];
    let cluster = '';
    beforeEach(() => {
      cluster = `test-${process.pid}-${Math.random().toString(36).slice(2)}`;
    });
    afterEach(async () => {
      for (const cache of open.splice(0)) await cache.close();
    });
    async function opened(name = cluster): Promise<ViewCache> {
      const cache = await underTest().open(name);
      open.push(cache);
      return cache;
    }

    test('nothing was saved, nothing is loaded', async () => {
      expect(await (await opened()).load()).toBeNull();
    });

    test('a saved view comes back whole after a restart', async () => {
      const first = await opened();
      await first.save(viewAt(1000));
      await first.close();
      expect(await (await opened()).load()).toEqual(viewAt(1000));
    });

    test.each([0, 1, 1001])('a view of %i members is stored as plain JSON text', async (count) => {
      const members = Array.from({ length: count }, (_, at) => memberOf(`node-${at}`, { tags: { city: 'Łódź 🏭' } }));
      const view: SavedView = { v: 1, asOfUnixMs: 1000, status: statusOf(...members) };
      await (await opened()).save(view);
      const text = await underTest().read(cluster);
      expect(text).toMatch(/^\{"v":1,/);
      expect(JSON.parse(text ?? '')).toEqual(view);
    });

    test('of two gateways that save, the newer view stays, whoever comes last', async () => {
      const [one, other] = [await opened(), await opened()];
      await one.save(viewAt(2000));
      await other.save(viewAt(1000));
      expect(await one.load()).toEqual(viewAt(2000));
      await other.save(viewAt(3000));
      expect(await one.load()).toEqual(viewAt(3000));
    });

    test('clusters do not see each other', async () => {
      await (await opened()).save(viewAt(1000));
      expect(await (await opened(`${cluster}-other`)).load()).toBeNull();
    });

    test('what this build cannot read counts as nothing and is written over', async () => {
      const cache = await opened();
      await cache.save(viewAt(1000));
      await underTest().write(cluster, '{"v":"?"}');
      expect(await cache.load()).toBeNull();
      await cache.save(viewAt(2000));
      expect(await cache.load()).toEqual(viewAt(2000));
    });

    test('a view of a later release stays as it is, this one keeps its own beside it, and says so', async () => {
      const said: string[] = [];
      const cache = await underTest().open(cluster, { ...silentLogger, warn: (_facts, text) => void said.push(text) });
      open.push(cache);
      await cache.save(viewAt(1000));
      const later = '{"v":2,"asOfUnixMs":1,"members":[]}';
      await underTest().write(cluster, later);
      await cache.save(viewAt(2000));
      expect(await cache.load()).toEqual(viewAt(2000));
      expect(await underTest().read(cluster)).toBe(later);
      expect(said).toEqual([
        expect.stringMatching(/has a view of format 2, and this release reads format 1: it stays as it is/),
      ]);
    });

    test('closing twice is harmless', async () => {
      const cache = await opened();
      await cache.close();
      await cache.close();
    });
  });
}
