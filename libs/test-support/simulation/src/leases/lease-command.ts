/** `npm run simulate -- leases`: holders and keepers of leases, as `simulate-leases.ts` runs them. */
import { runSeeds } from '../seeds-command.js';
import { simulateLeases } from './simulate-leases.js';

export function runLeaseCommand(args: readonly string[]): Promise<void> {
  const description =
    'The real holders and keepers of leases on a model of the log, under faults drawn for each seed; then peace.';
  const entry = new URL('./lease-job.js', import.meta.url);
  return runSeeds({ name: 'leases', description, entry, simulate: simulateLeases, minutes: 1 }, args);
}
