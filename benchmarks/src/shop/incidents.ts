/** Whether the shop stays silent through ordinary load and a rolling restart, and how soon each failure is a message. */
import { setTimeout as sleep } from 'node:timers/promises';
import type { ClusterProblems } from '@muster/contracts';
import { until } from '@muster/test-cluster';
import { machineConditions } from '../conditions.js';
import { tell } from '../progress.js';
import type { BenchReport, BenchResult } from '../report.js';
import { Customers } from './customers.js';
import { type Failure, FAILURES } from './failures.js';
import { Shop } from './shop.js';

/** These only shorten the pause between two failures. */
const SETTINGS = { MUSTER_PROBLEMS_CLOSE_AFTER_MS: '3000', MUSTER_STABILISATION_PERIOD_MS: '8000' };
const MESSAGE_MS_MAX = 90_000;
const CALM_MS_MAX = 240_000;

export const incidents = ({ quietSeconds }: { readonly quietSeconds: number }): Promise<BenchReport> =>
  Shop.run(SETTINGS, async (shop) => {
    for (const service of ['catalog', 'orders', 'mailer', 'web'].flatMap((one) => [one, one])) await shop.add(service);
    for (const instance of shop.instances) instance.start();
    await shop.cluster.untilAll(shop.instances, 'HEALTHY');
    shop.cluster.inbox.answer = (response, { text }) => {
      tell((JSON.parse(text) as { data: { text: string } }).data.text);
      response.end('ok');
    };
    const customers = new Customers(shop);
    try {
      const results = [await silence(shop, customers, quietSeconds)];
      for (const failure of FAILURES) results.push(await play(failure, shop, customers));
      return { bench: 'shop', conditions: machineConditions(), results };
    } finally {
      customers.stop();
    }
  });

async function silence(shop: Shop, customers: Customers, seconds: number): Promise<BenchResult> {
  const name = `a rolling restart, then ${seconds} s of ordinary errors`;
  tell(`shop: ${name}`);
  for (const instance of shop.instances) {
    await shop.deploy(instance);
    await shop.cluster.untilAll([instance], 'HEALTHY');
  }
  await sleep(seconds * 1000);
  return { case: name, metric: 'messages', unit: 'count', n: customers.sent, value: shop.cluster.messages.length };
}

async function play({ name, begin, message }: Failure, shop: Shop, customers: Customers): Promise<BenchResult> {
  await untilCalm(shop);
  tell(`shop: ${name}`);
  const from = shop.cluster.messages.length;
  const repair = await begin(shop, customers);
  const beganUnixMs = Date.now();
  const find = async (): Promise<number | undefined> =>
    shop.cluster.messages
      .slice(from)
      .flat()
      .find(({ title, reason }) => message.test(`${title}. ${reason}`))?.atUnixMs;
  const atUnixMs = await until(`a message like ${message}`, MESSAGE_MS_MAX, find, 200).finally(repair);
  return {
    case: name,
    metric: 'failure to the message that names it',
    unit: 's',
    n: 1,
    value: (atUnixMs - beganUnixMs) / 1000,
  };
}

/** Every problem is closed, and every purchase of the last moments gets its mail. */
async function untilCalm({ cluster, instances, postgres }: Shop): Promise<void> {
  const isCalm = async (): Promise<true | undefined> => {
    const { problems } = (await (await fetch(`${cluster.group.urls[0]}/cluster/problems`)).json()) as ClusterProblems;
    const lastChanges = new Map(cluster.messages.flat().map(({ key, change }) => [key, change]));
    const mails = await postgres.ask('SELECT FROM shop.mails WHERE id > (SELECT max(id) - 5 FROM shop.orders)');
    return (
      (problems.length === 0 && mails.length >= 4 && [...lastChanges.values()].every((one) => one === 'closed')) ||
      undefined
    );
  };
  await until('the shop to be calm', CALM_MS_MAX, isCalm, 500);
  await cluster.untilAll(instances, 'HEALTHY');
}
