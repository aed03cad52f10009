/** Tests that a proxy or a second address in front of a known cause opens no further problem. */
import { CallingWorld, type Outcome } from '../testing/calling-world.js';
import { CRASH } from '../testing/world.js';

const [PROXY, DB] = ['http://localhost:8000', 'postgres://db:5432'];
const TOO_MANY = { class: 'overload', code: '53300' };

const withPeers = (peers: object) => () => ({ results: { peers: { outbound: [], inbound: [], ...peers } } });
const calling = withPeers({ outbound: [{ to: PROXY, ips: ['127.0.0.1'], host: 'local' }] });
const calledAs = (host: string) => withPeers({ inbound: [{ host, ips: ['127.0.0.1'], n: 9 }] });

let world: CallingWorld;
const failing = (share: number, to: string, failure: Outcome['failure']) => ({
  calls: () => [{ to, ms: 5, ...(world.random() < share && { failure }) }],
});
const listKeys = (): string[] => [...new Set(world.told.map(({ key }) => key))].sort();

function start(rates: Record<string, number>, host: string): void {
  world = new CallingWorld();
  for (const [service, perSecond] of Object.entries(rates)) {
    world.deploy(service, '1.0.0', { count: 1, httpUrl: `http://localhost:${4000 + world.members.size}` });
    const isFront = service === 'front';
    world.change(service, { perSecond, beat: isFront ? calling : calledAs(host) });
    world.change(service, failing(0, isFront ? PROXY : DB, undefined));
  }
  world.run(40);
}

test.each([
  ['has other clients too', { front: 5, orders: 12, stock: 12 }, 1],
  ['passes on only some failures', { front: 8, orders: 15, stock: 15 }, 0.6],
  ['spreads the calls over three services', { front: 18, orders: 6, stock: 6, mail: 6 }, 1],
])('a full database is the only problem behind a proxy that %s', (_, rates, share) => {
  start(rates, 'upstream');
  for (const service of Object.keys(rates).slice(1)) world.change(service, failing(share, DB, TOO_MANY));
  world.change('front', failing(share, PROXY, { class: 'remote', code: '500' }));
  world.run(90);
  expect(listKeys()).toEqual(['dependency/db:5432']);
});

test('a server that answers with another status than the failing services keeps its own problem', () => {
  start({ front: 5, orders: 15 }, 'upstream');
  world.change('orders', failing(1, DB, TOO_MANY));
  world.change('front', failing(1, PROXY, { class: 'remote', code: '503' }));
  world.run(30);
  expect(listKeys()).toEqual(['dependency/db:5432', 'dependency/localhost:8000']);
});

test.each([
  ['DOWN', 0, ['service/orders']],
  ['LEFT', 0, ['service/orders']],
  ['DOWN', 25, ['dependency/localhost:8000', 'service/orders']],
] as const)(
  'a second port that refuses connections belongs to a service that is %s since %i s',
  (status, gap, keys) => {
    start({ front: 5, orders: 5 }, 'local');
    world.stop('orders-1', status, CRASH);
    world.run(gap);
    world.change('front', failing(1, PROXY, { class: 'connect', code: 'ECONNREFUSED' }));
    world.run(90);
    expect(listKeys()).toEqual(keys);
  },
);
