/**
 * Declares the private options of the preload's agent, and tells the preload when the application makes its own agent.
 */
import { channel } from 'node:diagnostics_channel';
import type { Seeds } from '../lane/discovery.js';
import type { CallTable } from '../observe/call-table.js';
import { type AgentOptions, SWITCHED_OFF } from '../options/options.js';
import type { HeldNodeId } from './held-node-id.js';

/** Only the preload passes this option. An agent that has it never keeps the process alive. */
export const SEEDS: unique symbol = Symbol('muster.seeds');
export type PreloadedOptions = AgentOptions & { readonly [SEEDS]: Seeds };
export const seedsIn = (options: AgentOptions): Seeds | undefined => (options as Partial<PreloadedOptions>)[SEEDS];

/**
 * New agents are announced on a diagnostics channel, because the preload is a separate copy of this code and may have
 * another version.
 */
export const OWN_AGENTS = 'muster:agent:created';

/** Announces the application's own agent, so that a preload stops its agent and the process does not join twice. */
export function announceAgent(options: AgentOptions): void {
  const isOff = options === SWITCHED_OFF || options.enabled === false;
  if (!isOff && seedsIn(options) === undefined) channel(OWN_AGENTS).publish({ service: options.service });
}

/**
 * This option supplies the node id later, because the preload makes its agent before it knows whether the process
 * listens.
 */
export const LATE_IDENTITY = Symbol('late identity');

export interface LateIdentity {
  /** The agent reads this id only when it starts or reports a crash. */
  readonly id: HeldNodeId;
  readonly rpcUrl: () => string | undefined;
  /** True if the process itself listens on the ports that it announces. */
  readonly holdsPort: boolean;
}

export const lateIdentityIn = (options: AgentOptions & { [LATE_IDENTITY]?: LateIdentity }): LateIdentity | undefined =>
  options[LATE_IDENTITY];

/** This option holds a signal that is aborted once the process has ignored a request to stop. */
export const IGNORED_STOP = Symbol('ignored stop');

export const ignoredStopIn = (options: AgentOptions & { [IGNORED_STOP]?: AbortSignal }): AbortSignal | undefined =>
  options[IGNORED_STOP];

/** This option holds the calls that the preload counted before it made the agent. */
export const EARLY_CALLS = Symbol('early calls');

export const earlyCallsIn = (options: AgentOptions & { [EARLY_CALLS]?: CallTable }): CallTable | undefined =>
  options[EARLY_CALLS];
