import { mkdtempSync, readFileSync, rmSync } from 'node:fs';
import { once } from 'node:events';
import type { AddressInfo } from 'node:net';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { createServer, getCACertificates, setDefaultCACertificates } from 'node:tls';
import { RedisCluster, whyNoRedisGroup } from '@muster/test-servers';
import { eventually, failureOf, TestAuthority } from '@muster/testing';
import { openTestStore, sharedStoreContract } from '../../testing/shared-store-contract.js';
import { openStore } from '../open-store.js';

test('a server that routes by name is told the name', async () => {
  const names: string[] = [];
  const server = createServer({ SNICallback: (name, done) => (names.push(name), done(new Error('no such name'))) });
  await once(server.listen(0, 'localhost'), 'listening');
  const store = await openStore({
    url: `rediss://localhost:${(server.address() as AddressInfo).port}`,
    namespace: 'a',
  });
  await failureOf(store.ping());
  await store.close();
  server.close();
  expect(names[0]).toBe('localhost');
});

const missing = whyNoRedisGroup();
if (missing !== null) test.todo(`a shared store works on a Redis Cluster (${missing})`);
else
  describe('a cluster with TLS, whose certificate has a name while its nodes announce addresses', () => {
    const folder = mkdtempSync(join(tmpdir(), 'muster-redis-tls-'));
    const trusted = getCACertificates();
    let cluster: RedisCluster;
    beforeAll(async () => {
      const authority = await TestAuthority.create(folder);
      setDefaultCACertificates([readFileSync(authority.caFile, 'utf8')]);
      const certificate = await authority.issue('redis', 'redis', 'DNS:localhost');
      cluster = await RedisCluster.start({ ...certificate, caFile: authority.caFile });
    }, 120_000);
    afterAll(async () => {
      setDefaultCACertificates(trusted);
      await cluster?.stop();
      rmSync(folder, { recursive: true, force: true });
    });

    sharedStoreContract('Redis Cluster', () => `${cluster.url(cluster.ports[4])}/1`);

    test('the store goes on when the node in its URL, which holds its keys, is killed', async () => {
      const port = await cluster.primaryOf('muster:{failover}:keys');
      const store = await openTestStore(cluster.url(port), 'failover');
      const others = `${cluster.url(port)}?nodes=${cluster.ports.map((other) => `localhost:${other}`).join()}`;
      const later = await openTestStore(others, 'failover');
      try {
        await store.put('a', '1');
        await cluster.kill(port);
        expect(await failureOf(store.put('b', '2'))).toMatchObject({ code: 'STORE_UNAVAILABLE' });
        await eventually('the replica takes over', () => store.put('b', '2').catch(() => undefined), Boolean, 30_000);
        const read = () => later.get('a').catch(() => undefined);
        expect(await eventually('other nodes are asked', read, Boolean)).toMatchObject({ value: '1' });
      } finally {
        await Promise.all([store.close(), later.close()]);
      }
    }, 90_000);
  });
