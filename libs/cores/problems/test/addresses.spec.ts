/** Tests how the diagnosis finds out which service or server is behind an address. */
import { findProblem } from '@muster/explain';
import { dependenciesOf } from '@muster/report-texts';
import { aliasesOf, edited } from '../src/index.js';
import { type Call, failures, NetworkedWorld } from '../testing/networked-world.js';
import { CRASH, SILENCE } from '../testing/world.js';

const BUG = failures('500', { class: 'bug', via: '', error: 'TypeError: no rate', at: 'tax.ts:41' });
const refused = (call: Call): Call => ({ ...call, failures: failures('ECONNREFUSED') });

let world: NetworkedWorld;
let ips: Record<'web' | 'stock', string>;
beforeEach(() => {
  world = new NetworkedWorld();
  ips = { web: world.start('web'), stock: world.start('stock') };
});

function listed(): Record<string, unknown> {
  const facts = { ...world.facts, members: [...world.members.values()], reports: world.reports.view(world.nowUnixMs) };
  const aliases = aliasesOf(facts, world.names);
  const { dependencies } = dependenciesOf({ ...facts, open: new Set() }, aliases);
  return Object.fromEntries(dependencies.map((dependency) => [dependency.key, dependency.aliases]));
}

describe('a service under another name', () => {
  const SERVICE = { to: 'http://shop-stock:80', ips: ['10.96.0.7'] };

  test('a service under another name is known by the requests that come from its callers, also after its last member is forgotten', () => {
    world.change('web-1', { calls: [SERVICE] });
    world.change('stock-1', { inbound: { 'shop-stock': [ips.web] } });
    world.run(6);
    expect(listed()).toEqual({ 'dependency/shop-stock:80': ['service/stock'] });
    world.set('stock-1', 'LEFT');
    world.reports.forget(['stock-1']);
    world.change('web-1', { calls: [refused(SERVICE)] });
    world.run(10);
    expect(world.chains).toEqual(['service/stock > web']);
    world.nowUnixMs += 86_400_000;
    world.run(1);
    expect(listed()).toEqual({ 'dependency/shop-stock:80': undefined });
  });

  test.each<[string, () => Record<string, string[]>, Call?]>([
    ['it comes from a stranger', () => ({ 'shop-stock': ['10.9.9.9'] })],
    ["the caller's address passes on other names too", () => ({ 'shop-stock': [ips.web], 'shop.example': [ips.web] })],
    ['the name is of a public server', () => ({ 'shop-stock': [ips.web] }), { to: SERVICE.to }],
  ])('a service under another name is not claimed by a Host header if %s', (_, inbound, call = SERVICE) => {
    world.change('web-1', { calls: [call] });
    world.change('stock-1', { inbound: inbound() });
    world.run(6);
    expect(listed()).toEqual({ 'dependency/shop-stock:80': undefined });
  });

  test('a service under another name loses a name whose calls succeed elsewhere', () => {
    world.change('web-1', { calls: [SERVICE] });
    world.change('stock-1', { inbound: { 'shop-stock': [ips.web] } });
    world.run(6);
    world.change('stock-1', { inbound: {} });
    world.run(6);
    expect(listed()).toEqual({ 'dependency/shop-stock:80': undefined });
  });

  test('a service under another name is not blamed, nor is its caller, if the proxy that a setting names cannot be reached', () => {
    world.facts = { ...world.facts, aliases: { 'edge:80': 'stock' } };
    world.change('web-1', { calls: [refused({ to: 'http://edge:80', step: 'connect' })] });
    world.run(10);
    expect(world.chains).toEqual(['dependency/edge:80 > web']);
  });

  test('an address is assigned to no service if two services get its requests', () => {
    world.start('prices');
    world.change('web-1', { calls: [SERVICE] });
    for (const nodeId of ['stock-1', 'prices-1']) world.change(nodeId, { inbound: { 'shop-stock': [ips.web] } });
    world.run(6);
    expect(listed()).toEqual({ 'dependency/shop-stock:80': undefined });
  });

  test.each<[string, string[], string[]?]>([
    ['stock.shop:80', ['service/stock > web'], ['10.96.0.7']],
    ['stock.shop:80', ['service/stock', 'dependency/stock.shop:80 > web']],
    ['typo:80', ['service/stock', 'dependency/typo:80 > web']],
    ['app-2.corp.example:3000', ['service/stock > web'], ['10.1.0.2']],
    ['app-2.corp.example:4000', ['service/stock', 'dependency/app-2.corp.example:4000 > web'], ['10.1.0.2']],
    ['stock.other.svc:80', ['service/stock', 'dependency/stock.other.svc:80 > web']],
    ['api.example.com:80', ['service/stock > web']],
  ])(
    'a service under another name is found by namespace, resolved address or setting: %s',
    (place, chains, resolved = []) => {
      world.facts = { ...world.facts, aliases: { 'api.example.com:80': 'stock', 'typo:80': 'stok' } };
      world.change('web-1', { calls: [{ to: `http://${place}`, ips: resolved, failures: failures('500') }] });
      world.change('stock-1', { failure: BUG });
      world.run(10);
      expect(world.chains).toEqual(chains);
    },
  );
});

describe('two names of a database', () => {
  const [DB, OTHER] = ['db', 'pg.corp.example'].map((host) => ({ to: `postgres://${host}:5432`, ips: ['10.2.0.1'] }));
  function stop(other: Call = OTHER!): void {
    world.change('web-1', { calls: [refused(DB!)] });
    world.change('stock-1', { calls: [refused(other)] });
    world.run(10);
  }

  test('two names of one database are one problem, to which both keys lead, and both stay listed', () => {
    stop();
    expect(world.chains).toEqual(['dependency/db:5432 > web > stock']);
    expect(world.open[0]?.reason).toContain('It is also reached as pg.corp.example:5432.');
    expect(findProblem({ problems: [...world.open], closed: [] }, 'dependency/pg.corp.example:5432')).toBeDefined();
    expect(listed()).toEqual({
      'dependency/db:5432': ['dependency/pg.corp.example:5432'],
      'dependency/pg.corp.example:5432': ['dependency/db:5432'],
    });
  });

  test('two names of one database are muted by either key', () => {
    const mute = { key: 'dependency/pg.corp.example:5432', untilUnixMs: Infinity, reason: '' };
    world.state = edited(world.state, [{ kind: 'mute', mute }]);
    world.change('web-1', { calls: [refused(DB!), refused(OTHER!)] });
    world.run(20);
    expect([world.chains, world.sent]).toEqual([['dependency/db:5432 > web'], []]);
  });

  test('two names of one database stay two if one also leads to other servers, until a setting joins them', () => {
    stop({ ...OTHER!, ips: ['10.2.0.1', '10.2.0.2'] });
    expect(world.open).toHaveLength(2);
    world.facts = { ...world.facts, aliases: { 'pg.corp.example:5432': 'db:5432' } };
    world.run(60);
    expect(world.chains).toEqual(['dependency/db:5432 > web > stock']);
    expect(world.sent.join()).not.toContain('closed');
  });
});

test.each([
  ['localhost', 'Each host or pod has its own localhost:5432: it fails for mail-1.'],
  ['db', 'It is the one in the namespace post.'],
])('successful calls by others to their own %s do not show that the server works', (host, sentence) => {
  const call = { to: `postgres://${host}:5432` };
  world.start('mail', 'post');
  for (const nodeId of ['web-1', 'stock-1']) world.change(nodeId, { calls: [call] });
  world.change('mail-1', { calls: [refused(call)] });
  world.run(10);
  expect(world.open).toMatchObject([
    { key: `dependency/${host}:5432`, cause: { kind: 'dependency' }, reason: expect.stringContaining(sentence) },
  ]);
  expect(world.open[0]?.reason).not.toContain('succeed');
});

describe('a Redis Cluster', () => {
  const node = (at: number, more?: Partial<Call>): Call => ({ to: `redis://10.3.0.${at}:6379`, cluster: 'c', ...more });

  test.each([undefined, failures('CLUSTERDOWN')])(
    'a Redis Cluster has one problem, which names the node that is away',
    (others) => {
      world.change('web-1', {
        calls: [node(1, { failures: others }), node(2, { failures: others }), refused(node(3))],
      });
      world.run(10);
      expect(world.open).toMatchObject([
        {
          key: 'dependency/10.3.0.3:6379',
          title: 'Redis at 10.3.0.3:6379 refuses connections',
          reason: expect.stringContaining('one node of a cluster'),
        },
      ]);
      expect(world.open[0]?.aliases).toBeUndefined();
    },
  );

  test('a Redis Cluster gets another key when another node fails, so that a mute of the first hides nothing', () => {
    world.change('web-1', { calls: [refused(node(1)), node(2)] });
    world.run(10);
    world.change('web-1', { calls: [node(1), refused(node(2))] });
    world.run(10);
    expect(world.chains).toEqual(['dependency/10.3.0.2:6379 > web']);
  });

  test('a Redis Cluster is not its namesake in another namespace', () => {
    world.start('mail', 'post');
    world.change('web-1', { calls: [refused(node(1))] });
    world.change('mail-1', { calls: [refused(node(2))] });
    world.run(10);
    expect(world.open).toHaveLength(2);
  });

  test('a Redis Cluster is well when its callers have moved to another node', () => {
    world.change('web-1', { calls: [refused(node(1))] });
    world.run(10);
    const old = node(1, { n: 0, failures: failures('ECONNREFUSED', { failed: 0, lastMs: 11_000, streakMs: 20_000 }) });
    world.change('web-1', { calls: [old, node(2)] });
    world.run(70);
    expect(world.sent).toEqual(['opened dependency/10.3.0.1:6379', 'closed dependency/10.3.0.1:6379']);
  });
});

test.each([
  ['one', 1],
  ['two', 2],
])('the ids of Kafka clusters decide whether there are %s', (cluster, count) => {
  world.change('web-1', { calls: [refused({ to: 'kafka://a:9092', cluster: 'one' })] });
  world.change('stock-1', { calls: [refused({ to: 'kafka://b:9092', cluster })] });
  world.run(10);
  expect(world.open).toHaveLength(count);
});

test('the key of a Redis Sentinel refers to its primary', () => {
  const cluster = 'sentinel:26379/main';
  const calls = [{ to: 'redis://sentinel:26379', n: 0, cluster }, refused({ to: 'redis://10.3.0.1:6379', cluster })];
  world.change('web-1', { calls });
  world.run(10);
  expect(world.open).toMatchObject([{ key: 'dependency/10.3.0.1:6379', aliases: ['dependency/sentinel:26379'] }]);
});

test('the lost broker of a Kafka is named, though the sends count under another', () => {
  const sends = { to: 'kafka://a:9092', cluster: 'c', failures: failures('timeout') };
  world.change('web-1', { calls: [sends, refused({ to: 'kafka://b:9092', cluster: 'c', step: 'connect' })] });
  world.run(10);
  expect(world.open).toMatchObject([
    { cause: { name: 'Kafka at b:9092' }, advice: expect.stringContaining('b:9092 first') },
  ]);
});

test.each([
  [['logs.s3.example.com', 'files.s3.example.com'], 1],
  [['pay.co.uk', 'tax.co.uk'], 2],
  [['pay.shop.svc.cluster.local', 'tax.shop.svc.cluster.local'], 2],
])('%s that fail in the same way make %i problems', (hosts, count) => {
  world.change('web-1', { calls: hosts.map((host) => ({ to: `https://${host}:443`, failures: failures('500') })) });
  world.run(10);
  expect(world.open).toHaveLength(count);
});

describe('a server without an agent', () => {
  const PROXY = { to: 'http://edge:80', ips: ['10.96.0.9'] };
  const [ONE, TWO] = [['service/stock > web'], ['service/stock', 'dependency/edge:80 > web']];
  function fail(source: string, code: string, inject: () => void): void {
    world.change('web-1', { calls: [PROXY] });
    world.change('stock-1', { inbound: { upstream: [source] } });
    world.run(15);
    inject();
    world.change('web-1', { calls: [{ ...PROXY, failures: failures(code) }] });
    world.run(12);
  }

  test.each([
    ['its address sends the requests', '10.96.0.9', { failed: 90 }, ONE],
    ['as many requests of a stranger fail, since the same time', '10.1.0.99', {}, ONE],
    ['the counts differ', '10.1.0.99', { failed: 30 }, TWO],
    ['the service has failed for longer', '10.96.0.9', { streakMs: 90_000 }, TWO],
    ['only members call the service', '10.1.0.1', {}, TWO],
  ])('a server without an agent is tied to the bug of a service, or not: %s', (_, source, more, chains) => {
    fail(source, '500', () => world.change('stock-1', { failure: { ...BUG, ...more } }));
    expect(world.chains).toEqual(chains);
    expect(world.open[0]?.reason.includes('are counted as part of this problem')).toBe(chains === ONE);
  });

  test('a server without an agent is mentioned by the known cause, which comes first', () => {
    fail('10.1.0.1', '500', () => world.change('stock-1', { failure: BUG }));
    expect(world.sent).toEqual(['opened service/stock, opened dependency/edge:80']);
    expect(world.open[0]?.reason).toContain('Calls to edge:80 are failing too');
  });

  test.each(['DOWN', 'LEFT'] as const)(
    'a server without an agent passes on that the service behind it is %s',
    (status) => {
      fail('10.96.0.9', '502', () => world.set('stock-1', status, CRASH));
      expect(world.chains).toEqual(ONE);
      expect(world.open[0]?.dependencies).toEqual(['dependency/edge:80']);
    },
  );

  test.each([
    ['429', () => world.change('stock-1', { failure: BUG })],
    ['503', () => world.set('stock-1', 'LEFT')],
  ])('a server without an agent keeps its %s beside a service that only strangers call', (code, inject) => {
    fail('10.1.0.99', code, inject);
    expect(world.chains).toContain('dependency/edge:80 > web');
  });

  test('a server without an agent is at fault itself if it refuses connections', () => {
    fail('10.96.0.9', 'ECONNREFUSED', () => world.set('stock-1', 'DOWN', CRASH));
    expect(world.chains.toSorted()).toEqual(TWO.toSorted());
  });
});

test.each([
  [5000, ['dependency/db:5432 > web > stock']],
  [20_000, ['dependency/db:5432 > stock', 'dependency/pooler:6432 > web']],
])("a pooler's own errors belong to a database only if that has gone at the same moment: %i ms", (streakMs, chains) => {
  world.change('web-1', { calls: [{ to: 'postgres://pooler:6432', failures: failures('08P01', { streakMs }) }] });
  world.change('stock-1', { calls: [refused({ to: 'postgres://db:5432' })] });
  world.run(10);
  expect(world.chains).toEqual(chains);
});

test('two containers that have stopped are no failure of DNS', () => {
  world.start('api', '');
  const calls = ['postgres://db:5432', 'redis://cache:6379'].map((to) => ({
    to,
    step: 'lookup',
    failures: failures('EAI_AGAIN'),
  }));
  world.change('api-1', { calls });
  world.run(15);
  expect(world.open.map(({ key }) => key).sort()).toEqual(['dependency/cache:6379', 'dependency/db:5432']);
});

describe('the step at which calls fail', () => {
  const [PAY, BOTH] = [['pay.example'], ['pay.example', 'tax.example']];

  test.each([
    ['lookup', 'timeout', BOTH, ['DNS is not responding']],
    ['lookup', 'EAI_AGAIN', BOTH, ['DNS lookups are failing']],
    ['lookup', 'EAI_AGAIN', ['search'], ['DNS lookups are failing']],
    ['lookup', 'timeout', PAY, ['HTTP server at pay.example:443 cannot be resolved: DNS is timing out']],
    ['lookup', 'ENOTFOUND', BOTH, BOTH.map((host) => `HTTP server at ${host}:443 is not found in DNS`)],
    ['proxy', 'ECONNREFUSED', PAY, ['The egress proxy at squid:3128 is unreachable']],
    ['proxy', '503', BOTH, ['The egress proxy at squid:3128 is not forwarding calls']],
    ['proxy', '503', PAY, ['HTTP server at pay.example:443 is unreachable through the proxy']],
    [
      'proxy',
      '503',
      ['a.pay.example', 'b.pay.example'],
      ['a', 'b'].map((host) => `HTTP server at ${host}.pay.example:443 is unreachable through the proxy`),
    ],
    ['connect', 'timeout', PAY, ['HTTP server at pay.example:443 is timing out on new connections']],
    ['tls', 'timeout', PAY, ['HTTP server at pay.example:443 is timing out in the TLS handshake']],
    [undefined, 'throttled', PAY, ['HTTP server at pay.example:443 is throttling its callers']],
  ])('calls that fail at the step %s with %s for %s name that step', (step, code, hosts, titles) => {
    const calls = hosts.map((host) => ({ to: `https://${host}:443`, proxy: 'squid:3128' }));
    world.change('web-1', { calls: calls.map((call) => ({ ...call, step, failures: failures(code) })) });
    world.run(15);
    expect(world.open.map(({ title }) => title)).toEqual(titles);
    world.change('web-1', { calls });
    world.run(5);
    expect(world.open).toEqual([]);
  });
});

test('when Muster hears no member, it pages once and says that it may be cut off itself', () => {
  world.add('coordinator', 1);
  world.set(['web-1', 'stock-1'], 'DOWN', SILENCE);
  world.run(15);
  expect(world.open).toMatchObject([{ severity: 'critical', title: expect.stringContaining('cut off') }]);
  expect(JSON.stringify(world.open)).not.toContain('No member');
  world.set('web-1', 'HEALTHY');
  world.run(60);
  expect(world.chains).toEqual(['service/stock']);
});
