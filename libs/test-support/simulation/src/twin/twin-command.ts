/** `npm run simulate -- twin`: Muster beside a plain round robin, as `simulate-twin.ts` plays them. */
import { runSeeds, type SeedResult } from '../seeds-command.js';
import { PROPERTIES, simulateTwin } from './simulate-twin.js';

const SEEDS_SHOWN_MAX = 12;

function formatTotals(totals: Readonly<Record<string, number>>, violated: readonly SeedResult[]): string[] {
  const counts = Object.entries(totals).filter(([name]) => !(name in PROPERTIES));
  const rows = Object.keys(PROPERTIES).map((name) => {
    const seeds = violated.flatMap(({ seed, counts: own }) => (name in own ? seed : [])).sort((a, b) => a - b);
    return `${name.padEnd(14)} ${String(seeds.length).padStart(5)} broken  ${seeds.slice(0, SEEDS_SHOWN_MAX).join(' ')}`.trimEnd();
  });
  return [...counts.map(([name, count]) => `${count} ${name}`), ...rows];
}

export function runTwinCommand(args: readonly string[]): Promise<void> {
  const description = 'One fleet, its events and its requests, through Muster and through a plain round robin.';
  const entry = new URL('./twin-job.js', import.meta.url);
  return runSeeds({ name: 'twin', description, entry, simulate: simulateTwin, canTrace: true, formatTotals }, args);
}
