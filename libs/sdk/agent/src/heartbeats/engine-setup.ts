/** What the engine takes from the options, whatever the state of the agent. */
import type { Beat } from '@muster/contracts';
import type { EngineSetup, MainFacts } from '../engine/messages.js';
import { type AgentOptions, probeHostsOf } from '../options/options.js';
import { ownHeapLimitBytes } from '../vitals/near-limits.js';

export const fixedSetup = (
  { v, nodeId, intervalMs, service, zone, tags, resources }: Beat,
  { httpUrl }: MainFacts,
  { probe, rpcUrl, tls, vitalsOf, bus }: AgentOptions,
): Pick<EngineSetup, 'identity' | 'probe' | 'tls' | 'vitalsOf' | 'beatsTogether' | 'heapLimitBytes'> => ({
  identity: { v, nodeId, intervalMs, service, zone, tags, resources },
  probe: probeHostsOf(probe, httpUrl ?? rpcUrl ?? null),
  tls,
  vitalsOf,
  heapLimitBytes: ownHeapLimitBytes(),
  // The embedded bus serves one machine. It stores and delivers simultaneous beats in one go.
  beatsTogether: bus?.kind === 'embedded',
});
