import type { Command } from 'commander';
import type { BenchReport } from '../report.js';
import type { ServerOptions } from './server.js';

const PARTS = ['start', 'idle', 'flood'];

export function addServerBenchmark(
  program: Command,
  count: (text: string) => number,
  someOf: (known: readonly string[]) => (text: string) => readonly string[],
  print: (report: BenchReport, json: boolean | undefined) => void,
): void {
  program
    .command('server')
    .description('`muster server` from its package: CPU to start, idle memory, and detection during a flood')
    .option('--only <parts>', PARTS.join(', '), someOf(PARTS), PARTS)
    .option('--packages <files...>', 'tarballs of muster-cluster, measured in turns (default: this checkout)')
    .option('--starts <n>', 'on a new folder, and as many on a used one', count, 7)
    .option('--minutes <n>', 'for which the server is idle', count, 30)
    .option('--members <n>', 'of the idle server', count, 20)
    .option('--kills <n>', 'with a flood, and as many without', count, 7)
    .option('--json', 'machine-readable')
    .action(async (options: ServerOptions & { json?: boolean }) =>
      print(await (await import('./server.js')).server(options), options.json),
    );
}
