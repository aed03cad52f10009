/** `npm run simulate -- sequences`: faults in a row, as `simulate-sequence.ts` runs them. */
import { runSeeds } from '../seeds-command.js';
import { simulateSequence } from './simulate-sequence.js';

export function runSequenceCommand(args: readonly string[]): Promise<void> {
  const description = 'Faults, repairs, rollouts, silences and failing receivers in a row, and what receivers hear.';
  const entry = new URL('./sequence-job.js', import.meta.url);
  return runSeeds({ name: 'sequences', description, entry, simulate: simulateSequence, canTrace: true }, args);
}
