/** `examples/shop` in the drill: unchanged, under the preload, and on the same Kafka and PostgreSQL as Muster. */
import { join } from 'node:path';
import { SHOP } from '../corpus/applications/shop.js';
import type { Env } from '../corpus/deploy/deployment.js';
import { runnerIn, withInstalled } from '../corpus/deploy/install.js';
import { PRELOAD } from '../corpus/deploy/instance.js';

const FOLDER_VARIABLE = 'MUSTER_TEST_SHOP_FOLDER';

export interface ShopServers {
  readonly brokers: readonly string[];
  readonly coordinators: readonly string[];
  readonly databaseUrl: string;
  readonly urlsOf: (service: string) => string[];
}

/** The drill's network reaches no registry, so the shop is installed first. `run` gets the variables that locate it. */
export const withInstalledShop = <T>(run: (env: NodeJS.ProcessEnv) => Promise<T>): Promise<T> =>
  withInstalled(SHOP, (folder) => run({ ...process.env, [FOLDER_VARIABLE]: folder }));

function shopFolder(): string {
  const folder = process.env[FOLDER_VARIABLE];
  if (folder === undefined) throw new Error('the shop is not installed: start with `npm run drill:hour`');
  return folder;
}

const serversEnv = ({ brokers, databaseUrl }: ShopServers): Env => ({
  DATABASE_URL: databaseUrl,
  KAFKA_BROKERS: brokers.join(),
});

/** Creates the shop's tables and its topic. */
export const setUpShop = (servers: ShopServers): Promise<unknown> =>
  runnerIn(shopFolder())(process.execPath, [join('dist', 'setup.js')], serversEnv(servers));

/** How to start the instance `nodeId` of `service`, so that it listens at `url`. */
export function shopProgram(
  { service, nodeId, url }: { readonly service: string; readonly nodeId: string; readonly url: URL },
  servers: ShopServers,
): { command: string[]; env: Env } {
  return {
    // Node resolves `--require` from the working directory.
    command: ['env', '--chdir', shopFolder(), process.execPath, join('dist', `${service}.js`)],
    env: {
      ...serversEnv(servers),
      LISTEN_HOST: url.hostname,
      PORT: url.port,
      CATALOG_URLS: servers.urlsOf('catalog').join(),
      ORDERS_URLS: servers.urlsOf('orders').join(),
      NODE_OPTIONS: `${process.env['NODE_OPTIONS'] ?? ''} ${PRELOAD}`,
      MUSTER_SERVICE: service,
      MUSTER_NODE_ID: nodeId,
      MUSTER_CLUSTER_COORDINATORS: servers.coordinators.join(),
    },
  };
}
