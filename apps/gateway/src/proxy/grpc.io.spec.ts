/** Calls of `@grpc/grpc-js` through the proxy, to members of the same library. */
import { once } from 'node:events';
import { constants, createServer } from 'node:http2';
import type { AddressInfo } from 'node:net';
import { promisify } from 'node:util';
import * as grpc from '@grpc/grpc-js';
import type { MemberStatusView } from '@muster/contracts';
import { freePort, until } from '@muster/testing';
import { type Fronted, startFronted } from '../../testing/fronted-proxy.js';
import { GrpcCaller, GrpcMember } from '../../testing/grpc-member.js';
import { memberOf } from '../../testing/members.js';
import { says, Upstream } from '../../testing/upstream.js';
import type { Route } from '../routes/route.js';

const opened: (() => unknown)[] = [];
afterEach(async () => {
  for (const close of opened.splice(0).toReversed()) await close();
});

const ROUTE: Route = { prefix: '/shop.Prices', target: '/', service: 'prices', allow: 'anyone' };
const listed = (name: string, port: number, facts: Partial<MemberStatusView> = {}): MemberStatusView =>
  memberOf(name, { service: 'prices', ...facts, tags: { 'rpc-url': `tcp://127.0.0.1:${port}`, ...facts.tags } });

async function member(name: string, options?: grpc.ServerOptions): Promise<GrpcMember> {
  const started = await GrpcMember.start(name, options);
  opened.push(() => started.server.forceShutdown());
  return started;
}

async function gateway(members: readonly MemberStatusView[], route: Partial<Route> = {}, more: Partial<Fronted> = {}) {
  const fronted = await startFronted(members, { routes: [{ ...ROUTE, ...route }], ...more });
  const caller = new GrpcCaller(fronted.port);
  opened.push(
    () => fronted.close(),
    () => caller.client.close(),
  );
  return { ...fronted, caller };
}

async function single(route: Partial<Route> = {}, more: Partial<Fronted> = {}) {
  const only = await member('a');
  return { only, ...(await gateway([listed('a', only.port)], route, more)) };
}

async function fleet(count: number, route: Partial<Route> = {}) {
  const members = await Promise.all(Array.from({ length: count }, (_, at) => member(`m${at}`)));
  const views = members.map(({ port }, at) => listed(`m${at}`, port));
  return { members, first: members[0]!, views, ...(await gateway(views, route)) };
}

async function inTurn(count: number, call: () => Promise<string>): Promise<string[]> {
  const answers: string[] = [];
  for (let at = 0; at < count; at++) answers.push(await call());
  return answers;
}
const failuresIn = (answers: readonly string[]): string[] => answers.filter((answer) => !/^m\d$/.test(answer));
const statusOf = (call: grpc.ClientReadableStream<string>): Promise<grpc.StatusObject> =>
  new Promise((resolve) => call.once('status', resolve));
const metadataOf = (entries: Record<string, string | Buffer>): grpc.Metadata => {
  const metadata = new grpc.Metadata();
  for (const [name, value] of Object.entries(entries)) metadata.add(name, value);
  return metadata;
};

describe('a call passes', () => {
  test('with a member chosen for each call of one connection', async () => {
    const { caller } = await fleet(3);
    const answered = new Set<string>();
    await until('each member has answered', async () => answered.add(await caller.get()).size === 3);
    expect(failuresIn([...answered])).toEqual([]);
  });

  test('with its metadata, headers, trailers and status, and without a forged caller', async () => {
    const { caller, only } = await single();
    let got: Record<string, unknown> = {};
    only.handlers.talk = (call) => {
      got = call.metadata.getMap();
      call.sendMetadata(metadataOf({ shelf: '7' }));
      call.emit('error', {
        code: grpc.status.NOT_FOUND,
        details: 'größe 100%',
        metadata: metadataOf({ 'why-bin': Buffer.of(255) }),
      });
    };
    const call = caller
      .talk(metadataOf({ tenant: 'north', 'key-bin': Buffer.of(0, 200), 'x-muster-user': 'root' }))
      .resume();
    const [[headers], status] = await Promise.all([once(call, 'metadata'), statusOf(call)]);
    expect(got).toMatchObject({ tenant: 'north', 'key-bin': Buffer.of(0, 200), 'x-forwarded-for': '127.0.0.1' });
    expect(got).not.toHaveProperty('x-muster-user');
    expect(headers.getMap()).toMatchObject({ shelf: '7', 'x-muster-node': 'a' });
    expect([status.code, status.details, status.metadata.get('why-bin')]).toEqual([5, 'größe 100%', [Buffer.of(255)]]);
  });

  test('as a stream in either direction, or in both by turns', async () => {
    const { caller, only } = await single();
    only.handlers.watch = (call) =>
      void ['1', '2', '3'].reduce((stream, text) => (stream.write(text), stream), call).end();
    only.handlers.upload = (call, reply) =>
      void call.toArray().then((texts) => reply(null, String(texts.join('').length)));
    expect(await caller.watch().toArray()).toEqual(['1', '2', '3']);
    const uploaded = await new Promise((resolve) => {
      const call = caller.upload((error, length) => resolve(error ?? length));
      for (let at = 0; at < 50; at++) call.write('x'.repeat(100_000));
      call.end();
    });
    expect(uploaded).toBe('5000000');
    const talk = caller.talk();
    for (const text of ['hello', 'again']) {
      talk.write(text);
      expect(await once(talk, 'data')).toEqual([`a ${text}`]);
    }
    expect((await statusOf(talk.end())).code).toBe(grpc.status.OK);
  });

  test('with its deadline, and with its cancellation', async () => {
    const { caller, only } = await single();
    only.handlers.get = (call, reply) => reply(null, String(Number(call.getDeadline()) - Date.now()));
    expect(Number(await caller.get('?', { timeoutMs: 500_000 })) / 500_000).toBeCloseTo(1, 1);
    const cancelled = new Promise(
      (resolve) => (only.handlers.watch = (call) => void call.on('cancelled', () => resolve(true))),
    );
    const watch = caller.watch();
    await until('the member has the stream', () => only.callCount === 2);
    watch.cancel();
    expect(await cancelled).toBe(true);
  });

  test('no faster than its reader takes it', async () => {
    const { caller, only } = await single();
    let writtenCount = 0;
    only.handlers.watch = (call) => {
      const fill = (): void => {
        while (writtenCount < 2000) if ((writtenCount += 1) && !call.write('x'.repeat(50_000))) return;
        call.end();
      };
      call.on('drain', fill);
      fill();
    };
    const watch = caller.watch();
    await once(watch, 'metadata');
    // Other calls on the same two connections pass the stalled one.
    expect(await inTurn(50, () => caller.get())).toEqual(Array(50).fill('a'));
    expect(writtenCount).toBeLessThan(200);
    expect(await watch.reduce((count: number) => count + 1, 0)).toBe(2000);
  });

  test('on a further connection when a member takes only a few calls on each', async () => {
    const narrow = await member('a', { 'grpc.max_concurrent_streams': 2 });
    const { caller } = await gateway([listed('a', narrow.port)]);
    const watches = Array.from({ length: 7 }, () => caller.watch());
    await until('all streams have reached the member', () => narrow.callCount === 7);
    expect(await caller.get()).toBe('a');
    for (const watch of watches) watch.cancel();
  });

  test('only to the group of its route', async () => {
    const [old, canary] = await Promise.all([member('m0'), member('m1')]);
    const members = [listed('m0', old.port), listed('m1', canary.port, { tags: { version: '2' } })];
    const { caller } = await gateway(members, { tags: { version: '2' } });
    expect(new Set(await inTurn(20, () => caller.get()))).toEqual(new Set(['m1']));
  });
});

describe('a member', () => {
  test.each([grpc.status.UNAVAILABLE, grpc.status.INTERNAL])(
    'that answers the status %d loses its calls, and none is repeated',
    async (code) => {
      const { caller, members, first, tested } = await fleet(4);
      first.handlers.get = (_, reply) => reply({ code, details: 'no' });
      await until('it is found', async () => (await caller.get()) && tested.proxy.findings().length > 0);
      const before = members.reduce((sum, { callCount }) => sum + callCount, 0);
      expect(failuresIn(await inTurn(200, () => caller.get())).length).toBeLessThan(10);
      expect(members.reduce((sum, { callCount }) => sum + callCount, 0)).toBe(before + 200);
      expect(tested.proxy.findings()).toMatchObject([{ nodeId: 'm0', why: 'errors' }]);
    },
  );

  test('whose callers are refused, as they are at all others, stays', async () => {
    const { caller, members, tested } = await fleet(3);
    for (const { handlers } of members) handlers.get = (_, reply) => reply({ code: grpc.status.NOT_FOUND });
    await inTurn(100, () => caller.get());
    expect(tested.proxy.findings()).toEqual([]);
  });

  test('is replaced by another one for a status that its route allows to repeat', async () => {
    const { caller, members } = await fleet(3, { idempotent: true, retryOn: [503] });
    for (const [at, { handlers }] of members.entries())
      handlers.get = ({ request }, reply) =>
        at === 0 ? reply({ code: grpc.status.UNAVAILABLE }) : reply(null, request);
    const answers: string[] = [];
    await until('it has had a call', async () => answers.push(await caller.get('m7')) && members[0]!.callCount > 0);
    expect(new Set(answers)).toEqual(new Set(['m7']));
  });

  test('that takes no connection, speaks no gRPC or refuses a call unread costs no call', async () => {
    const [good, web] = [await member('m0'), await Upstream.start(says('web'))];
    good.handlers.get = ({ request }, reply) => reply(null, request);
    let refusedCount = 0;
    const refusing = createServer().on('stream', (stream) => {
      refusedCount += 1;
      stream.on('error', () => {}).close(constants.NGHTTP2_REFUSED_STREAM);
    });
    await once(refusing.listen(0, '127.0.0.1'), 'listening');
    opened.push(
      () => refusing.close(),
      () => web.kill(),
    );
    const ports = [
      good.port,
      await freePort(),
      Number(new URL(web.url).port),
      (refusing.address() as AddressInfo).port,
    ];
    const { caller } = await gateway(ports.map((port, at) => listed(`m${at}`, port)));
    const answers = await Promise.all(Array.from({ length: 60 }, () => caller.get('m7')));
    expect([new Set(answers), refusedCount > 0, good.callCount]).toEqual([new Set(['m7']), true, 60]);
  });

  test('that dies with a call gets it once, and the caller learns that it may have run', async () => {
    const { caller, members } = await fleet(2);
    for (const { handlers, server } of members) handlers.get = () => server.forceShutdown();
    expect(await caller.get()).toMatch(/^UNAVAILABLE: the member gave no answer.*may have acted/);
    expect(members.map(({ callCount }) => callCount).toSorted((a, b) => a - b)).toEqual([0, 1]);
  });

  test('that dies within a stream never lets it look whole', async () => {
    const { caller, only } = await single();
    only.handlers.watch = (call) => void call.write('1');
    const watch = caller.watch().once('data', () => only.server.forceShutdown());
    expect(await statusOf(watch)).toMatchObject({
      code: grpc.status.UNAVAILABLE,
      details: expect.stringContaining('a: '),
    });
  });

  test("that lets a call's deadline pass is blamed, but not for a call that was cancelled early", async () => {
    const { caller, only, tested } = await single();
    await caller.get();
    only.handlers.get = () => undefined;
    const readSilent = (): number | undefined =>
      tested.proxy.currentReport().members.find(({ nodeId }) => nodeId === 'a')?.silent;
    const watch = caller.watch();
    await until('the member has the stream', () => only.callCount === 2);
    watch.cancel();
    await until('the gateway has noticed', () =>
      tested.metric('gateway_requests_total{service="prices",outcome="client-gone"}').then(Boolean),
    );
    expect(readSilent()).toBe(0);
    await until(
      'it is blamed',
      async () => (await caller.get('?', { timeoutMs: 500 })).startsWith('DEADLINE') && readSilent()! > 0,
    );
  });

  test('that is drained and stops gets no new call, and finishes its streams', async () => {
    const { caller, members, views, tested } = await fleet(2);
    const talk = caller.talk();
    talk.write('hello');
    const at = Number(String(await once(talk, 'data'))[1]);
    tested.proxy.update(views.with(at, { ...views[at]!, status: 'LEAVING' }), []);
    const { server } = members[at]!;
    const stopped = promisify(server.tryShutdown.bind(server))();
    expect(new Set(await inTurn(20, () => caller.get()))).toEqual(new Set([`m${1 - at}`]));
    tested.proxy.update(views.toSpliced(at, 1), []);
    talk.write('still');
    expect(await once(talk, 'data')).toEqual([`m${at} still`]);
    expect((await statusOf(talk.end())).code).toBe(grpc.status.OK);
    await stopped;
  });

  test('that gets calls at a port of HTTP/1.1 keeps its ordinary requests', async () => {
    const web = await Upstream.start(says('web'));
    opened.push(() => web.kill());
    const { caller, tested } = await gateway([memberOf('a', { service: 'prices', httpUrl: web.url })]);
    expect(await caller.get()).toMatch(/^UNAVAILABLE: .*does not speak gRPC/);
    expect([tested.ways, String((await tested.ask('/shop.Prices/x')).body)]).toEqual([['a open'], 'web']);
  });
});

describe("the gateway's own refusal is a status", () => {
  test.each<[string, Partial<Route>, Parameters<GrpcCaller['get']>, RegExp]>([
    ['no route', {}, ['?', { path: '/shop.Admin/Wipe' }], /^UNIMPLEMENTED: no route/],
    ['a path of the gateway', {}, ['?', { path: '/cluster/status' }], /^UNIMPLEMENTED: no route/],
    ['a route for all paths that has not asked for gRPC', { prefix: '/' }, [], /^UNIMPLEMENTED: no route/],
    [
      'a method below the path of another service',
      {},
      ['?', { path: '/shop.Prices/shop.Prices/Get' }],
      /^UNIMPLEMENTED: The server/,
    ],
    ['no credential', { allow: 'signed-in' }, [], /^UNAUTHENTICATED: /],
    ['no member', { service: 'nobody' }, [], /^UNAVAILABLE: no member of the service 'nobody'/],
    ['a large message', { bodyBytesMax: 100 }, ['x'.repeat(200)], /^RESOURCE_EXHAUSTED: the body is larger/],
    [
      'large metadata',
      {},
      ['?', { metadata: metadataOf({ note: 'x'.repeat(20_000) }) }],
      /^RESOURCE_EXHAUSTED: .*16 KB/,
    ],
  ])('%s', async (_title, route, call, expected) => {
    expect(await (await single(route)).caller.get(...call)).toMatch(expected);
  });

  test('a route for gRPC alone takes all paths, and no ordinary request', async () => {
    const { caller, tested } = await single({ prefix: '/', grpc: true });
    expect([await caller.get(), (await tested.ask('/admin')).status]).toEqual(['a', 415]);
  });

  test('a stream that is silent for longer than its route allows', async () => {
    const { caller } = await single({ bodyTimeoutMs: 100 }, { limits: { streamAfterMs: 50 } });
    expect(await statusOf(caller.watch().resume())).toMatchObject({ code: grpc.status.DEADLINE_EXCEEDED });
  });
});

test('a gateway that stops lets an open stream finish', async () => {
  const { caller, front } = await single();
  const talk = caller.talk();
  talk.write('hello');
  await once(talk, 'data');
  const closed = front.close();
  await until('new calls are turned away', async () => (await caller.get()).startsWith('UNAVAILABLE'));
  talk.write('still');
  expect(await once(talk, 'data')).toEqual(['a still']);
  expect((await statusOf(talk.end())).code).toBe(grpc.status.OK);
  await closed;
});
