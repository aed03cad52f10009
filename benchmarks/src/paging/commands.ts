/** The benchmarks on what wakes a person. */
import { type Command, Option } from 'commander';
import type { BenchReport } from '../report.js';
import type { WeekBenchOptions } from './week.js';

export function addPagingBenchmarks(
  program: Command,
  count: (text: string) => number,
  print: (report: BenchReport, json: boolean | undefined) => void,
): void {
  program
    .command('week')
    .description(
      'pages, warnings and silent incidents in a simulated week of 20 services, with burn-rate alerts beside',
    )
    .option('--seed <n>', 'the same seed gives the same week', count, 1)
    .option('--days <n>', 'only the first days', count, 7)
    .addOption(
      new Option('--incidents <mode>', 'the weeks to play').choices(['with', 'without', 'both']).default('both'),
    )
    .option('--data <folder>', "takes the rates from a copy of Microsoft's Cloud Monitoring Dataset")
    .option('--step <seconds>', 'between heartbeats while nothing happens', count, 50)
    .option('--verbose', 'lists each message and each incident')
    .option('--explain <times...>', 'prints the stages of the diagnosis at a day and time, such as 2/14:30:05')
    .option('--json', 'machine-readable')
    .action(async (options: WeekBenchOptions & { json?: boolean }) =>
      print((await import('./week.js')).week(options), options.json),
    );
}
