/** Five real services around `muster server`, which have had one crash, and now have one open problem. */
import { join } from 'node:path';
import { setTimeout as sleep } from 'node:timers/promises';
import type { ClusterProblems } from '@muster/contracts';
import { ROOT, Service, TestServer } from '@muster/test-cluster';
import { OwnPostgres } from '@muster/test-servers';
import { freePort, until } from '@muster/testing';

const ARGS = [
  '--require',
  join(ROOT, 'libs/sdk/agent/dist/register.js'),
  join(ROOT, 'apps/dashboard/testing/pictured-service.mjs'),
];
const PATHS = {
  web: ['/', '/cart', '/find', '/products/1'],
  orders: ['/invoices'],
  catalog: ['/categories', '/stock/1', '/version'],
  search: ['/search'],
  billing: ['/charges'],
};
/** Each phase lasts this long, so that the charts have something to show. */
const PHASE_MS = 100_000;

export async function withShop(use: (url: string) => Promise<void>): Promise<void> {
  const [server, postgres] = await Promise.all([TestServer.plan(), OwnPostgres.start()]);
  const started: Service[] = [];
  const urls: Record<string, string> = {};
  for (const name of Object.keys(PATHS)) urls[name] = `http://127.0.0.1:${await freePort()}`;
  const start = (name: string): Service => {
    const identity = { MUSTER_URL: server.url, MUSTER_SERVICE: name, MUSTER_NODE_ID: `${name}-1` };
    const own = { PORT: new URL(urls[name] ?? '').port, URLS: JSON.stringify(urls), DATABASE_URL: postgres.url };
    started.unshift(Service.start(name, ARGS, { ...identity, ...own }));
    return started[0]!;
  };
  const hasProblems = async (): Promise<boolean> =>
    (JSON.parse(await server.read('/cluster/problems')) as ClusterProblems).problems.length > 0;
  let traffic: NodeJS.Timeout | undefined;
  try {
    await server.startOpen({});
    const orders = Object.keys(PATHS).map(start)[1]!;
    for (const name of Object.keys(PATHS)) await server.answers(`/cluster/members/${name}-1`, '"status":"HEALTHY"');
    traffic = setInterval(() => {
      for (const [name, paths] of Object.entries(PATHS))
        for (const path of paths.filter(() => Math.random() < 0.7))
          void fetch(urls[name] + path).then((answer) => answer.arrayBuffer(), String);
    }, 400);
    await sleep(PHASE_MS);
    process.kill(orders.pid, 'SIGKILL');
    await sleep(PHASE_MS / 3);
    start('orders');
    await until(
      'the crash is over',
      async () => !(await hasProblems()),
      3 * PHASE_MS,
      () => sleep(1000),
    );
    await sleep(PHASE_MS);
    process.kill(started.find(({ name }) => name === 'catalog')!.pid, 'SIGUSR2');
    await sleep(PHASE_MS);
    await use(server.url);
  } finally {
    clearInterval(traffic);
    await Promise.all(started.map((service) => service.stop()));
    await Promise.all([server.close(), postgres.stop()]);
  }
}
