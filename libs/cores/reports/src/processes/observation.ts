/** This file reads what a process runs on and which kinds of evidence it reports, with defaults for older senders. */
import type { Beat, EvidenceKind, Uncounted } from '@muster/contracts';

export interface Observation {
  /** This is the name of the runtime, such as `node`, `python` or `unknown`. */
  readonly runtime: string;
  readonly kinds: readonly string[];
  /** This lists the work that the process knows to be missing from its counts. */
  readonly uncounted?: readonly Uncounted[] | undefined;
}

/** This is assumed of a heartbeat that declares nothing, as most of the agent's do. A new kind must be declared. */
const OF_RELEASED_AGENT: Observation = {
  runtime: 'node',
  kinds: [
    'work',
    'calls',
    'unfinished',
    'pools',
    'own-time',
    'connections',
    'caught-errors',
    'handler-failures',
    'full-counts',
    'prompt-reports',
  ] satisfies EvidenceKind[],
};
/** This is assumed of a wrapper or a script that declares nothing. */
const OF_OUTSIDER: Observation = { runtime: 'unknown', kinds: [] };

/** Returns what holds after this heartbeat. `known` is what earlier heartbeats of the same process have declared. */
export function readObservation({ runtime, observes, uncounted, vitals }: Beat, known?: Observation): Observation {
  const assumed = known ?? (vitals.unmeasured?.eventLoop === true ? OF_OUTSIDER : OF_RELEASED_AGENT);
  if (runtime === undefined && observes === undefined) return assumed;
  return { ...assumed, ...(runtime && { runtime: runtime.name }), ...(observes && { kinds: observes, uncounted }) };
}
