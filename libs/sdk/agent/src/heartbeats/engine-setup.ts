/** Builds the part of the engine's setup that comes from the options, and does not depend on the agent's state. */
import type { Beat } from '@muster/contracts';
import type { EngineSetup, MainFacts } from '../engine/messages.js';
import { type AgentOptions, probeHostsOf } from '../options/options.js';
import { ownHeapLimitBytes } from '../vitals/near-limits.js';

export const fixedSetup = (
  { v, nodeId, intervalMs, service, zone, tags, resources }: Beat,
  { httpUrl }: MainFacts,
  { probe, rpcUrl, tls, vitalsOf, bus, heartbeat, coordinators }: AgentOptions,
): Pick<
  EngineSetup,
  'identity' | 'probe' | 'tls' | 'vitalsOf' | 'beatsTogether' | 'heapLimitBytes' | 'kafkaPrefix'
> => ({
  identity: { v, nodeId, intervalMs, service, zone, tags, resources },
  probe: probeHostsOf(probe, httpUrl ?? rpcUrl ?? null),
  tls,
  kafkaPrefix:
    heartbeat?.kafka && !(Array.isArray(coordinators) && coordinators.length === 0)
      ? (heartbeat.kafka.prefix ?? '')
      : undefined,
  vitalsOf,
  heapLimitBytes: ownHeapLimitBytes(),
  // Members on the embedded bus send their heartbeats together, because it stores and delivers them in one batch then.
  beatsTogether: bus?.kind === 'embedded',
});
