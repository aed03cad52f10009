/** The fleet's real servers, with their settings. Each is one process, so that killing it ends its connections. */
import { join } from 'node:path';
import { type OwnHost, until } from '@muster/test-cluster';
import { runnerIn } from '../install.js';
import { PASSWORD } from '../servers.js';
import type { Daemon, Network } from './network.js';

const AGREE_MS_MAX = 60_000;

/** The first server sends the name of its upstream as `Host`, which is nginx's default. The second passes the caller's. */
export function startNginx(network: Network, stock: readonly string[]): Promise<Daemon> {
  const config = network.file('nginx.conf', [
    `daemon off; master_process off; pid ${network.folder}/nginx.pid; events {}`,
    'http { access_log off;',
    `upstream backend { ${stock.map((one) => `server ${one};`).join(' ')} }`,
    'server { listen 80; server_name internal-lb; location / { proxy_pass http://backend; } }',
    'server { listen 80; server_name prices.corp.internal;',
    'location / { proxy_pass http://pricing; proxy_set_header Host $host; } } }',
  ]);
  return network.run(80, ['nginx', '-e', 'stderr', '-c', config]);
}

export const startFlask = (network: Network, folder: string): Promise<Daemon> =>
  network.run(8000, ['/usr/bin/python3', join(folder, 'quotes.py')]);

export function startPgBouncer(network: Network, database: string, host?: OwnHost): Promise<Daemon> {
  const config = network.file(`pgbouncer-${database}.ini`, [
    '[databases]',
    `postgres = host=${database} user=app password=${PASSWORD}`,
    '[pgbouncer]',
    'listen_addr = *',
    'listen_port = 5432',
    'unix_socket_dir =',
    'auth_type = any',
    'pool_mode = transaction',
  ]);
  return network.run(5432, ['pgbouncer', '-u', 'nobody', config], host);
}

export function startSquid(network: Network): Promise<Daemon> {
  const config = network.file('squid.conf', [
    'http_port 3128',
    'http_access allow all',
    'visible_hostname egress',
    'pid_filename none',
    'access_log none',
    'cache_log /dev/null',
    'netdb_filename none',
    'pinger_enable off',
    'max_filedescriptors 1024',
  ]);
  return network.run(3128, ['squid', '-N', '-d1', '-f', config]);
}

async function startRedis(network: Network, name: string, settings: readonly string[], port = 6379): Promise<Daemon> {
  const config = network.file(`${name}.conf`, [`port ${port}`, 'protected-mode no', ...settings]);
  const daemon = await network.run(port, [
    'redis-server',
    config,
    ...(port === 6379 ? ['--save', ''] : ['--sentinel']),
  ]);
  network.name(name, daemon.address);
  return daemon;
}

/** Resolves with the primary. The Sentinels find the replica and each other during the warm-up. */
export async function startSentinels(network: Network): Promise<Daemon> {
  const primary = await startRedis(network, 'redis-0', []);
  await startRedis(network, 'redis-1', [`replicaof ${primary.address} 6379`]);
  const settings = [
    `monitor main ${primary.address} 6379 2`,
    'down-after-milliseconds main 5000',
    'failover-timeout main 10000',
  ].map((one) => `sentinel ${one}`);
  for (const at of [0, 1, 2]) await startRedis(network, `sentinel-${at}`, settings, 26379);
  return primary;
}

/** Three shards without replicas. By default, all of them refuse commands once one has been away for 15 s. */
export async function startShards(network: Network): Promise<Daemon[]> {
  const shards: Daemon[] = [];
  for (const at of [0, 1, 2])
    shards.push(
      await startRedis(network, `shard-${at}`, ['cluster-enabled yes', `cluster-config-file nodes-${at}.conf`]),
    );
  const cli = (...args: string[]): Promise<unknown> => runnerIn(network.folder)('redis-cli', args);
  await cli('--cluster', 'create', ...shards.map(({ address }) => `${address}:6379`), '--cluster-yes');
  for (const { address } of shards)
    await until('the shards to agree', AGREE_MS_MAX, () => cli('-e', '-c', '-h', address, 'get', 'any'), 200);
  return shards;
}
