/** How the agent of the preload differs from one that the application makes, and how it learns of such a one. */
import { channel } from 'node:diagnostics_channel';
import type { Seeds } from '../lane/discovery.js';
import type { CallTable } from '../observe/call-table.js';
import { type AgentOptions, SWITCHED_OFF } from '../options/options.js';
import type { HeldNodeId } from './held-node-id.js';

/** Only the preload gives this option. Its agent never keeps the process alive. */
export const SEEDS: unique symbol = Symbol('muster.seeds');
export type PreloadedOptions = AgentOptions & { readonly [SEEDS]: Seeds };
export const seedsIn = (options: AgentOptions): Seeds | undefined => (options as Partial<PreloadedOptions>)[SEEDS];

/** A channel, because the preload is another copy of this code, and may be of another version. */
export const OWN_AGENTS = 'muster:agent:created';

/** Makes a preload stand down, so that the process does not join twice. */
export function announceAgent(options: AgentOptions): void {
  const isOff = options === SWITCHED_OFF || options.enabled === false;
  if (!isOff && seedsIn(options) === undefined) channel(OWN_AGENTS).publish({ service: options.service });
}

/** The preload makes its agent before it knows whether the process will listen. */
export const LATE_IDENTITY = Symbol('late identity');

export interface LateIdentity {
  /** The agent does not read it before it starts, or reports a crash. */
  readonly id: HeldNodeId;
  readonly rpcUrl: () => string | undefined;
}

export const lateIdentityIn = (options: AgentOptions & { [LATE_IDENTITY]?: LateIdentity }): LateIdentity | undefined =>
  options[LATE_IDENTITY];

/** The option with a signal that is aborted once the process has ignored a request to stop. */
export const IGNORED_STOP = Symbol('ignored stop');

export const ignoredStopIn = (options: AgentOptions & { [IGNORED_STOP]?: AbortSignal }): AbortSignal | undefined =>
  options[IGNORED_STOP];

/** The option with the calls that the preload has counted before it made the agent. */
export const EARLY_CALLS = Symbol('early calls');

export const earlyCallsIn = (options: AgentOptions & { [EARLY_CALLS]?: CallTable }): CallTable | undefined =>
  options[EARLY_CALLS];
