/** Creates the client for a Redis Cluster, and detects whether a server belongs to one. */
import { isIP } from 'node:net';
import { checkServerIdentity, type ConnectionOptions } from 'node:tls';
import { Cluster, type Redis, type RedisOptions } from 'ioredis';
import { hostAndPort, type RedisNode } from './redis-address.js';

/** The nodes of the server's cluster; null if it is in none, or refuses the query. Empty until slots are assigned. */
export async function clusterNodesOf(redis: Redis): Promise<RedisNode[] | null> {
  try {
    const ranges = await redis.cluster('SLOTS');
    const nodes = ranges.flatMap(([, , ...holders]) => holders.map(([host, port]) => ({ host, port })));
    return [...new Map(nodes.map((node) => [`${node.host}:${node.port}`, node])).values()];
  } catch (error) {
    // A proxy in front of a cluster refuses the command, too, and is used like a single server.
    if (error instanceof Error && error.name === 'ReplyError' && !/^(LOADING|BUSY)/.test(error.message)) return null;
    throw error;
  }
}

/** Copies address, credentials and timeouts from `first`. A cluster has only database 0. */
export function clusterClient(
  first: RedisOptions,
  nodes: readonly RedisNode[],
  retryStrategy: (attempt: number) => number,
): Cluster {
  const { host = '127.0.0.1', port = 6379, username, password, family, tls } = first;
  const { commandTimeout, socketTimeout, connectTimeout, disconnectTimeout } = first;
  const reached = (node: RedisNode): RedisNode & { tls?: ConnectionOptions } =>
    tls ? { ...node, tls: tlsTo(node.host, host) } : node;
  const limits = { commandTimeout, socketTimeout, connectTimeout, disconnectTimeout, maxRetriesPerRequest: 0 };
  return new Cluster([{ host, port }, ...nodes.filter((node) => node.host)].map(reached), {
    lazyConnect: true,
    // Keys of one healthy slot stay usable while another has no primary.
    enableReadyCheck: false,
    clusterRetryStrategy: retryStrategy,
    slotsRefreshTimeout: commandTimeout,
    // A command whose connection broke may have been carried out, so it is not sent again.
    retryDelayOnFailover: 0,
    retryDelayOnClusterDown: 0,
    // Certificates are for names, so names are not replaced by addresses.
    dnsLookup: (name, done) => done(null, name),
    natMap: (key) => reached(hostAndPort(key)),
    redisOptions: { username, password, family, ...limits, autoResendUnfulfilledCommands: false },
  });
}

/** A node that is announced by its address may have a certificate for that, or for the name in the URL. */
function tlsTo(host: string, urlHost: string): ConnectionOptions {
  if (isIP(host) === 0) return { servername: host };
  if (isIP(urlHost) !== 0) return {};
  return {
    servername: urlHost,
    checkServerIdentity: (name, certificate) =>
      checkServerIdentity(name, certificate) && checkServerIdentity(host, certificate),
  };
}
