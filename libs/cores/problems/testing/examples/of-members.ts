/** Holds the examples in which members are lost or unwell, and those in which consumers, jobs or Muster itself fail. */
import type { Facts } from '../../src/index.js';
import { GroupedWorld } from '../grouped-world.js';
import { failRun } from '../program-world.js';
import { stopSchedule } from '../scheduled-world.js';
import { CRASH, groupIn, SILENCE } from '../world.js';
import { BUG, DB, type Example, inShop, type Shop, works } from './example.js';

const see = (shop: Shop, facts: Partial<Facts>): void => void (shop.facts = { ...shop.facts, ...facts });

function loseZone(shop: Shop): void {
  const nodeIds = ['web', 'orders', 'billing'].flatMap((service) => shop.add(service, 1, { zone: 'eu-west-1b' }));
  shop.run(5);
  shop.set(nodeIds, 'DOWN', SILENCE);
}

function stopConsumer(shop: Shop): void {
  const durations = [{ of: 'handler of queue invoices', from: 0, n: '1', ms: 1 }];
  shop.show('billing', { subscriptions: '773lll', durations, calls: [works(DB)] });
  shop.show('orders', { calls: [works('msg-dest://773lll')] });
  shop.run(2);
  shop.stop('billing');
}

function poisonPartition(shop: Shop): void {
  const at = { topic: 'order-placed', partition: 3, offset: 8812, stillMs: 40_000, waiting: 1250 };
  const reasonFacts = { kind: 'failing', group: 'billing', ...at, count: 12, error: BUG.error } as const;
  const group = { group: 'billing', members: ['billing-1'], stuckPartitions: 1 };
  see(shop, { groups: [groupIn('stuck', { ...group, reasons: [{ nodeId: 'billing-1', reason: '', reasonFacts }] })] });
}

export const OF_MEMBERS: readonly Example[] = [
  inShop('lost', 'One of two members throws an uncaught error.', (shop) => shop.crash('orders-1', BUG.error, BUG.at)),
  inShop('lost', 'All members of a service are killed.', (shop) => shop.set(shop.of('billing'), 'DOWN', CRASH)),
  inShop(
    'crash',
    'A new release lacks a setting.',
    (shop) => {
      const ending = { error: 'Error: PAYMENT_URL is not set', frames: 'loadConfig (config.ts:23)', isAtStart: true };
      for (const incarnation of [1, 2, 3]) {
        shop.exit('orders-1', {
          ...ending,
          nodeId: 'orders-3',
          incarnation,
          version: '2.5.0',
          tags: { version: '2.5.0' },
        });
        shop.run(5);
      }
    },
    1,
  ),
  inShop('damped', 'A member is killed soon after each start.', (shop) =>
    shop.set('orders-1', 'DOWN', CRASH, { marks: ['damped'] }),
  ),
  inShop('stalls', 'Long computations block the event loop of all members.', (shop) =>
    shop.set(shop.of('billing'), 'SUSPECT', { kind: 'blocked', forMs: 700 }, { marks: ['damped'] }),
  ),
  inShop('back', 'A member has crashed, and was restarted.', (shop) => {
    shop.crash('orders-1', BUG.error, BUG.at);
    shop.run(1);
    shop.set(
      'orders-1',
      'JOINING',
      { kind: 'returned', after: 'DOWN' },
      { incarnation: 9, failedAtUnixMs: shop.nowUnixMs },
    );
  }),
  inShop(
    'marked',
    'The health check of one member fails.',
    (shop) => shop.mark('orders-1', 'DEGRADED', 'search-index', 'not loaded'),
    70,
  ),
  inShop(
    'not-ready',
    'A new member never passes its health check.',
    (shop) => shop.mark('orders-1', 'JOINING', 'search-index', 'not loaded'),
    70,
  ),
  inShop('doubled', 'Two machines were cloned with their host name.', (shop) => {
    shop.facts = { ...shop.facts, sharedIds: { 'orders-1': 'http://10.0.0.4:3000 and http://10.0.0.5:3000' } };
  }),
  inShop(
    'weak',
    'All members of a service are short of CPU.',
    (shop) =>
      shop.set(shop.of('billing'), 'DEGRADED', { kind: 'score', score: 42, symptom: { kind: 'cpu', reading: 0.97 } }),
    70,
  ),
  inShop('limit', 'A member leaks memory.', (shop) => {
    shop.report(shop.add('mailer', 1), {
      nearLimits: [{ resource: 'heap', used: 460 * 2 ** 20, limit: 512 * 2 ** 20 }],
    });
  }),
  inShop(
    'shortage',
    'A service is scaled below its minimum.',
    (shop) => {
      see(shop, { minMembers: { billing: 2 } });
      shop.set('billing-1', 'LEFT');
    },
    70,
  ),
  inShop('zone', 'A zone has lost its power.', loseZone),
  inShop('place', 'A host has crashed.', (shop) => shop.set(['web-1', 'orders-1', 'billing-1'], 'DOWN', SILENCE)),
  inShop(
    'check',
    'The same health check fails in two services.',
    (shop) => {
      for (const service of ['orders', 'billing']) shop.mark(service, 'DEGRADED', 'vault', 'timed out');
    },
    70,
  ),
];

function admitStranger(): GroupedWorld {
  const world = new GroupedWorld();
  world.start();
  world.run(90);
  world.start({ agent: 'none' });
  world.run(45);
  return world;
}

export const OF_CONSUMERS: readonly Example[] = [
  inShop('group', 'A consumer fails on one record again and again.', poisonPartition),
  inShop('unconsumed', 'The workers of a queue were stopped.', stopConsumer, 80),
  { kind: 'unheld', situation: 'A staging copy without an agent has joined a consumer group.', play: admitStranger },
  inShop('job', 'A job under a lease keeps failing.', (shop) => {
    const failure = { nodeId: 'billing-1', count: 3, error: 'Error: template invoice.hbs not found' };
    const job = { service: 'billing', name: 'send-invoices', failure, isWell: false, holder: 'billing-1' };
    see(shop, { jobs: [{ ...job, hasFitCandidate: false }] });
  }),
  { kind: 'run', situation: 'The run of a CronJob fails, and no retry follows.', play: failRun },
  { kind: 'missed', situation: 'The timer of a scheduled job has died.', play: stopSchedule },
];

function renameEnvironment(shop: Shop): void {
  shop.set(shop.of('billing'), 'LEFT');
  const excluded = {
    cause: 'environment',
    detail: 'it names the environment prod-eu, and billing is in prod',
    environment: 'prod',
  };
  shop.add('billing', 2, { tags: { 'muster-environment': 'prod-eu' }, excluded });
}

function refuseAgents(shop: Shop): void {
  const streak = { reason: 'unknown-token', streak: 9, streakMs: 20_000, lastMs: 0, addresses: ['10.0.0.7'] };
  shop.report(shop.add('coordinator', 1), { turnedAway: [streak] });
}

function fillGateway(shop: Shop): void {
  const streak = { service: 'orders', failed: 40, streak: 80, streakMs: 20_000, lastMs: 0 };
  shop.report(shop.add('gateway', 1), { shed: [{ ...streak, reason: 'inflight-max', limit: 100 }] });
}

export const OF_MUSTER: readonly Example[] = [
  inShop('withheld', 'A rollout has renamed an environment that an operator had chosen.', renameEnvironment, 30),
  inShop('withheld', 'An agent keeps trying an unknown token.', refuseAgents),
  inShop(
    'withheld',
    'A service is restarted with a token that was replaced.',
    (shop) => {
      shop.set(shop.of('billing'), 'LEFT');
      refuseAgents(shop);
    },
    30,
  ),
  inShop('withheld', 'A limit of the gateway is too low.', fillGateway),
  inShop('bus', "Muster's own Kafka has stopped.", (shop) =>
    see(shop, { bus: { detail: 'connection refused', sinceUnixMs: shop.nowUnixMs, wasUp: true, isKafka: true } }),
  ),
  inShop(
    'kafka',
    'A Kafka whose consumer groups Muster watches has stopped.',
    (shop) => see(shop, { kafkas: [{ name: 'analytics', detail: 'connection refused', sinceUnixMs: shop.nowUnixMs }] }),
    70,
  ),
  inShop('unwatched', 'The only coordinator is killed, and starts again.', (shop) => {
    const restart = { atUnixMs: shop.nowUnixMs, unwatchedMs: 42_000, wasOrderly: false };
    see(shop, { restart });
  }),
  inShop('backlog', 'The leading coordinator is short of CPU.', (shop) =>
    see(shop, { backlog: { cause: 'stalls', forMs: 30_000 } }),
  ),
  inShop('entry-point', 'The proxy through which a service reports has stopped.', (shop) =>
    see(shop, {
      entryPointOutages: [{ url: 'https://muster.example.com/', forMs: 60_000, nodeIds: ['orders-1', 'orders-2'] }],
    }),
  ),
  inShop('full', 'The cluster has as many running members as it may keep.', (shop) =>
    see(shop, { limits: [{ name: 'members', isProblem: true, forMs: 30_000, services: ['export'] }] }),
  ),
];
