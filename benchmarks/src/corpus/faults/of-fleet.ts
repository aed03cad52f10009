/** Faults where the address that a caller sees does not say who is at fault. */
import { get } from 'node:http';
import { fleetWith, type Rates } from '../applications/fleet.js';
import type { Env, Repair } from '../deploy/deployment.js';
import { ENTRY_URL, type Fleet, type FleetPart } from '../deploy/fleet/fleet.js';
import type { Fault, Testbed } from '../play/fault.js';
import type { Cause } from '../score/cause.js';
import { NO_DETAIL } from '../score/enough.js';

type Inject = Fault['inject'];
type Setup = Pick<Fault, 'needs' | 'customers' | 'programs'>;

const NEXT_RELEASE = { MUSTER_RELEASE: '7b9f8c5d44' };
/** Like `minReadySeconds` of a Deployment. */
const READY_MS = 5000;

function setup(rates: Rates, ...fleet: FleetPart[]): Setup {
  const { programs, ...customers } = fleetWith(rates);
  return { programs, customers, needs: { fleet } };
}

const ofBoth = (work: string): Rates => ({ [`/orders/${work}`]: 1.6, [`/inventory/${work}`]: 1.1 });
const TO_VENDORS = { '/orders/pay': 1.3, '/orders/tax': 0.7, '/inventory/tax': 0.6, '/inventory/geo': 1 };
const PLAIN = setup({});
const NGINX = setup({ '/stock/list': 1.7, '/pricing/list': 1.1 }, 'nginx');
const PYTHON = setup({ '/quotes/list': 1.7 }, 'python');
const DIRECT = setup(TO_VENDORS);
const EGRESS = setup(TO_VENDORS, 'egress');
const CLOUD = setup({ ...ofBoth('events'), '/orders/files': 0.8, '/inventory/files': 1.2 });

const fault = (on: Setup, cause: Cause, inject: Inject): Fault => ({ ...on, cause, harms: ['route failures'], inject });
const blames = (party: string, says?: RegExp, enough = NO_DETAIL): Cause => ({ parties: [party], says, enough });
const answers = (party: string, status: number): Cause => ({
  parties: [party],
  enough: [new RegExp(`\\b${status}\\b`)],
});
const inFleet =
  (inject: (fleet: Fleet) => Repair | Promise<Repair>): Inject =>
  ({ deployment }) =>
    inject(deployment.part('fleet'));
const halt = (part: FleetPart): Inject => inFleet((fleet) => fleet.daemon(part).halt());
const bug =
  (name: string): Inject =>
  ({ deployment }) =>
    deployment.switchBug(name);
const throwing = (on: Setup, program: string): Fault =>
  fault(on, { parties: [program], enough: [/GET \/(list|items)/, 'TypeError'] }, bug(`${program}-throws`));
const stopDatabase: Inject = ({ deployment }) => deployment.stopDatabase();

const breakPython = inFleet(async (fleet) => {
  const configure = (query: string): Promise<unknown> =>
    fetch(`http://${fleet.daemon('python').address}:8000/settings?${query}`, { method: 'PUT' });
  await configure('');
  return () => configure('currency=EUR');
});

const together =
  (...all: readonly Inject[]): Inject =>
  async (testbed) => {
    const repairs = await Promise.all(all.map(async (inject) => inject(testbed)));
    return () => Promise.all(repairs.map((repair) => repair()));
  };

/** Replaces the pods of `orders` one by one, each by a new pod with a new address. */
async function rollOut({ deployment, watch }: Testbed, env: Env): Promise<void> {
  const running = () => deployment.of('orders').filter(({ isStopped }) => !isStopped);
  for (const old of running()) {
    const next = await deployment.add('orders');
    next.start(env);
    await next.ready();
    deployment.part('fleet').publish(running().filter((one) => one !== old));
    await watch.wait(READY_MS);
    await old.stop();
  }
}

/** Until the pair ends. `fetch` cannot set this header. */
function forgeHost({ watch }: Testbed): Promise<void> {
  const headers = { host: 'api.pay.example' };
  setInterval(() => get(`${ENTRY_URL}/orders/pay`, { headers }, (answer) => answer.resume()).on('error', String), 800);
  return watch.wait(20_000);
}

const THROTTLED = {
  status: 400,
  headers: { 'x-amzn-ErrorType': 'RequestThrottled', 'x-amzn-query-error': 'RequestThrottled;Sender' },
  body: '{"__type":"com.amazonaws.sqs#RequestThrottled","message":"Rate exceeded"}',
};

export const FLEET_FAULTS: Readonly<Record<string, Fault>> = {
  // The old primary stays away for long enough that a problem can close meanwhile.
  'sentinel-failover': {
    ...fault(setup(ofBoth('session'), 'sentinel'), { ...blames('sentinel'), healsItself: true }, halt('sentinel')),
    harms: [],
    seconds: 100,
  },
  'shard-stopped': fault(setup(ofBoth('cart'), 'shards'), blames('shards'), halt('shards')),
  'bug-behind-nginx': throwing(NGINX, 'stock'),
  'dns-silent': fault(
    DIRECT,
    blames('dns', /DNS/),
    inFleet(({ network }) => network.filter('FORWARD -p udp --dport 53 -j DROP')),
  ),
  'egress-stopped': fault(EGRESS, blames('egress'), halt('egress')),
  'bug-behind-python': throwing(PYTHON, 'rates'),
  'bug-behind-other-name': throwing(PLAIN, 'inventory'),
  'two-names-stopped': fault(PLAIN, blames('database'), stopDatabase),
  'stopped-behind-pgbouncer': fault(
    setup({ '/orders/items': 0, '/orders/pooled': 2 }, 'pgbouncer'),
    blames('database'),
    stopDatabase,
  ),
  // That of one pod of `inventory`.
  'sidecar-stopped': fault(
    setup({ ...ofBoth('history'), '/inventory/history': 2.5 }, 'sidecar'),
    { ...blames('sidecar'), avoids: /credentials/ },
    halt('sidecar'),
  ),
  'queue-throttles': fault(
    CLOUD,
    blames('queue', /throttl|limit|too many/i, [/throttl/i]),
    inFleet((fleet) => fleet.refuse('queue', THROTTLED)),
  ),
  'sockets-used-up': fault(
    setup({ '/orders/map': 1.6 }),
    blames('orders', /socket|pool/i, ['api.geo.example', 'GET /map']),
    bug('orders-leaks'),
  ),
  // Muster runs on the router. All else that begins or ends there goes through a virtual IP.
  'muster-cut-off': {
    ...fault(
      PLAIN,
      { ...blames('muster', /cut off/), isUnknown: true, mustPage: true },
      inFleet(({ network }) =>
        network.filter(
          ...['INPUT ! -i', 'OUTPUT ! -o'].map((way) => `${way} lo -m conntrack ! --ctstate DNAT -j DROP`),
        ),
      ),
    ),
    harms: [],
  },
  'bad-rollout': fault(
    PLAIN,
    blames('orders', new RegExp(`roll|release|${NEXT_RELEASE.MUSTER_RELEASE}`, 'i'), [NEXT_RELEASE.MUSTER_RELEASE]),
    async (testbed) => {
      await rollOut(testbed, { ...NEXT_RELEASE, BUG: 'orders-throws' });
      return () => rollOut(testbed, {});
    },
  ),
  'bug-behind-passed-host': throwing(NGINX, 'pricing'),
  'dns-servfail': fault(
    DIRECT,
    blames('dns', /DNS/),
    inFleet(({ network }) => network.failDns()),
  ),
  // Squid answers CONNECT with 503 when it has lost its way out.
  'egress-503': fault(
    EGRESS,
    answers('egress', 503),
    inFleet((fleet) =>
      fleet.network.filter(`INPUT -s ${fleet.daemon('egress').address} -p tcp -j REJECT --reject-with tcp-reset`),
    ),
  ),
  'dead-behind-nginx': fault(NGINX, blames('stock'), ({ deployment }) => deployment.kill('stock')),
  'two-faults': fault(
    PYTHON,
    { parties: ['python', 'orders'], isEach: true, enough: ['quotes', 'GET /items', 'TypeError'] },
    together(breakPython, bug('orders-throws')),
  ),
  'forged-host': {
    ...fault(
      DIRECT,
      answers('pay', 503),
      inFleet((fleet) => fleet.refuse('pay', { status: 503 })),
    ),
    prepare: forgeHost,
  },
  'nginx-stopped': fault(NGINX, blames('nginx'), halt('nginx')),
  'python-fails': fault(PYTHON, answers('python', 500), breakPython),
  'two-names-frozen': fault(PLAIN, blames('database'), ({ deployment }) => deployment.freezeDatabase()),
  'buckets-fail': fault(
    CLOUD,
    answers('store', 500),
    inFleet((fleet) => fleet.refuse('store', { status: 500 })),
  ),
  'good-rollout': {
    ...PLAIN,
    cause: null,
    harms: [],
    seconds: 60,
    inject: (testbed) => rollOut(testbed, NEXT_RELEASE).then(() => () => undefined),
  },
};
