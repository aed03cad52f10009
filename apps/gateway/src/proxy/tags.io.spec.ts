/** Routes that choose members by their tags. */
import type { MemberStatusView } from '@muster/contracts';
import { memberOf } from '../../testing/members.js';
import { ProxyUnderTest } from '../../testing/proxy-under-test.js';
import { says, Upstream } from '../../testing/upstream.js';
import { readRoutes } from '../routes/routes-file.js';

const ROUTES = `
routes:
  - { prefix: /new, service: shop, allow: anyone, tags: { version: 2 } }
  - { prefix: /none, service: shop, allow: anyone, tags: { version: 3 } }
  - prefix: /canary
    service: shop
    allow: anyone
    split:
      - { tags: { version: 1 }, weight: 10 }
      - { tags: { version: 2 }, weight: 90 }
`;
const open: (() => Promise<void>)[] = [];
afterEach(async () => {
  for (const close of open.splice(0)) await close();
});

/** `ofNewest`: further fields of the member with version 2. */
async function shop(ofNewest: Partial<MemberStatusView> = {}) {
  const versions = ['1', '1', '2'];
  const upstreams = await Promise.all(versions.map((version) => Upstream.start(says(version))));
  const members = upstreams.map(({ url }, at) =>
    memberOf(`shop-${at}`, {
      service: 'shop',
      httpUrl: url,
      tags: { version: versions[at] ?? '', expose: 'true' },
      ...(at === 2 && ofNewest),
    }),
  );
  const read = readRoutes(ROUTES);
  if (read.kind === 'unreadable') throw new Error(read.problems.join('; '));
  const proxy = await ProxyUnderTest.start(members, {}, { routes: read.routes });
  open.push(() => proxy.close(), ...upstreams.map((upstream) => () => upstream.kill()));
  const count = async (path: string, requests: number): Promise<Record<string, number>> => {
    const counts: Record<string, number> = {};
    for (let request = 0; request < requests; request++) {
      const version = (await proxy.ask(path)).body.toString();
      counts[version] = (counts[version] ?? 0) + 1;
    }
    return counts;
  };
  return { proxy, upstreams, count };
}

test('a route with tags never leaves them, not even when its members fail', async () => {
  const { proxy, upstreams, count } = await shop();
  expect(await count('/new', 20)).toEqual({ 2: 20 });
  const none = await proxy.ask('/none');
  expect([none.status, none.body.toString()]).toEqual([503, expect.stringContaining("'shop' with version=3")]);
  await upstreams[2]?.kill();
  expect((await proxy.ask('/new')).status).toBeGreaterThanOrEqual(502);
});

test('a split follows the weights, and the other groups take over from one that fails', async () => {
  const { upstreams, count } = await shop();
  // 270, with a standard deviation of 5.
  expect(Math.abs(((await count('/canary', 300))['2'] ?? 0) - 270)).toBeLessThan(29);
  await upstreams[2]?.kill();
  expect(await count('/canary', 5)).toEqual({ 1: 5 });
});

test('an excluded member gets no request, not even when all others fail', async () => {
  const { proxy, upstreams, count } = await shop({ excluded: { cause: 'environment', detail: '' } });
  expect(await count('/canary', 20)).toEqual({ 1: 20 });
  for (const upstream of upstreams.slice(0, 2)) await upstream.kill();
  for (const path of ['/canary', '/new']) expect((await proxy.ask(path)).status).toBeGreaterThanOrEqual(502);
});
