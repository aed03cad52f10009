/**
 * All that the preload does on Bun and Deno. The agent's hooks rely on the insides of Node, so a member there may miss
 * its failed requests, and its orderly stop may look like a crash.
 */
import { fieldsOf, safely } from '../hooks/guards.js';
import { valueOf } from '../identity/variables.js';
import { PARENT_VARIABLE, parentMark } from './settings.js';

interface DenoGlobal {
  readonly permissions: { querySync(wanted: { name: 'env' }): { state: string } };
}

export function sayNotObserved(runtime: string): void {
  if (safely(isMeantToBePassive) === true) return;
  console.error(
    `muster: not joining: ${runtime} is not observed, because the agent needs Node: watch this program from outside, with muster run --service NAME --port PORT`,
  );
}

function isMeantToBePassive(): boolean {
  // Deno would stop and ask its user before a variable is read without permission.
  const deno = fieldsOf(globalThis)['Deno'] as DenoGlobal | undefined;
  if (deno !== undefined && deno.permissions.querySync({ name: 'env' }).state !== 'granted') return false;
  const { env } = process;
  return valueOf(env, 'MUSTER_JOIN') === 'never' || env[PARENT_VARIABLE] === parentMark(env);
}
