/** Lets `muster run` supply the results of a program that it observes from outside, such as by its spans. */
import type { EvidenceKind, Results, Runtime, Uncounted } from '@muster/contracts';
import type { AgentOptions } from '../options/options.js';

/** Holds what is known about the program for one heartbeat. */
export interface ProgramFacts {
  readonly results: Results | undefined;
  /** The share of requests that has failed since the last heartbeat. */
  readonly errorRate: number;
  readonly observes: EvidenceKind[];
  /** The work that is known to be missing from the results. */
  readonly uncounted?: readonly Uncounted[] | undefined;
  readonly runtime: Runtime | undefined;
  /** The program's version. The tag `version` takes precedence. */
  readonly release: string | undefined;
}

/** An agent calls this before its first heartbeat, and then calls the returned function for each heartbeat. */
type ProgramObserver = () => () => ProgramFacts;

const OBSERVER = Symbol('observer of the program');

export const observerIn = (options: AgentOptions & { [OBSERVER]?: ProgramObserver }): ProgramObserver | undefined =>
  options[OBSERVER];

/** This function exists for `muster run`. A member does not need it. */
export const programs = {
  /** Returns the options with which an agent reports those facts. */
  observedBy: (observer: ProgramObserver): Partial<AgentOptions> => ({ [OBSERVER]: observer }) as Partial<AgentOptions>,
};
