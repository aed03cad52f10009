/** `examples/shop` on this machine, installed as a user does. No instance runs yet when `use` is called. */
import { NotifyingCluster } from '@muster/test-cluster';
import { SHOP } from '../corpus/applications/shop.js';
import type { Env } from '../corpus/deploy/deployment.js';
import { withInstalled } from '../corpus/deploy/install.js';
import { LocalDeployment } from '../corpus/deploy/local-deployment.js';

export const withShop = <T>(host: string, variables: Env, use: (shop: LocalDeployment) => Promise<T>): Promise<T> =>
  withInstalled(SHOP, async (folder) => {
    await using cleanup = new AsyncDisposableStack();
    const shop = await LocalDeployment.prepare(SHOP, { folder, host }, cleanup);
    Object.assign(shop.variables, variables);
    return await use(shop);
  });

/** Beside three coordinators of its own, with these settings. */
export async function withShopAndCluster<T>(
  settings: Env,
  use: (shop: LocalDeployment, cluster: NotifyingCluster) => Promise<T>,
): Promise<T> {
  await using cleanup = new AsyncDisposableStack();
  const cluster = cleanup.adopt(await NotifyingCluster.start(settings), (one) => one.stop());
  const variables = { MUSTER_CLUSTER_COORDINATORS: cluster.group.urls.join() };
  return await withShop('127.0.0.1', variables, (shop) => use(shop, cluster));
}
