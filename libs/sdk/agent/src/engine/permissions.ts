/**
 * Says whether Node's permission model lets the agent start its thread. Node does not apply the model to a thread that
 * has options of its own, so the agent itself has to keep that thread from a network that the process may not use.
 */
import { ownOptionNames } from '../runtime/node-options.js';

/** Returns the options that Node would need for that thread, such as `--allow-worker`. */
export function missingPermissions(): string[] {
  const { permission } = process as Partial<NodeJS.Process>;
  if (permission === undefined || isOnlyAudited()) return [];
  // A release of Node without the option does not restrict that scope.
  return ['worker', 'net']
    .filter((scope) => process.allowedNodeEnvironmentFlags.has(`--allow-${scope}`) && !permission.has(scope))
    .map((scope) => `--allow-${scope}`);
}

/** Throws an error that says what the user has to change. */
export function requirePermissions(): void {
  const missing = missingPermissions();
  if (missing.length > 0)
    throw new Error(`Node's permission model keeps the agent from running: start Node with ${missing.join(' and ')}`);
}

function isOnlyAudited(): boolean {
  const options = ownOptionNames();
  return options.includes('--permission-audit') && !options.includes('--permission');
}
