/** The benchmarks on what wakes a person. */
import { type Command, Option } from 'commander';
import type { BenchReport } from '../report.js';
import type { OrdinaryOptions } from './ordinary.js';
import type { TrafficOptions } from './traffic.js';
import type { WeekBenchOptions } from './week.js';

export function addPagingBenchmarks(
  program: Command,
  count: (text: string) => number,
  print: (report: BenchReport, json: boolean | undefined) => void,
): void {
  const countOrNone = (text: string): number => (text === '0' ? 0 : count(text));
  program
    .command('ordinary')
    .description('pages and warnings in ordinary situations, played together with real processes')
    .addOption(
      new Option('--play <what>', 'or outages without a 5xx, or traffic that stops')
        .choices(['situations', 'outages', 'ingress'])
        .default('situations'),
    )
    .option('--steady <seconds>', 'plain traffic at first (default: 90, 180 for outages, 12600 for ingress)', count)
    .option('--record <file>', 'keeps the last ten minutes for `muster replay`')
    .option('--json', 'machine-readable')
    .action(async (options: OrdinaryOptions & { json?: boolean }) =>
      print(await (await import('./ordinary.js')).ordinary(options), options.json),
    );
  program
    .command('traffic')
    .description('pages and warnings on real access logs, and how many injected losses and harmless twins are sent')
    .argument('<files...>', 'reduced logs, as benchmarks/README.md describes them; .gz is unpacked')
    .option('--speed <times>', 'plays the log so many times as fast', count, 1)
    .option('--members <n>', 'behind a round-robin balancer', count, 1)
    .option('--proxy', 'gives all clients one address')
    .option('--onsets <n>', 'moments at which 20 losses and 6 twins are tried; 0 plays only the log', countOrNone, 20)
    .option('--seed <n>', 'the same seed gives the same trials', count, 1)
    .option('--verbose', 'lists each message of the untouched log')
    .option('--json', 'machine-readable')
    .action(async (files: string[], options: TrafficOptions & { json?: boolean }) =>
      print((await import('./traffic.js')).traffic(files, options), options.json),
    );
  program
    .command('week')
    .description(
      'pages, warnings and silent incidents in a simulated week of 24 services, with burn-rate alerts beside',
    )
    .option('--seed <n>', 'the same seed gives the same week', count, 1)
    .option('--days <n>', 'only the first days', count, 7)
    .addOption(
      new Option('--incidents <mode>', 'the weeks to play').choices(['with', 'without', 'both']).default('both'),
    )
    .option('--data <folder>', "takes the rates from a copy of Microsoft's Cloud Monitoring Dataset")
    .option('--step <seconds>', 'between heartbeats while nothing happens', count, 50)
    .option('--verbose', 'lists each incident, and each message with its grounds and the events at its time')
    .option('--explain <times...>', 'prints the stages of the diagnosis at a day and time, such as 2/14:30:05')
    .option('--json', 'machine-readable')
    .action(async (options: WeekBenchOptions & { json?: boolean }) =>
      print((await import('./week.js')).week(options), options.json),
    );
}
