import { mkdtempSync, rmSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { openStore, type SharedStore } from '@muster/shared-store';
import { eventually, failureOf } from '@muster/testing';
import { hasRedis, OwnRedis } from '../testing/own-redis.js';
import { Sessions, type SessionsOptions } from './sessions.js';

const ADA = { user: 'ada', claims: { role: 'operator' } };

if (hasRedis)
  describe('while Redis is away', () => {
    outage();
  });
else test.todo('sessions outlive a Redis that is killed (install redis-server to run it)');

function outage(): void {
  let redis: OwnRedis;
  let folder: string;
  const opened: { close(): Promise<void> }[] = [];
  beforeEach(async () => {
    redis = await OwnRedis.start();
    folder = mkdtempSync(join(tmpdir(), 'muster-outage-'));
  });
  afterEach(async () => {
    await Promise.all(opened.splice(0).map((one) => one.close()));
    await redis.remove();
    rmSync(folder, { recursive: true, force: true });
  });
  const storeAt = async (url: string, namespace: string): Promise<SharedStore> => {
    const store = await openStore({ url, namespace });
    opened.push(store);
    return store;
  };
  const gateway = async (options: Partial<SessionsOptions> = {}): Promise<Sessions> => {
    const sessions = new Sessions({ store: await storeAt(redis.url, 'sessions'), ...options });
    await sessions.start();
    opened.push(sessions);
    return sessions;
  };

  test('who is signed in stays so, also at a gateway that never saw him, and nobody new gets in', async () => {
    const [one, two] = [await gateway(), await gateway()];
    const { token } = await one.signIn({ ...ADA, data: { cart: 3 } });
    await redis.kill();
    expect((await one.read(token))?.session).toMatchObject({ ...ADA, data: { cart: 3 }, isConfirmed: false });
    expect((await two.read(token))?.session).toMatchObject({ ...ADA, data: {}, isConfirmed: false });
    expect(await failureOf(one.signIn(ADA))).toMatchObject({ code: 'STORE_UNAVAILABLE' });
    expect(await failureOf(one.change(token, { cart: 4 }))).toMatchObject({ code: 'STORE_UNAVAILABLE' });
    await redis.start();
    await eventually(
      'it is confirmed again',
      () => two.read(token).catch(() => null),
      (found) => found?.session.isConfirmed === true,
    );
    expect((await two.read(token))?.session.data).toEqual({ cart: 3 });
  });

  test('a gateway that was started before Redis gives proofs from the first sign-in on', async () => {
    await redis.kill();
    const one = await gateway();
    await redis.start();
    const two = await gateway();
    const signIn = (): Promise<string | null> =>
      one.signIn(ADA).then(
        ({ token }) => token,
        () => null,
      );
    const token = (await eventually('Redis is noticed', signIn, Boolean)) ?? '';
    await redis.kill();
    expect((await two.read(token))?.session.user).toBe('ada');
  });

  test('a proof is worth nothing when it is changed, moved to another id, or old', async () => {
    let nowUnixMs = Date.now();
    const [one, two] = [await gateway(), await gateway({ nowUnixMs: () => nowUnixMs })];
    const [ada, bob] = [await one.signIn(ADA), await one.signIn({ user: 'bob' })];
    await redis.kill();
    const [id = '', payload = '', key = '', mac = ''] = ada.token.split('.');
    const [otherId = ''] = bob.token.split('.');
    const root = Buffer.from(JSON.stringify(['root', {}, 0, 9e15, 9e15])).toString('base64url');
    for (const forged of [
      id,
      `${id}.`,
      `${id}.${root}.${key}.${mac}`,
      `${otherId}.${payload}.${key}.${mac}`,
      `${id}.${payload}.${key}.`,
      `${id}.${payload}.x.${mac}`,
    ])
      expect(await failureOf(two.read(forged))).toMatchObject({ code: 'STORE_UNAVAILABLE' });
    expect((await two.read(ada.token))?.session.user).toBe('ada');
    nowUnixMs += 960_000;
    expect(await failureOf(two.read(ada.token))).toMatchObject({ code: 'STORE_UNAVAILABLE' });
  });

  test('a sign-out holds at once, and reaches Redis after its return, even past a restart of the gateway', async () => {
    const journalled = async (): Promise<Sessions> =>
      gateway({ journal: await storeAt(`sqlite:${join(folder, 'ends.db')}`, 'ends') });
    const [one, two] = [await journalled(), await gateway()];
    const { token } = await one.signIn(ADA);
    await redis.kill();
    await one.end(token);
    expect(await one.read(token)).toBeNull();
    await one.close();
    const restarted = await journalled();
    expect(await restarted.read(token)).toBeNull();
    await redis.start();
    await eventually(
      'the other gateway knows it',
      () => two.read(token).catch(() => 'away'),
      (found) => found === null,
      30_000,
    );
  });

  test('a sign-out that Redis forgot in its fall is delivered again', async () => {
    const one = await gateway();
    const { token } = await one.signIn(ADA);
    const store = await storeAt(redis.url, 'sessions');
    const [entry] = (await store.list('of/')).entries;
    const { key, value } = entry ?? { key: '', value: '' };
    await one.end(token);
    // What a Redis that lost its last second looks like.
    await store.put(key, value, { expected: null, ttlMs: 60_000 });
    expect(await (await gateway()).read(token)).not.toBeNull();
    await eventually(
      'it is gone for good',
      () => store.get(key),
      (held) => held === undefined,
      30_000,
    );
  });

  test('a full Redis keeps who is signed in, takes sign-outs, and says why nobody gets in', async () => {
    const [one, two] = [await gateway(), await gateway()];
    const [ada, bob] = [await one.signIn(ADA), await one.signIn({ user: 'bob' })];
    await redis.kill();
    await redis.start('--maxmemory', '1');
    await eventually(
      'it reads again',
      () => one.read(ada.token),
      (found) => found?.session.isConfirmed === true,
    );
    await eventually(
      'the other does',
      () => two.read(ada.token),
      (found) => found?.session.isConfirmed === true,
    );
    expect((await failureOf(one.signIn(ADA)))?.message).toContain('maxmemory');
    expect((await two.read(ada.token))?.session).toMatchObject({ user: 'ada', isConfirmed: true });
    await two.end(bob.token);
    expect(await one.read(bob.token)).toBeNull();
  });
}
