/** Preloaded services announce addresses that are not their own, and a real server finds out who answers there. */
import { once } from 'node:events';
import { connect, createServer } from 'node:net';
import { TestServer, SERVER_WAIT_MS as WAIT_MS } from '@muster/test-cluster';
import { eventually, freePort } from '@muster/testing';

/** Answers with its name, and prints every request. */
const PROGRAM = `require('node:http').createServer((request, response) => {
  console.log('request', request.url);
  response.end(process.env.MUSTER_SERVICE);
}).listen(process.env.PORT, process.env.BIND ?? '127.0.0.1');`;

/** Only Linux has a second loopback address without set-up. */
const onLinux = process.platform === 'linux' ? describe : describe.skip;

let server: TestServer;
beforeAll(async () => {
  server = await TestServer.plan();
  await server.start({});
}, WAIT_MS);
afterAll(() => server.close(), WAIT_MS);

const join = (name: string, port: number, announcedPort?: number) =>
  server.join(
    name,
    {
      MUSTER_NODE_TAGS: 'expose=true',
      PORT: String(port),
      ...(announcedPort !== undefined && { MUSTER_NODE_ADVERTISE_PORT: String(announcedPort) }),
    },
    PROGRAM,
  );
const answersItself = (name: string): Promise<string> =>
  eventually(
    `${name} answers`,
    () => server.read(`/svc/${name}/cart`),
    (text) => text === name,
    WAIT_MS,
  );

test(
  'a member that announces the port of another service gets no requests, whichever joins first',
  async () => {
    const port = await freePort();
    await join('early', await freePort(), port);
    const admin = await join('admin', port);
    await join('late', await freePort(), port);
    for (const name of ['early', 'late']) {
      await server.answers(`/cluster/members/${name}`, '"answeredBy":{"nodeId":"admin","service":"admin"}');
      expect(await server.read(`/svc/${name}/stray`)).not.toBe('admin');
    }
    await answersItself('admin');
    await eventually(
      'admin has printed its request',
      () => admin.output,
      (output) => output.includes('/cart'),
      WAIT_MS,
    );
    expect(admin.output.match(/^request .*/gm)).toEqual(['request /cart']);
  },
  4 * WAIT_MS,
);

onLinux('on a machine with two addresses', () => {
  test(
    'a member that listens at one, and announces the other, gets no requests',
    async () => {
      const port = await freePort();
      await join('stock', port);
      const env = { PORT: String(port), BIND: '127.0.0.2', MUSTER_NODE_ADVERTISE_HOST: '127.0.0.1' };
      await server.join('elsewhere', env, PROGRAM);
      expect(await server.read('/cluster/members/elsewhere')).toContain('"answeredBy":{"nodeId":"stock"');
    },
    2 * WAIT_MS,
  );
});

test(
  'a member is reached at its published port',
  async () => {
    const [port, published] = [await freePort(), await freePort()];
    const forwarder = createServer((socket) => {
      const onward = connect(port, '127.0.0.1').on('error', () => socket.destroy());
      socket
        .on('error', () => onward.destroy())
        .pipe(onward)
        .pipe(socket);
    });
    await once(forwarder.listen(published, '127.0.0.1').unref(), 'listening');
    try {
      const shop = await join('shop', port, published);
      await answersItself('shop');
      expect(await server.read('/cluster/members/shop')).toContain(`"httpUrl":"http://127.0.0.1:${published}"`);
      expect(shop.output).not.toContain('/muster/identity');
    } finally {
      forwarder.close();
    }
  },
  3 * WAIT_MS,
);
