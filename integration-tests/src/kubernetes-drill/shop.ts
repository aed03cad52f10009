/** Drills on `examples/shop` as teams run it: under the chart's patch, behind Services with Helm's names, always as 1.0.0. */
import assert from 'node:assert/strict';
import { readFileSync } from 'node:fs';
import { output, WAIT_SECONDS_MAX } from '@muster/test-cluster';
import type { Service } from 'kubernetes-types/core/v1.js';
import { parseAllDocuments } from 'yaml';
import { repositoryFile } from '../repository.js';
import { type Installation, SHOP } from './installation.js';
import type { Harm } from './judge.js';

/** Shell commands, because each kind of cluster runs its DNS in another way. */
export type DnsCommands = Readonly<Record<'stop' | 'start', string>>;
export type ShopDrill = (installation: Installation, dns: DnsCommands) => Promise<Harm>;

const HELM_RELEASE = 'acme';
/** A fault stays this long after its message, so that a second message would show. */
const HELD_MS = 30_000;
const MESSAGE_MS_MAX = 120_000;
/** Members are compared from an age of 30 s. */
const COMPARED_MS = 50_000;
/** `fetch` closes an idle connection within 5 s, and `pg` after 10 s. */
const LULL_MS = 12_000;

function manifestsOf(file: string, image: string): object[] {
  const text = readFileSync(repositoryFile(`examples/shop/kubernetes/${file}`), 'utf8')
    .replaceAll('shop:local', image)
    .replaceAll(/\b(?:db:5432|kafka:9092|catalog:3000|orders:3000)/g, `${HELM_RELEASE}-$&`);
  return parseAllDocuments(text)
    .map((one) => one.toJS() as Service)
    .map((one) =>
      one.kind === 'Service' ? { ...one, metadata: { name: `${HELM_RELEASE}-${one.metadata?.name}` } } : one,
    );
}

/** Customers and messages use IP addresses, as an ingress does. A receiver with a name gets nothing while DNS is down. */
export async function installShop(installation: Installation, image: string, shopImage: string): Promise<void> {
  const { namespace } = installation;
  await namespace.apply(manifestsOf('servers.yaml', shopImage));
  const notifications = { webhookUrl: await installation.exposeWitness() };
  await installation.deploy(image, { notifications, podFacts: { namespaces: [namespace.name] } });
  await namespace.kubectl(['wait', 'job/setup', '--for=condition=complete', `--timeout=${WAIT_SECONDS_MAX}s`]);
  await namespace.apply(manifestsOf('services.yaml', shopImage));
  for (const service of SHOP) await namespace.addAgent(service);
  for (const service of SHOP) await namespace.rolledOut(`deployment/${service}`);
  await installation.settled();
  await installation.startWitness(image, await installation.urlOf(`${HELM_RELEASE}-web`));
  await namespace.pause(HELD_MS);
  await installation.calm();
}

/** Keeps a fault until some time after its first message. */
async function play(
  installation: Installation,
  fault: () => Promise<unknown>,
  repair: () => Promise<unknown>,
): Promise<void> {
  const sentCount = async (): Promise<number> =>
    (await installation.seen()).notifications.filter(({ change }) => change !== 'closed').length;
  const [before, startMs] = [await sentCount(), performance.now()];
  try {
    await fault();
    while ((await sentCount()) === before && performance.now() - startMs < MESSAGE_MS_MAX)
      await installation.namespace.pause(1000);
    console.log(`        waited ${Math.round((performance.now() - startMs) / 1000)} s for a message`);
    await installation.namespace.pause(HELD_MS);
  } finally {
    await repair();
  }
}

/** The one that all running members of `orders` have. */
async function releaseOfOrders(installation: Installation): Promise<string> {
  const pods = await installation.namespace.pods('orders');
  return pods.find(({ metadata }) => !metadata?.deletionTimestamp)?.metadata?.labels?.['pod-template-hash'] ?? '';
}

async function rollOut({ namespace }: Installation, variable: string): Promise<void> {
  await namespace.kubectl(['set', 'env', 'deployment/orders', '-c', 'orders', variable]);
  await namespace.rolledOut('deployment/orders');
}

const goodRollout: ShopDrill = async (installation) => {
  await rollOut(installation, 'LOG_LEVEL=info');
  await installation.namespace.pause(COMPARED_MS);
  // The shop has no preStop hook, so a request may reach a pod that has just stopped.
  return { failsRequests: true };
};

const badRollout: ShopDrill = async (installation) => {
  const good = await releaseOfOrders(installation);
  let bad = '';
  await play(
    installation,
    async () => {
      await rollOut(installation, 'BUG=route');
      bad = await releaseOfOrders(installation);
    },
    () => rollOut(installation, 'BUG-'),
  );
  assert.notEqual(bad, good);
  return { failsRequests: true, problems: ['service/orders'], message: ['POST /orders', bad, `back to ${good}`] };
};

const database: ShopDrill = async (installation) => {
  const scale = (count: number) => () =>
    installation.namespace.kubectl(['scale', 'statefulset/db', `--replicas=${count}`]);
  await play(installation, scale(0), scale(1));
  // Their pools have no handler for errors.
  const crashed = Object.values((await installation.status()).membership)
    .filter(({ service }) => ['catalog', 'orders', 'mailer'].includes(service))
    .map(({ nodeId }) => nodeId);
  return { failsRequests: true, crashed, problems: [`dependency/${HELM_RELEASE}-db:5432`], message: ['PostgreSQL'] };
};

/** An open connection needs no lookup, so the shop may not notice until its customers have paused. */
const dns: ShopDrill = async (installation, { stop, start }) => {
  const fault = async (): Promise<void> => {
    await output('sh', ['-c', stop]);
    const before = await installation.seen();
    await installation.namespace.pause(LULL_MS);
    const { failed, requests } = await installation.pauseWitness(LULL_MS);
    console.log(`        before the lull, ${failed - before.failed} of ${requests - before.requests} requests failed`);
  };
  await play(installation, fault, () => output('sh', ['-c', start]));
  return { failsRequests: true, problems: ['dependency/dns'], message: ['DNS'] };
};

export const SHOP_DRILLS: Readonly<Record<string, ShopDrill>> = {
  'shop-good-rollout': goodRollout,
  'shop-bad-rollout': badRollout,
  'shop-dns': dns,
  'shop-database': database,
};
