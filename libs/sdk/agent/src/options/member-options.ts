/** Builds the agent options of Muster's own services from their host and configuration. */
import { type Logger, type MessageBus, OWNER_TAG, tagsSchema } from '@muster/contracts';
import type { Registry } from 'prom-client';
import type { AgentOptions, CoordinatorSource } from './options.js';

export interface MemberHost {
  readonly service: string;
  readonly nodeId: string;
  readonly httpUrl: string;
  readonly logger: Logger;
  readonly metrics: Registry;
  readonly health: {
    announceIncarnation(incarnation: number): void;
    /** Tells the host that the node is drained, so that it reports itself as not ready. */
    drain(isDraining: boolean): void;
  };
}

export interface MemberConfig {
  readonly node: {
    readonly zone: string;
    readonly tags: Readonly<Record<string, string>>;
    readonly probePort?: number;
  };
  readonly heartbeat: { readonly intervalMs: number };
  readonly http: { readonly host: string };
  readonly tls?: AgentOptions['tls'];
  readonly cluster?: { readonly pin?: string | undefined };
}

export interface MemberParts {
  readonly config: MemberConfig;
  readonly host: MemberHost;
  /** Without a bus, heartbeats go over the direct lanes alone. */
  readonly bus?: MessageBus | undefined;
  /** This source resolves the configured names of the coordinators. See `coordinatorSource` in the configuration. */
  readonly coordinators: CoordinatorSource;
  /** This is the token for the coordinators. See `tokenSource` in the configuration. */
  readonly token?: AgentOptions['token'];
}

export interface MemberAgentOptions extends AgentOptions {
  readonly coordinators: CoordinatorSource;
  readonly logger: Logger;
}

/**
 * Adds the tag that marks Muster's own services. If the user's tags leave no room for it, coordinators recognise these
 * services by their checks.
 */
const withOwnerTag = (tags: MemberConfig['node']['tags']): MemberConfig['node']['tags'] =>
  tagsSchema.safeParse({ ...tags, [OWNER_TAG]: 'muster' }).data ?? tags;

export const memberOptions = (parts: MemberParts): MemberAgentOptions => {
  const { config, host, bus, coordinators, token } = parts;
  const { nodeId, service, metrics, logger, health } = host;
  return {
    nodeId,
    service,
    zone: config.node.zone,
    tags: withOwnerTag(config.node.tags),
    // The URL is a function, because it is known only once the server listens.
    httpUrl: () => host.httpUrl,
    bus,
    coordinators,
    token,
    tls: { ...config.tls, pin: config.cluster?.pin },
    heartbeat: config.heartbeat,
    probe: { host: config.http.host, port: config.node.probePort },
    // Requests are not counted: producers and consumers count their own operations, and a gateway only passes errors
    // on.
    countRequests: false,
    // Calls and consumers are not observed automatically, because these services check their bus and database, watch
    // their own subscriptions, and call dead members on purpose.
    countCalls: false,
    watchConsumers: false,
    metrics,
    logger,
    onIncarnation: (incarnation) => health.announceIncarnation(incarnation),
    onDrain: (isDraining) => health.drain(isDraining),
  };
};
