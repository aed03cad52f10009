/** `npm run simulate -- harm`: losses of good work and harmless changes, as `simulate-harm.ts` plays them. */
import { runSeeds, type SeedResult } from '../seeds-command.js';
import { PROPERTY_NAMES, simulateHarm } from './simulate-harm.js';

const SEEDS_SHOWN_MAX = 30;

function formatTotals(totals: Readonly<Record<string, number>>, violated: readonly SeedResult[]): string[] {
  return PROPERTY_NAMES.filter((name) => name in totals).map((name) => {
    const seeds = violated.flatMap(({ seed, counts }) => (name in counts ? seed : [])).sort((a, b) => a - b);
    const shown = [...seeds.slice(0, SEEDS_SHOWN_MAX), ...(seeds.length > SEEDS_SHOWN_MAX ? ['…'] : [])].join(' ');
    const [applied, broken] = [totals[name], seeds.length].map((count) => String(count).padStart(5));
    return `${name.padEnd(10)} ${applied} applied ${broken} broken  ${shown}`.trimEnd();
  });
}

export function runHarmCommand(args: readonly string[]): Promise<void> {
  const description = 'Losses of good work in generated services, and harmless changes of their traffic.';
  const entry = new URL('./harm-job.js', import.meta.url);
  const command = { name: 'harm', description, entry, simulate: simulateHarm, formatTotals };
  return runSeeds({ ...command, canTrace: true, properties: PROPERTY_NAMES }, args);
}
