import { Cable, eventually, failureOf, until } from '@muster/testing';
import { Redis } from 'ioredis';
import { sharedStoreContract } from '../../testing/shared-store-contract.js';
import { openStore } from '../open-store.js';

const url = process.env['REDIS_URL'];

if (url === undefined || url === '') {
  test.todo('a shared store keeps its contract on Redis (set REDIS_URL=redis://host:port to run it)');
} else {
  sharedStoreContract('Redis', () => url);

  test('Redis is left with nothing of what expired once others write', async () => {
    const namespace = `sweep-${process.pid}`;
    const store = await openStore({ url, namespace });
    const redis = new Redis(url);
    for (const key of ['a', 'b', 'c']) await store.put(key, 'x', { ttlMs: 20 });
    await eventually(
      'only the writer’s own key is left',
      async () => {
        await store.put('d', 'x');
        return redis.zrange(`muster:{${namespace}}:keys`, '0', '-1');
      },
      (keys) => keys.join() === 'd',
    );
    expect((await redis.keys(`muster:{${namespace}}:*`)).toSorted()).toEqual([
      `muster:{${namespace}}:entry:d`,
      `muster:{${namespace}}:keys`,
    ]);
    await store.delete('d');
    expect(await redis.keys(`muster:{${namespace}}:*`)).toEqual([]);
    await Promise.all([store.close(), redis.quit()]);
  });

  test('while Redis is cut off everything fails at once, and goes on after its return', async () => {
    const cable = new Cable(new URL(url), 6379);
    await cable.mend();
    // The time limit is longer than a test may take, so a call that waits for it fails the test.
    const store = await openStore({ url: `redis://127.0.0.1:${cable.port}`, namespace: 'cut', timeoutMs: 600_000 });
    try {
      await store.put('a', '1');
      cable.cut();
      await eventually('the cut is noticed', () => failureOf(store.get('a')), Boolean);
      const errors = await Promise.all(Array.from({ length: 50 }, () => failureOf(store.put('a', '2'))));
      for (const error of errors) expect(error).toMatchObject({ code: 'STORE_UNAVAILABLE', retriable: true });
      await cable.mend();
      await eventually(
        'it answers again',
        () => store.get('a').catch(() => undefined),
        (held) => held?.value === '1',
      );
    } finally {
      await store.close();
      cable.cut();
    }
  });

  test('a connection that falls silent fails at the time limit, and is replaced', async () => {
    const cable = new Cable(new URL(url), 6379);
    await cable.mend();
    const store = await openStore({ url: `redis://127.0.0.1:${cable.port}`, namespace: 'hushed', timeoutMs: 300 });
    try {
      // A busy machine may make any call miss so short a limit.
      await until('it is written', () =>
        store.put('a', '1').then(
          () => true,
          () => false,
        ),
      );
      cable.hush();
      expect(await failureOf(store.get('a'))).toMatchObject({ code: 'STORE_UNAVAILABLE' });
      await eventually('a new connection is made', () => store.get('a').catch(() => undefined), Boolean);
    } finally {
      await store.close();
      cable.cut();
    }
  });
}

test('a Redis that never answered is named with the reason', async () => {
  const store = await openStore({ url: 'redis://:secret@127.0.0.1:1/3', namespace: 'none' });
  const error = await failureOf(store.ping());
  expect(error?.message).toBe('the shared store at 127.0.0.1:1 is away: connect ECONNREFUSED 127.0.0.1:1');
  await store.close();
});
