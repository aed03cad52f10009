/** `npm run simulate -- claims`: faults beside harmless events and lost records, as `simulate-claims.ts` plays them. */
import { runSeeds, type SeedResult } from '../seeds-command.js';
import { simulateClaims } from './simulate-claims.js';

const SEEDS_SHOWN_MAX = 8;

/** Lists a kind of fault only if a case of it is broken. */
function formatTotals(totals: Readonly<Record<string, number>>, violated: readonly SeedResult[]): string[] {
  return Object.keys(totals)
    .sort()
    .flatMap((name) => {
      const seeds = violated.flatMap(({ seed, counts }) => (name in counts ? seed : [])).sort((a, b) => a - b);
      if (name.includes(':') && seeds.length === 0) return [];
      const [cases, broken] = [totals[name], seeds.length].map((count) => String(count).padStart(5));
      return `${name.padEnd(48)} ${cases} cases ${broken} broken  ${seeds.slice(0, SEEDS_SHOWN_MAX).join(' ')}`.trimEnd();
    });
}

export function runClaimsCommand(args: readonly string[]): Promise<void> {
  const description = 'Faults beside a harmless release, restart or scan, and before a leader that has lost records.';
  const entry = new URL('./claims-job.js', import.meta.url);
  return runSeeds({ name: 'claims', description, entry, simulate: simulateClaims, canTrace: true, formatTotals }, args);
}
