/** `muster-agent/gossip`: gossip for a service that embeds the agent. A service that does not import it pays nothing. */
import { publicUrl } from '@muster/contracts';
import { MemberGossip } from './member/member-gossip.js';
import { ownResources } from './member/own-resources.js';
import { GOSSIP_PORT, readAddress } from './member/seeds.js';
import { KeyRing } from './wire/key-ring.js';

export interface AgentGossipOptions {
  /** These four must match the agent's options. */
  readonly service: string;
  readonly httpUrl: string;
  readonly zone?: string | undefined;
  readonly tags?: Readonly<Record<string, string>> | undefined;
  /** The cluster's `gossip.key`. A function is called every second for a list, whose first key encrypts. */
  readonly key: string | (() => readonly string[]);
  /** Other members as `host` or `host:port`. One that answers is enough. */
  readonly join: readonly string[];
  /** Address to listen on. Default: the host of `httpUrl`, at which others reach this member in any case. */
  readonly host?: string | undefined;
  /** For UDP and TCP; 0 takes any free one. Default 7946. */
  readonly port?: number | undefined;
  /** The cluster's `cluster.name`. Default `muster`. */
  readonly cluster?: string | undefined;
  /** The cluster's `gossip.flatMembersMax`. Default 500. */
  readonly flatMembersMax?: number | undefined;
  /** Default: warnings go to standard error. */
  readonly onWarning?: ((text: string) => void) | undefined;
}

/** Starts to gossip; call it after `agent.start()`. Throws for options that are invalid, and never later. */
export function startGossip(
  agent: { readonly nodeId: string; readonly incarnation: number; readonly isDraining: boolean },
  options: AgentGossipOptions,
): { leave(): Promise<void> } {
  requireOptions(options);
  const { service, httpUrl, zone = 'default', tags = {}, cluster = 'muster', key, onWarning = console.error } = options;
  const keys = typeof key === 'string' ? () => [key] : key;
  // Refuses a key of the wrong length.
  new KeyRing(keys());
  const seeds = options.join.map(
    (text) => readAddress(text) ?? refuse(`cannot join '${text}': write host or host:port`),
  );
  const lasting = { cluster, service, zone, tags, httpUrl: publicUrl(httpUrl), resources: ownResources() };
  const { hostname } = new URL(httpUrl);
  const gossip = new MemberGossip({
    nodeId: agent.nodeId,
    card: () => ({ ...lasting, incarnation: agent.incarnation, isDraining: agent.isDraining }),
    keys,
    host: options.host ?? hostname,
    port: options.port ?? GOSSIP_PORT,
    flatMembersMax: options.flatMembersMax,
    advertiseHost: hostname,
    join: () => Promise.resolve(seeds),
    logger: { info: () => {}, warn: (facts, text) => onWarning([text, ...Object.values(facts)].join('; ')) },
  });
  gossip.start();
  return { leave: () => gossip.leave() };
}

/** Runtime checks, for plain JavaScript callers and values from the environment. */
function requireOptions({ service, httpUrl = '', key, join }: Partial<AgentGossipOptions> = {}): void {
  if (typeof service !== 'string') refuse("needs the agent's service, such as 'billing'");
  if (!/^https?:/.test(httpUrl) || !URL.canParse(httpUrl))
    refuse("needs the agent's httpUrl, such as 'http://10.0.0.7:9000'");
  if (typeof key !== 'string' && typeof key !== 'function')
    refuse("needs a key: the cluster's gossip.key, as a string");
  if (!Array.isArray(join)) refuse("needs a list of members to join, such as ['10.0.0.1:7946']");
}

function refuse(why: string): never {
  throw new Error(`gossip ${why}`);
}
