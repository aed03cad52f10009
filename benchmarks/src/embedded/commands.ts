/** The benchmarks of what services embed. */
import type { Command } from 'commander';
import type { BenchReport } from '../report.js';

export function addEmbeddedBenchmarks(
  program: Command,
  count: (text: string) => number,
  print: (report: BenchReport, json: boolean | undefined) => void,
): void {
  program
    .command('agent-idle')
    .description('CPU and memory of an idle agent; the bare process and an empty worker thread beside')
    .option('--seconds <n>', 'how long to measure', count, 60)
    .option('--json', 'machine-readable')
    .action(async (options: { seconds: number; json?: boolean }) =>
      print(await (await import('./agent-idle.js')).agentIdle(options), options.json),
    );
  program
    .command('preload')
    .description('how much later a program answers its first request with muster-agent/register')
    .option('--runs <n>', 'of each case', count, 20)
    .option('--json', 'machine-readable')
    .action(async (options: { runs: number; json?: boolean }) =>
      print(await (await import('./preload.js')).preload(options), options.json),
    );
  program
    .command('client-killed')
    .description('requests through the client while an instance is killed with -9; plain fetch beside')
    .option('--rate <n>', 'requests a second', count, 1000)
    .option('--seconds <n>', 'of each case', count, 10)
    .option('--json', 'machine-readable')
    .action(async (options: { rate: number; seconds: number; json?: boolean }) =>
      print(await (await import('./client-killed.js')).clientKilled(options), options.json),
    );
}
