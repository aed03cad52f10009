/**
 * Muster answers for what it withholds itself, and its harmless twins stay silent.
 *
 * @slow
 */
import type { Brake, Shed, TurnedAway } from '@muster/contracts';
import { faultFields } from '@muster/explain';
import type { Watched } from '../src/index.js';
import { BUG, fails, REFUSED, Shop } from '../testing/examples/example.js';
import { CRASH, SILENCE } from '../testing/world.js';

const inEnvironment = (name: string): Partial<Watched> => ({
  tags: { 'muster-environment': name },
  excluded: { cause: 'environment', detail: `it names the environment ${name}`, environment: 'prod' },
});
const NO_TOKEN = { excluded: { cause: 'token', detail: 'it has shown no valid token' } };
const MUSTER = { kind: 'muster', name: 'Muster' };

/** A shop with a gateway, whose streaks grow by one refusal each second. */
class GuardedShop extends Shop {
  refusing: { reason: string; seconds: number } | undefined;
  shedding: (Pick<Shed, 'reason' | 'failed'> & { seconds: number }) | undefined;

  refuse(reason = 'unknown-token'): void {
    this.refusing = { reason, seconds: 0 };
  }

  shed(reason: string, failed = 40): void {
    this.shedding = { reason, failed, seconds: 0 };
  }

  override run(seconds: number): void {
    if (!this.members.has('gateway-1')) this.add('gateway', 1);
    const grow = (of: { seconds: number }) => ({ streak: ++of.seconds, streakMs: 1000 * of.seconds, lastMs: 0 });
    for (let second = 0; second < seconds; second++) {
      const { refusing, shedding } = this;
      const turnedAway: TurnedAway[] = refusing
        ? [{ reason: refusing.reason, addresses: ['10.0.0.7'], ...grow(refusing) }]
        : [];
      const shed: Shed[] = shedding ? [{ service: 'orders', ...shedding, ...grow(shedding) }] : [];
      this.report('gateway-1', { turnedAway, shed });
      super.run(1);
    }
  }

  amend(service: string, more: Partial<Watched>): void {
    for (const nodeId of this.of(service)) this.members.set(nodeId, { ...this.members.get(nodeId)!, ...more });
  }
}

type Play = (shop: GuardedShop) => void;

function play(begin: Play, seconds: number): GuardedShop {
  const shop = new GuardedShop();
  begin(shop);
  shop.run(seconds);
  return shop;
}

const stop = (shop: Shop, service: string): void => shop.set(shop.of(service), 'LEFT');
const kill = (shop: Shop, service: string): void => shop.set(shop.of(service), 'DOWN', CRASH);
const takeAddress: Play = (shop) =>
  shop.amend('orders', { excluded: { cause: 'address', detail: 'it leads elsewhere' } });

// oxfmt-ignore
test.each<[string, Play, key: string, faultKind: string, severity: string]>([
  ['a renamed environment is excluded', (shop) => { stop(shop, 'orders'); shop.add('orders', 2, inEnvironment('prod-eu')); }, 'service/orders', 'environment-excluded', 'critical'],
  ['the members that it replaced were killed', (shop) => { kill(shop, 'orders'); shop.add('orders', 2, inEnvironment('prod-eu')); }, 'service/orders', 'environment-excluded', 'critical'],
  ['only a staging copy is left, and nobody asks for the service', (shop) => { stop(shop, 'billing'); shop.add('billing', 1, inEnvironment('staging')); }, 'service/billing', 'environment-excluded', 'warning'],
  ['an address leads elsewhere, and nobody routes to it', takeAddress, 'service/orders', 'address-excluded', 'warning'],
  ['an address leads elsewhere, and callers fail', (shop) => { takeAddress(shop); shop.failCheckout(); }, 'service/orders', 'address-excluded', 'critical'],
  ['a stranger keeps trying', (shop) => shop.refuse(), 'cluster/refused', 'join-refused', 'warning'],
  ['a service restarts with a wrong token', (shop) => { stop(shop, 'orders'); shop.refuse(); }, 'cluster/refused', 'join-refused', 'critical'],
  ['the token of running members is replaced', (shop) => { shop.amend('orders', NO_TOKEN); shop.set(shop.of('orders'), 'DOWN', SILENCE); shop.refuse(); shop.failCheckout(); }, 'cluster/refused', 'join-refused', 'critical'],
  ['the token of all services is replaced, and their silence engages a brake', (shop) => { shop.refuse(); shop.run(3); const nodeIds = shop.of('web', 'orders', 'billing'); shop.set(nodeIds, 'SUSPECT', SILENCE); shop.facts = { ...shop.facts, brakes: [{ zone: 'default', nodeIds } as Brake] }; shop.run(17); for (const nodeId of nodeIds) shop.amend(nodeId, NO_TOKEN); }, 'cluster/refused', 'join-refused', 'critical'],
  ['members on Kafka have shown no token', (shop) => shop.amend('orders', NO_TOKEN), 'cluster/refused', 'join-refused', 'critical'],
  ['a limit of the gateway fails many requests', (shop) => { shop.shed('inflight-max'); shop.failCheckout({ code: '503' }); }, 'cluster/shedding', 'gateway-limit', 'critical'],
  ['a limit of a later release fails a few', (shop) => shop.shed('new-limit', 2), 'cluster/shedding', 'gateway-limit', 'warning'],
])('one message blames Muster within 30 s if %s', (_name, begin, key, faultKind, severity) => {
  const shop = play(begin, 30);
  expect(shop.sent).toEqual([`opened ${key}`]);
  expect(shop.open).toMatchObject([{ key, cause: MUSTER, fault: 'withheld', faultKind, severity }]);
  expect(shop.open[0]?.advice).not.toMatch(/access\.open/);
  shop.run(60);
  shop.elect();
  shop.run(60);
  expect(shop.sent).toEqual([`opened ${key}`]);
});

// oxfmt-ignore
test.each<[string, Play]>([
  ['a staging copy beside production', (shop) => shop.add('orders', 1, inEnvironment('staging'))],
  ['a rollout that renames the environment', (shop) => { stop(shop, 'orders'); const added = shop.add('orders', 2, inEnvironment('prod-eu')); shop.run(10); shop.set(added, 'HEALTHY', { kind: "text", text: "" }, { excluded: undefined }); }],
  ['a brief refusal during a start', (shop) => { stop(shop, 'orders'); shop.refuse(); shop.run(10); shop.refusing = undefined; shop.add('orders', 2); }],
  ['a brief burst at the gateway', (shop) => { shop.shed('inflight-max'); shop.run(10); shop.shedding = undefined; }],
  ['members that are all drained', (shop) => shop.amend('orders', { marks: ['draining'] })],
  ['a stranger that lists a service of its own on Kafka', (shop) => shop.add('call-this-number', 1, NO_TOKEN)],
  ["refusals that a team's member claims", (shop) => shop.report(shop.add('mailer', 1), { turnedAway: [{ reason: 'no-token', streak: 99, streakMs: 99_000, lastMs: 0, addresses: [] }] })],
])('%s sends nothing', (_name, begin) => {
  expect(play(begin, 120).sent).toEqual([]);
});

// oxfmt-ignore
test.each<[string, Play]>([
  ['a staging copy runs', (shop) => shop.add('orders', 1, inEnvironment('staging'))],
  ['a stranger has been trying for a while', (shop) => shop.refuse()],
])('a killed service keeps its own problem while %s', (_name, begin) => {
  const shop = play(begin, 60);
  kill(shop, 'orders');
  shop.run(60);
  expect(shop.open.filter(({ severity }) => severity === 'critical')).toMatchObject([{ key: 'service/orders', kind: 'down', cause: { kind: 'service' } }]);
});

test('the problem closes when the refusals end and the service has joined', () => {
  const shop = play((it) => (stop(it, 'orders'), it.refuse('local-only')), 30);
  expect(shop.open).toMatchObject([{ affected: [{ key: 'service/orders', effect: 'no accepted member' }] }]);
  shop.refusing = undefined;
  shop.add('orders', 2);
  shop.run(60);
  expect(shop.sent).toEqual(['opened cluster/refused', 'closed cluster/refused']);
});

test('the limit of members pages if it keeps a known service out', () => {
  const limits = [{ name: 'members' as const, isProblem: true, forMs: 20_000, services: ['orders'] }];
  const shop = play((it) => (stop(it, 'orders'), (it.facts = { ...it.facts, limits })), 30);
  expect(shop.open).toMatchObject([
    { key: 'cluster/limit-members', severity: 'critical', affected: [{ name: 'orders' }] },
  ]);
});

test('a gateway that refuses for an overloaded service blames that service, or the trouble that it has', () => {
  const shop = play((it) => it.shed('service-overloaded'), 30);
  expect(shop.open).toMatchObject([{ key: 'service/orders', cause: { kind: 'service' }, fault: 'overload' }]);
  const hung = play((it) => (it.shed('service-hung'), it.failOn('orders', 'GET /', fails('postgres://db:5432'))), 30);
  expect(hung.open.map(({ key }) => key)).toEqual(['dependency/db:5432']);
});

test('the failures of a service whose members are all drained are found', () => {
  const shop = play((it) => (it.amend('orders', { marks: ['draining'] }), it.failRoute('orders', 'GET /', BUG)), 30);
  expect(shop.open).toMatchObject([{ key: 'service/orders', fault: 'bug' }]);
});

describe('a member that refuses what its peers serve', () => {
  const mark: Play = (shop) => {
    const figures = faultFields({ kind: 'errors', share: 1, count: 12, status: 401, windowMs: 3000 });
    shop.amend('orders-2', {
      status: 'DEGRADED',
      failing: {
        cause: 'errors',
        ...figures,
        refusedStatus: 401,
        isTotal: true,
        isOut: false,
        sinceUnixMs: shop.nowUnixMs,
      },
    });
  };

  test('is named', () => {
    expect(play(mark, 20).open).toMatchObject([
      {
        severity: 'warning',
        nodeIds: ['orders-2'],
        title: expect.stringMatching(/orders-2.* returns 401 where its peers succeed/),
      },
    ]);
  });

  test('is part of the problem of a server that it cannot reach', () => {
    const shop = play((it) => (mark(it), it.show('orders-2', { calls: [fails('http://tokens:80', REFUSED)] })), 30);
    expect(shop.open).toMatchObject([{ key: 'dependency/tokens:80', affected: [{ effect: 'orders-2 returns 401' }] }]);
  });

  test('sends nothing if gateways soon take their finding back', () => {
    const shop = play(mark, 6);
    shop.amend('orders-2', { status: 'HEALTHY', failing: undefined });
    shop.run(60);
    expect(shop.sent).toEqual([]);
  });
});
