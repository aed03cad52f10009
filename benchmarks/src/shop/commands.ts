/** The benchmarks on `examples/shop`. */
import type { Command } from 'commander';
import type { BenchReport } from '../report.js';

export function addShopBenchmarks(
  program: Command,
  count: (text: string) => number,
  print: (report: BenchReport, json: boolean | undefined) => void,
): void {
  program
    .command('shop')
    .description(
      'four NestJS services without checks: false alarms, and the time from each of nine failures to its message',
    )
    .option('--quiet-seconds <n>', 'ordinary load before the failures', count, 1800)
    .option('--json', 'machine-readable')
    .action(async (options: { quietSeconds: number; json?: boolean }) =>
      print(await (await import('./incidents.js')).incidents(options), options.json),
    );
  program
    .command('shop-cost')
    .description('CPU and memory of a NestJS service, with and without the counting of calls and requests')
    .option('--rounds <n>', 'each with new processes', count, 7)
    .option('--json', 'machine-readable')
    .action(async (options: { rounds: number; json?: boolean }) =>
      print(await (await import('./cost.js')).cost(options), options.json),
    );
}
