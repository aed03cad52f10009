/** What sessions promise on every store. `two` is another process on the same store. */
import { eventually, failureOf } from '@muster/testing';
import { openStore, type SharedStore } from '@muster/shared-store';
import { type Changes, Sessions, type SessionsOptions } from '../src/index.js';

type Options = Omit<SessionsOptions, 'store'>;

export function sessionsContract(name: string, url: string): void {
  describe(`sessions on ${name}`, () => {
    const opened: { close(): Promise<void> }[] = [];
    let namespace: string;
    const sessionsWith = async (options: Options = {}): Promise<Sessions> => {
      const store: SharedStore = await openStore({ url, namespace, timeoutMs: 10_000 });
      const sessions = new Sessions({ store, ...options });
      await sessions.start();
      opened.push(store, sessions);
      return sessions;
    };
    const both = (options?: Options): Promise<[Sessions, Sessions]> =>
      Promise.all([sessionsWith(options), sessionsWith(options)]);
    beforeEach(() => {
      namespace = `sessions-${process.pid}-${Math.random()}`;
    });
    afterEach(async () => {
      await Promise.all(opened.splice(0).map((one) => one.close()));
    });

    livesContract(both);
    writesContract(both);
  });
}

type Both = (options?: Options) => Promise<[Sessions, Sessions]>;
const ADA = { user: 'ada', claims: { role: 'operator' } };

function livesContract(both: Both): void {
  test('B3: who signs in at one gateway is signed in at the other, and signed out at both', async () => {
    const [one, two] = await both();
    const { token } = await one.signIn(ADA);
    expect((await two.read(token))?.session).toMatchObject({ ...ADA, data: {}, isConfirmed: true });
    await two.end(token);
    expect(await one.read(token)).toBeNull();
    expect((await failureOf(one.change(token, { late: 1 })))?.message).toContain('sign in again');
    expect(await two.read(token)).toBeNull();
  });

  test('a sign-in gives a new id and ends the session before it', async () => {
    const [one, two] = await both();
    const before = await one.signIn(ADA);
    const after = await one.signIn({ user: 'bob' }, before.token);
    expect(await two.read(before.token)).toBeNull();
    expect((await two.read(after.token))?.session.user).toBe('bob');
  });

  test('a session lives on while it is used, and ends when nobody does', async () => {
    const [one, two] = await both({ idleMs: 1500 });
    const [used, unused] = [await one.signIn(ADA), await one.signIn(ADA)];
    await eventually(
      'the unused one ends, although it is checked',
      async () => [
        await two.read(used.token),
        (await two.of('ada')).length,
        await two.read(unused.token, { isUse: false }),
      ],
      ([, left]) => left === 1,
    );
    expect(await two.read(used.token)).not.toBeNull();
    expect(await two.read(unused.token)).toBeNull();
  });

  test('however much it is used, it ends at last', async () => {
    let nowUnixMs = Date.now();
    const [one] = await both({ idleMs: 60_000, absoluteMs: 120_000, nowUnixMs: () => nowUnixMs });
    const { token } = await one.signIn(ADA);
    nowUnixMs += 119_000;
    expect((await one.read(token))?.session.expiresUnixMs).toBe(nowUnixMs + 1000);
    nowUnixMs += 1001;
    expect(await one.read(token)).toBeNull();
  });

  test('the sessions of a user are listed and ended, and those of others are not', async () => {
    const [one, two] = await both();
    const [first, second, other] = [await one.signIn(ADA), await two.signIn(ADA), await one.signIn({ user: 'ad' })];
    expect(await two.of('ada')).toHaveLength(2);
    expect(await two.count()).toBe(3);
    expect(await two.endAll('ada', second.token)).toBe(1);
    expect(await one.read(first.token)).toBeNull();
    expect(await one.read(second.token)).not.toBeNull();
    const [handle = ''] = (await two.of('ada')).map((session) => session.handle);
    expect((await failureOf(two.endOne('ad', handle)))?.message).toContain('ended');
    await two.endOne('ada', handle);
    expect(await one.of('ada')).toEqual([]);
    expect(await one.read(other.token)).not.toBeNull();
  });

  test('a user has no more sessions than allowed: the oldest go', async () => {
    const [one, two] = await both({ perUserMax: 2 });
    const tokens: string[] = [];
    for (let i = 0; i < 4; i++) {
      const { token, session } = await one.signIn(ADA);
      tokens.push(token);
      await eventually(
        'the next one is younger',
        async () => Date.now(),
        (now) => now > session.startedUnixMs,
      );
    }
    const left = await Promise.all(tokens.map((token) => two.read(token)));
    expect(left.map((found) => found !== null)).toEqual([false, false, true, true]);
  });

  test('what is no token of ours is nobody, whatever it is made of', async () => {
    const [one, two] = await both();
    const { token } = await one.signIn(ADA);
    const [id = ''] = token.split('.');
    const forged = `${id.slice(0, -1)}${id.endsWith('A') ? 'B' : 'A'}`;
    for (const other of [
      undefined,
      '',
      'x',
      forged,
      `${id}x`,
      '../../x',
      '%00',
      `${id} `,
      'é'.repeat(48),
      'x'.repeat(99_999),
    ])
      expect(await two.read(other)).toBeNull();
    expect(await two.read(id)).not.toBeNull();
  });
}

function writesContract(both: Both): void {
  test('parallel changes of one session lose nothing, by key and by sum', async () => {
    const [one, two] = await both();
    const { token } = await one.signIn({ ...ADA, data: { sum: 0, kept: 'x' } });
    await Promise.all(
      Array.from({ length: 200 }, async (_, i) => {
        const at = i % 2 === 0 ? one : two;
        await at.change(token, { [`key${i}`]: i });
        await at.change(token, ({ sum }) => ({ sum: Number(sum) + 1 }));
      }),
    );
    const data = (await one.read(token))?.session.data ?? {};
    expect(data).toMatchObject({ sum: 200, kept: 'x', key0: 0, key199: 199 });
    expect(Object.keys(data)).toHaveLength(202);
    await two.change(token, { kept: undefined });
    expect((await one.read(token))?.session.data).not.toHaveProperty('kept');
  });

  test('changes under way do not bring back a session that is signed out', async () => {
    const [one, two] = await both();
    const { token } = await one.signIn(ADA);
    const changes = Array.from({ length: 50 }, (_, i) => one.change(token, { i }).catch(() => null));
    await two.end(token);
    await Promise.all(changes);
    expect(await one.read(token)).toBeNull();
    expect(await one.of('ada')).toEqual([]);
  });

  test('a session that grows too large is refused, and others that change it at once are not', async () => {
    const [one] = await both({ bytesMax: 1000 });
    const { token } = await one.signIn(ADA);
    const [small, large, after] = await Promise.allSettled([
      one.change(token, { a: 1 }),
      one.change(token, { b: 'x'.repeat(1000) }),
      one.change(token, { c: 3 }),
    ]);
    expect([small.status, large.status, after.status]).toEqual(['fulfilled', 'rejected', 'fulfilled']);
    expect((await one.read(token))?.session.data).toEqual({ a: 1, c: 3 });
  });

  test('keys that mean something to JavaScript are keys like others', async () => {
    const [one, two] = await both();
    const { token } = await one.signIn(ADA);
    await one.change(token, JSON.parse('{"__proto__":{"role":"x"},"constructor":1}') as Changes);
    const data = (await two.read(token))?.session.data ?? {};
    expect(Object.keys(data).toSorted()).toEqual(['__proto__', 'constructor']);
    expect(data['role']).toBeUndefined();
  });
}
