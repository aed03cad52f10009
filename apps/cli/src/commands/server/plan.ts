/** Plans the two processes of a server. Pure. */
import { urlHost } from '@muster/base';
import { isLoopback } from '@muster/net';
import { GATEWAY_NODE_ARGS, SERVER_COORDINATOR_NODE_ARGS } from '../../local-cluster/child-environment.js';
import type { ProcessSpec } from '../../local-cluster/process-spec.js';
import type { Programs } from '../../local-cluster/programs.js';
import { type EncryptionPlace, planEncryption } from './certificates/plan-encryption.js';
import type { ServerSettings } from './settings.js';

export interface ServerPlace extends EncryptionPlace {
  readonly secret: string;
  readonly busSocket: string;
  readonly hostname: string;
  /** An address at which other machines reach this one; undefined if it has none. */
  readonly address: string | undefined;
  /** The file of roles that the server has made; null if it does not use one. */
  readonly ownRolesFile: string | null;
  /** Whether a person reads the output, and no log keeps it. */
  readonly isTerminal: boolean;
  readonly programOf: Programs['pathOf'];
}

type Part = ProcessSpec & { readonly httpUrl: string };

export interface ServerPlan {
  /** The address of the page for people and services. It says `http://` unless the team has its own certificate. */
  readonly publicUrl: string;
  readonly gateway: Part;
  readonly coordinator: Part;
}

export function planServer(settings: ServerSettings, place: ServerPlace): ServerPlan {
  const { config, host, port, isAlone, kafka } = settings;
  const { access, bus, cluster, log, node, tls } = config;
  const encryption = planEncryption(settings, place);
  const isEveryAddress = ['::', '0.0.0.0'].includes(host);
  const here = urlHost(isEveryAddress ? '127.0.0.1' : host);
  // A certificate names the announced host.
  const announced = urlHost(node.advertiseHost ?? (isLoopback(host) ? host : place.hostname));
  const origin = tls.certFile === undefined ? `http://${here}` : `https://${announced}`;
  const part = (role: 'gateway' | 'coordinator', at: number, env: ProcessSpec['env']): Part => {
    // Not the host name: a new container on the same volume is the same member.
    const name = `${role}-${settings.number}`;
    return {
      name,
      role,
      nodeId: name,
      httpUrl: `${origin}:${at}`,
      ports: [at],
      args: [...(role === 'gateway' ? GATEWAY_NODE_ARGS : SERVER_COORDINATOR_NODE_ARGS), place.programOf(role)],
      env: {
        MUSTER_NODE_ID: name,
        MUSTER_NODE_DATA_DIR: settings.home,
        MUSTER_HTTP_HOST: host,
        MUSTER_HTTP_PORT: String(at),
        ...(bus.url === undefined && { MUSTER_BUS_URL: `embedded:${place.busSocket}` }),
        ...(isAlone && { MUSTER_CLUSTER_COORDINATORS: `${origin}:${port + 1}` }),
        ...((cluster.secret ?? cluster.secretFile) === undefined && { MUSTER_CLUSTER_SECRET: place.secret }),
        ...(place.ownRolesFile !== null && { MUSTER_ACCESS_ROLES_FILE: place.ownRolesFile }),
        // At a terminal, the lines of an ordinary start would bury the summary.
        ...(place.isTerminal && log.level === undefined && { MUSTER_LOG_LEVEL: 'warn' }),
        ...(place.isTerminal && log.format === undefined && { MUSTER_LOG_FORMAT: 'pretty' }),
        ...encryption[role],
        ...env,
      },
      readiness: { kind: 'http', url: `${isLoopback(here) ? `http://${here}` : origin}:${at}/health/ready` },
      startsAfter: [],
      stopStage: role === 'gateway' ? 1 : 0,
    };
  };
  const hasOwnToken = (access.token ?? access.tokenFile) !== undefined;
  const needsToken = place.ownRolesFile !== null || (access.rolesFile !== undefined && !hasOwnToken);
  // Other machines may be unable to resolve the name of this one.
  const fromOutside = `http://${urlHost(node.advertiseHost ?? place.address ?? place.hostname)}`;
  return {
    publicUrl: `${isEveryAddress && tls.certFile === undefined ? fromOutside : origin}:${port}`,
    gateway: part('gateway', port, {
      // Both parts get the same settings, and only one can have these ports.
      MUSTER_NODE_PROBE_PORT: '0',
      MUSTER_GOSSIP_PORT: '0',
      ...(needsToken && { MUSTER_ACCESS_TOKEN: place.secret }),
    }),
    coordinator: part('coordinator', port + 1, {
      MUSTER_RAFT_HOST: isAlone ? '127.0.0.1' : host,
      MUSTER_COORDINATOR_COMPANION: `gateway-${settings.number}`,
      ...(isAlone && { MUSTER_RAFT_PORT: '0', MUSTER_RAFT_EXPECT: '1' }),
      ...(bus.url === undefined && { MUSTER_COORDINATOR_BEAT_PARTITIONS: '1' }),
      ...(kafka !== null && { MUSTER_GROUPS_KAFKA: kafka, MUSTER_GROUPS_SHARE_LOG_IN: 'true' }),
    }),
  };
}
