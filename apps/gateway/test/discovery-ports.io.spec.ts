/** DNS and the agent check of a gateway, asked by Node's resolver (c-ares) and by HAProxy as the docs configure it. */
import { Resolver } from 'node:dns/promises';
import { connect } from 'node:net';
import { buffer } from 'node:stream/consumers';
import { eventually, freePort, until } from '@muster/testing';
import dns from 'dns-packet';
import { memberOf } from '../testing/members.js';
import { ask, type Gateways, gateways, isReady } from '../testing/running-gateway.js';
import { example, isInstalled, startTool } from '../testing/tool.js';
import { says, Upstream } from '../testing/upstream.js';

type Member = Parameters<typeof memberOf>;

let all: Gateways;
beforeEach(() => (all = gateways()));
afterEach(() => all.close());

const billing = (number: number, httpUrl: string, healthScore = 100): Member => [
  `billing-${number}`,
  { service: 'billing', httpUrl, healthScore },
];

/** Without members, the coordinator never answers. */
async function running(members: readonly Member[], env: Readonly<Record<string, string>> = {}) {
  const fake = await all.coordinator(...members);
  fake.isMute = members.length === 0;
  const [dnsPort, checkPort] = [await freePort(), await freePort()];
  const gateway = await all.gateway([fake.url], {
    MUSTER_DISCOVERY_DNS_PORT: String(dnsPort),
    MUSTER_DISCOVERY_AGENT_CHECK_PORT: String(checkPort),
    ...env,
  });
  if (!fake.isMute) await until('ready', isReady(gateway));
  const resolver = new Resolver({ timeout: 5000, tries: 6 });
  resolver.setServers([`127.0.0.1:${dnsPort}`]);
  let index = 10;
  const change = ([nodeId, facts]: Member, now: Member[1]): void => {
    index += 1;
    const member = memberOf(nodeId, { ...facts, ...now, index });
    // A gateway that connects again must find the change in its snapshot.
    fake.status = { ...fake.status, index, membership: { ...fake.status.membership, [nodeId]: member } };
    fake.emit({ kind: 'member', index, term: 1, from: 'HEALTHY', member });
  };
  return { gateway, resolver, dnsPort, checkPort, change };
}

const exchange = (port: number, sent: string | Buffer): Promise<Buffer> => buffer(connect(port, '127.0.0.1').end(sent));

test('a resolver finds addresses, ports and weights, and loses an instance that is down', async () => {
  const named = billing(1, 'http://localhost:9000');
  const { resolver, change } = await running([named, billing(2, 'http://[fd00::2]:9001', 50)], {
    MUSTER_DISCOVERY_DNS_DOMAIN: 'Fleet.Internal.',
  });
  const instances = () => resolver.resolveSrv('Billing.service.fleet.internal');
  expect(await eventually('the host name is resolved', instances, ({ length }) => length === 2)).toMatchObject([
    { name: 'billing-1.node.fleet.internal', port: 9000, weight: 25_600 },
    { name: 'billing-2.node.fleet.internal', port: 9001, weight: 12_800 },
  ]);
  expect(await resolver.resolve4('billing.service.fleet.internal')).toEqual(['127.0.0.1']);
  expect(await resolver.resolve6('billing-2.node.fleet.internal')).toEqual(['fd00::2']);
  await expect(resolver.resolve4('nobody.service.fleet.internal')).rejects.toMatchObject({ code: 'ENOTFOUND' });
  await expect(resolver.resolve4('other.test')).rejects.toMatchObject({ code: 'EREFUSED' });
  change(named, { status: 'DOWN' });
  expect(await eventually('one is left', instances, ({ length }) => length === 1)).toMatchObject([{ port: 9001 }]);
});

test('an answer too long for a datagram arrives whole over TCP, where bytes that are no query get none', async () => {
  const { resolver, dnsPort } = await running(
    Array.from({ length: 200 }, (_, at) => billing(at, `http://127.0.1.${at}`)),
  );
  expect(await resolver.resolveSrv('billing.service.muster')).toHaveLength(200);
  const query = dns.streamEncode({ type: 'query', id: 7, questions: [{ name: 'billing-1.node.muster', type: 'A' }] });
  const one = await exchange(dnsPort, query);
  expect(dns.streamDecode(one)).toMatchObject({ id: 7, answers: [{ data: '127.0.1.1' }] });
  expect(await exchange(dnsPort, Buffer.concat([query, query]))).toHaveLength(2 * one.length);
  for (const other of [one, '\0\x03abc', 'GET / HTTP/1.0\r\n\r\n'])
    expect(await exchange(dnsPort, other)).toHaveLength(0);
});

test('on every address, a gateway answers a resolver at any of them, and records an IPv4 caller as such', async () => {
  const upstream = await Upstream.start((request, response) => response.end(request.headers['x-forwarded-for']));
  all.open.push(() => upstream.kill());
  const { resolver, dnsPort, gateway } = await running(
    [['producer-1', { service: 'producer', httpUrl: upstream.url }]],
    {
      MUSTER_DISCOVERY_HOST: '::',
      MUSTER_HTTP_HOST: '::',
    },
  );
  resolver.setServers([`127.0.0.${process.platform === 'linux' ? 2 : 1}:${dnsPort}`]);
  expect(await resolver.resolve4('producer.service.muster')).toEqual(['127.0.0.1']);
  expect(await (await ask(gateway, '/api/logs', { method: 'POST', body: '{}' })).text()).toBe('127.0.0.1');
});

test('a gateway that knows nothing yet takes no instance away', async () => {
  const { resolver, checkPort } = await running([]);
  await expect(resolver.resolve4('billing.service.muster')).rejects.toMatchObject({ code: 'ESERVFAIL' });
  expect(String(await exchange(checkPort, 'billing-1\n'))).toBe('\n');
});

test('an agent check is answered however its line ends', async () => {
  const { checkPort } = await running([billing(1, 'http://127.0.0.1:9000', 70)]);
  for (const line of ['billing-1\n', ' billing-1 \r\n', 'billing-1', '127.0.0.1:9000\n']) {
    const socket = connect(checkPort, '127.0.0.1');
    socket.write(line);
    expect(String(await buffer(socket))).toBe('up 70%\n');
  }
});

/** Resolves with a wait for the weights of the servers that HAProxy has up, by address. */
async function haproxy(backend: string): Promise<(wanted: Readonly<Record<string, number>>) => Promise<void>> {
  const port = await freePort();
  const config = `global\n nbthread 1\n maxconn 100\n stats socket 127.0.0.1:${port} level admin
defaults\n mode http\n timeout connect 30s\n timeout client 30s\n timeout server 30s\n timeout check 30s\n${backend}`;
  const tool = startTool('haproxy', config, () => ['-db', '-f', 'config']);
  all.open.push(() => tool.stop());
  const weights = async (): Promise<string> => {
    const table = String(await exchange(port, 'show stat -1 4 -1\n').catch(() => ''));
    const [titles = [], ...rows] = table.split('\n').map((line) => line.split(','));
    const cells = rows.map((row) => ['status', 'addr', 'weight'].map((title) => row[titles.indexOf(title)] ?? ''));
    const up = cells.filter(([status = '']) => /^(UP|DRAIN)/.test(status));
    return (
      up
        .map(([, address, weight]) => `${address}=${weight}`)
        .toSorted()
        .join() || tool.log()
    );
  };
  return async (wanted) => {
    const text = Object.entries(wanted)
      .map((pair) => pair.join('='))
      .toSorted()
      .join();
    await eventually(`HAProxy has ${text}`, weights, (seen) => seen === text);
  };
}

async function listeningAt(): Promise<string> {
  const upstream = await Upstream.start(says('ok'));
  all.open.push(() => upstream.kill());
  return new URL(upstream.url).host;
}

if (isInstalled('haproxy')) {
  test('HAProxy follows weights, drains, failures and returns, by agent check and by DNS', async () => {
    const [one, two] = [await listeningAt(), await listeningAt()];
    const second = billing(2, `http://${two}`, 40);
    const { dnsPort, checkPort, change } = await running([billing(1, `http://${one}`), second]);
    const checkHas = await haproxy(
      example('HAProxy', {
        'port 8601': `port ${checkPort}`,
        '10.0.0.7:9000': one,
        '10.0.0.8:9000': two,
        '10.0.0.11': '127.0.0.1',
        // Without `timeout check`, HAProxy takes the interval for the time limit of a check.
        'agent-inter 1s': 'agent-inter 100ms',
      }),
    );
    const dnsHas = await haproxy(
      example('HAProxy with DNS', {
        '10.0.0.11:8600': `127.0.0.1:${dnsPort}`,
        'hold other 1s': 'hold other 1s\n  timeout resolve 200ms',
        'none check': 'none check inter 200ms',
      }),
    );
    for (const has of [checkHas, dnsHas]) await has({ [one]: 100, [two]: 40 });
    change(second, { marks: ['draining'] });
    await checkHas({ [one]: 100, [two]: 0 });
    change(second, { status: 'DOWN' });
    for (const has of [checkHas, dnsHas]) await has({ [one]: 100 });
    change(second, { healthScore: 90 });
    for (const has of [checkHas, dnsHas]) await has({ [one]: 100, [two]: 90 });
  });
} else {
  test.todo('HAProxy follows members by agent check and by DNS (install HAProxy to run it)');
}
