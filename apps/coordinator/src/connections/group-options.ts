/** Maps the coordinator's settings to the options of its Raft group. */
import { join } from 'node:path';
import type { Logger } from '@muster/contracts';
import type { ClientTls } from '@muster/net';
import type { Credentials, GroupOptions } from '@muster/raft-node';
import type { CoordinatorConfig } from '../config.js';

/** Allowance for the rest of a restore command, besides the state. Bytes. */
const AROUND_STATE_BYTES = 64 * 1024;

export interface GroupPlace {
  readonly config: CoordinatorConfig;
  readonly nodeId: string;
  readonly httpUrl: string;
  readonly logger: Logger;
  readonly discover: () => Promise<readonly string[]>;
  readonly credentials: { readonly current: Credentials };
  readonly clientTls: ClientTls;
}

export function groupOptions({
  config,
  nodeId,
  httpUrl,
  logger,
  discover,
  credentials,
  clientTls,
}: GroupPlace): Omit<GroupOptions, 'onRole' | 'onFailed'> {
  const { cluster, node, raft, coordinator } = config;
  return {
    nodeId,
    cluster: cluster.name,
    ...credentials.current,
    clientTls,
    storePath: join(node.dataDir, nodeId, 'raft.sqlite'),
    host: raft.host,
    port: raft.port,
    advertiseHost: node.advertiseHost ?? new URL(httpUrl).hostname,
    httpUrl,
    expect: raft.expect ?? cluster.coordinators.length,
    discover,
    heartbeatMs: raft.heartbeatMs,
    electionTimeoutMs: raft.electionTimeoutMs,
    snapshotEntries: coordinator.snapshotEntries,
    commandBytesMax: coordinator.stateBytesMax + AROUND_STATE_BYTES,
    logger,
  };
}
