/** Calls by tag, over HTTP and with `@grpc/grpc-js`. */
import * as grpc from '@grpc/grpc-js';
import { until } from '@muster/testing';
import { clientOf, closeAll, clusterOf, later } from '../testing/cluster.js';
import { FakeWatchServer, memberAt } from '../testing/fake-watch-server.js';

const { jest } = import.meta as unknown as { jest: typeof globalThis.jest };

afterEach(closeAll);

const versioned = (urls: readonly string[]) =>
  urls.map((url, at) => memberAt(url, { nodeId: `billing-${at + 1}`, tags: { version: at === 0 ? '1' : '2' } }));

async function billing() {
  const { watchServer, instances } = await clusterOf(3);
  watchServer.set(versioned(instances.map(({ url }) => url)));
  return {
    muster: clientOf(watchServer.url, { waitMs: 2000 }),
    counts: () => instances.map(({ seen }) => seen.length),
  };
}

test('only instances with the tags are called', async () => {
  const { muster, counts } = await billing();
  const service = muster.service('billing', { tags: { version: 1 } });
  for (let call = 0; call < 20; call++) await (await service.fetch('/')).text();
  expect(counts()).toEqual([20, 0, 0]);
  expect(muster.service('billing', { tags: { version: '1' } })).toBe(service);
  await expect(muster.service('billing', { tags: { version: 3 } }).pick()).rejects.toThrow('billing with version=3');
});

test('a split follows the weights and not the number of instances', async () => {
  const { muster } = await billing();
  const split = [
    { tags: { version: 1 }, weight: 90 },
    { tags: { version: 2 }, weight: 10 },
  ];
  const picks = await Promise.all(Array.from({ length: 2000 }, () => muster.service('billing', { split }).pick()));
  const canary = picks.filter(({ nodeId }) => nodeId !== 'billing-1').length;
  // 200, with a standard deviation of 13.
  expect(Math.abs(canary - 200)).toBeLessThan(90);
});

test.each([
  [{ version: '2' }, 'no option version'],
  [{ tags: ['version=2'] }, 'an object of strings'],
  [{ split: [{ tags: {}, weight: 0 }] }, 'groups with weights'],
])('the options %j are refused', async (options, words) => {
  const { muster } = await billing();
  expect(() => muster.service('billing', options as never)).toThrow(words);
});

describe('gRPC', () => {
  const bytes = (text: string): Buffer => Buffer.from(text);
  const who = {
    path: '/billing.Billing/Who',
    requestStream: false,
    responseStream: false,
    requestSerialize: bytes,
    requestDeserialize: String,
    responseSerialize: bytes,
    responseDeserialize: String,
  };

  async function serve(name: string): Promise<string> {
    const code = Number(name) || undefined;
    const server = new grpc.Server();
    server.addService(
      { who },
      {
        who: (_: unknown, answer: grpc.sendUnaryData<string>) =>
          code ? answer({ code, details: name }) : answer(null, name),
      },
    );
    later(() => server.forceShutdown());
    const port = await new Promise((resolve, reject) =>
      server.bindAsync('127.0.0.1:0', grpc.ServerCredentials.createInsecure(), (error, bound) =>
        error === null ? resolve(bound) : reject(error),
      ),
    );
    return `http://127.0.0.1:${String(port)}`;
  }

  function caller(target: string): () => Promise<string | undefined> {
    const client = new grpc.Client(target, grpc.credentials.createInsecure());
    later(() => client.close());
    return () =>
      new Promise((resolve) =>
        client.makeUnaryRequest(who.path, bytes, String, 'who?', { deadline: Date.now() + 10_000 }, (error, name) =>
          resolve(error?.details ?? name),
        ),
      );
  }

  async function countAnswers(names: readonly string[], facts: (at: number) => object = () => ({})) {
    const urls = await Promise.all(names.map(serve));
    const watchServer = await FakeWatchServer.start(
      urls.map((url, at) => memberAt(url, { nodeId: `billing-${at}`, ...facts(at) })),
    );
    later(() => watchServer.close());
    clientOf(watchServer.url, { waitMs: 2000 }).resolveGrpc(grpc);
    const [call, answers] = [caller('muster:///billing'), [] as unknown[]];
    const connected = new Set<unknown>();
    await until('each instance has answered', async () => connected.add(await call()).size === names.length);
    for (let at = 0; at < 300; at++) answers.push(await call());
    return (name: string): number => answers.filter((answer) => answer === name).length;
  }

  test.each([grpc.status.UNAVAILABLE, grpc.status.INTERNAL])(
    'an instance that answers the status %d loses its calls',
    async (code) => {
      expect((await countAnswers([String(code), 'two', 'three']))(String(code))).toBeLessThan(30);
    },
  );

  test('among equally fast instances, one with a low score gets fewer calls', async () => {
    // The router prefers a clearly faster instance whatever its score, so all calls take no time on its clock.
    const clock = jest.spyOn(performance, 'now').mockReturnValue(performance.now());
    later(() => clock.mockRestore());
    const countOf = await countAnswers(['weak', 'strong'], (at) => ({ healthScore: at === 0 ? 20 : 100 }));
    expect(2 * countOf('weak')).toBeLessThan(countOf('strong'));
  });

  test('a channel calls all instances, and follows the view', async () => {
    const members = versioned(await Promise.all(['one', 'two', 'three'].map(serve)));
    const watchServer = await FakeWatchServer.start(members);
    later(() => watchServer.close());
    clientOf(watchServer.url, { waitMs: 2000 }).resolveGrpc(grpc);
    const [any, second] = [caller('muster:///billing'), caller('muster:///billing?version=2')];
    const answering = (call: typeof any, wanted: string) =>
      until(
        wanted,
        async () =>
          [...new Set(await Promise.all(Array.from({ length: 6 }, call)))].map(String).toSorted().join() === wanted,
      );

    await answering(any, 'one,three,two');
    await answering(second, 'three,two');
    watchServer.set(members.slice(0, 1));
    await answering(any, 'one');
    await until('the refusal', async () => (await second())?.includes('no instance of billing with version=2'));
    watchServer.set(members);
    await answering(second, 'three,two');
    expect(await caller('muster:///shipping')()).toContain('shipping');
  }, 60_000);

  test('gRPC gets a list once, however often it asks, and again after it has idled', async () => {
    const members = versioned(['http://127.0.0.1:1', 'http://127.0.0.1:2']);
    const watchServer = await FakeWatchServer.start(members.slice(0, 1));
    later(() => watchServer.close());
    const registered: unknown[] = [];
    const registerResolver = (_: string, resolver: unknown) => void registered.push(resolver);
    const experimental = { statusOrFromValue: null, registerResolver, registerLoadBalancerType() {} };
    clientOf(watchServer.url, { waitMs: 2000 }).resolveGrpc({ experimental });
    const Resolver = registered[0] as new (...given: unknown[]) => grpc.experimental.Resolver;
    const lengths: number[] = [];
    const listener = ({ value }: { value: unknown[] }) => {
      if (lengths.push(value.length) < 100) resolver.updateResolution();
    };
    const resolver = new Resolver({ path: 'billing' }, listener, {});
    later(() => resolver.destroy());

    resolver.updateResolution();
    await until('the first list', () => lengths.length > 0);
    watchServer.set(members);
    await until('the second list', () => lengths.includes(2));
    resolver.destroy();
    resolver.updateResolution();
    await until('the list after idling', () => lengths.length > 2);

    expect(lengths).toEqual([1, 2, 2]);
  });
});
