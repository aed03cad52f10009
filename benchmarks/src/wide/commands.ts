import type { Command } from 'commander';
import { machineConditions } from '../conditions.js';
import { printLine } from '../progress.js';
import { AGENT_ROUNDS, listAgentTimings } from './agent-figures.js';
import { drawRows, rank, type Timing } from './ranking.js';

interface WideOptions {
  readonly only: readonly string[];
  readonly records: number;
  readonly members: number;
  readonly json?: boolean;
}

const PARTS: Readonly<Record<string, (options: WideOptions) => Promise<Timing[]>>> = {
  gateway: async () => (await import('./gateway.js')).timeGateway(),
  embedded: async ({ records }) => (await import('./logs.js')).timeLogs('embedded', 1000 * Math.ceil(records / 10_000)),
  postgres: async ({ records }) => (await import('./logs.js')).timeLogs('PostgreSQL', records),
  fleet: async ({ members }) => (await import('./fleet.js')).timeFleet(members),
  agent: async () => listAgentTimings(await (await import('./agent-cost.js')).agentCost({ rounds: AGENT_ROUNDS })),
};

export function addWideBenchmark(
  program: Command,
  count: (text: string) => number,
  someOf: (known: readonly string[]) => (text: string) => readonly string[],
): void {
  const names = Object.keys(PARTS);
  program
    .command('wide')
    .description('each feature by command line, API and page, on a usual input and a tenfold one; the worst gap first')
    .option('--only <parts>', names.join(', '), someOf(names), names)
    .option('--records <n>', 'the usual number of log records, in whole thousands; embedded: a tenth', count, 100_000)
    .option('--members <n>', 'the usual number of members', count, 200)
    .option('--json', 'machine-readable')
    .action(async (options: WideOptions) => {
      const conditions = { ...machineConditions(), records: options.records, members: options.members };
      const timings: Timing[] = [];
      for (const name of options.only) {
        printLine(`wide: ${name}`);
        timings.push(...(await PARTS[name]!(options)));
      }
      const rows = rank(timings);
      const head = ['wide', ...Object.entries(conditions).map(([name, value]) => `  ${name}: ${value}`), ''];
      console.log(
        options.json
          ? JSON.stringify({ bench: 'wide', conditions, rows }, null, 2)
          : [...head, ...drawRows(rows)].join('\n'),
      );
    });
}
