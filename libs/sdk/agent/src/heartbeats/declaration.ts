/** Says which runtime a heartbeat is about, and what this agent observes of it. */
import {
  type Beat,
  type EvidenceKind,
  type Runtime,
  type Uncounted,
  UNCOUNTED_MAX,
  UNCOUNTED_NAME_LENGTH_MAX,
} from '@muster/contracts';
import { safely } from '../hooks/guards.js';
import { listUncountedWork } from '../integrations/unobserved.js';
import type { AgentOptions } from '../options/options.js';
import type { ProgramFacts } from './program-facts.js';

type Declaration = Pick<Beat, 'runtime' | 'observes' | 'uncounted'>;

const OF_WORK: EvidenceKind[] = [
  'work',
  'unfinished',
  'own-time',
  'caught-errors',
  'handler-failures',
  'full-counts',
  'prompt-reports',
];
const OF_CALLS: EvidenceKind[] = ['calls', 'pools', 'connections'];

function readOwnRuntime(): Runtime {
  const name = ['bun', 'deno'].find((other) => other in process.versions) ?? 'node';
  return { name, version: process.versions[name] };
}

/** The texts are cut to the limits of a heartbeat, because coordinators reject an invalid one. */
function describeProgram(runtime: AgentOptions['runtime']): Runtime {
  if (typeof runtime?.name !== 'string' || runtime.name === '') return { name: 'unknown' };
  const { name, version } = runtime;
  return { name: name.slice(0, 32), ...(typeof version === 'string' && { version: version.slice(0, 64) }) };
}

function declareUncounted(all: readonly Uncounted[]): Pick<Declaration, 'uncounted'> {
  const uncounted = all
    .filter(({ name }) => name !== '')
    .slice(0, UNCOUNTED_MAX)
    .map(({ kind, name }) => ({ kind, name: name.slice(0, UNCOUNTED_NAME_LENGTH_MAX).toWellFormed() }));
  return uncounted.length === 0 ? {} : { uncounted };
}

/**
 * Returns the fields for one heartbeat. An agent that observes all that coordinators assume declares it only together
 * with its environment, because a heartbeat with these fields cannot take the compact form.
 */
export function declareObservation(
  { vitalsOf, runtime, countCalls }: Pick<AgentOptions, 'vitalsOf' | 'runtime' | 'countCalls'>,
  { results, environment }: Pick<Beat, 'results' | 'environment'>,
  program?: Pick<ProgramFacts, 'runtime' | 'observes' | 'uncounted'>,
): Declaration | undefined {
  if (vitalsOf !== undefined)
    return {
      runtime: describeProgram(program?.runtime ?? runtime),
      observes: program?.observes ?? [],
      ...declareUncounted(program?.uncounted ?? []),
    };
  const observesCalls = countCalls !== false;
  const isDue = environment !== undefined || (!observesCalls && results !== undefined);
  if (!isDue) return undefined;
  return {
    runtime: readOwnRuntime(),
    observes: observesCalls ? [...OF_WORK, ...OF_CALLS] : OF_WORK,
    ...declareUncounted(safely(listUncountedWork) ?? []),
  };
}
