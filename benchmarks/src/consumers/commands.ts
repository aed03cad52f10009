/** The benchmarks of stuck-consumer detection. */
import { INSIDE } from '@muster/test-cluster';
import type { Command } from 'commander';
import type { BenchReport } from '../report.js';
import { runInsideWithKafka } from '../with-kafka.js';
import type { BusyOptions } from './busy-hand-over.js';

export function addConsumerBenchmarks(
  program: Command,
  count: (text: string) => number,
  print: (report: BenchReport, json: boolean | undefined) => void,
): void {
  const add = <Options>(name: string, description: string, run: (options: Options) => Promise<BenchReport>): Command =>
    program
      .command(name)
      .description(description)
      .option('--json', 'machine-readable')
      .action(async (options: Options & { json?: boolean }) => {
        print(await run(options), options.json);
        // Consumers that were made to hang cannot be stopped.
        process.stdout.write('', () => process.exit());
      });
  add(
    'consumers-quiet',
    'healthy consumers on real Kafka through rebalances and broker restarts: false alarms',
    async (options: { minutes: number }) => (await import('./quiet.js')).quiet(options),
  ).option('--minutes <n>', 'how long', count, 60);
  add(
    'consumers-found',
    'of 50 groups on real Kafka five hang and one stops fetching: who is named, and when',
    async () => (await import('./found.js')).found(),
  );
  add(
    'consumers-handover',
    "from kill -9 of a consumer until its partitions are read again, on three brokers; the broker's own time-out beside",
    async (options: { trials: number }) => (await import('./hand-over.js')).handOver(options),
  ).option('--trials <n>', 'of each client', count, 15);
  add('consumers-handover-busy', 'the same beside busy loops, in many groups at once', async (options: BusyOptions) =>
    (await import('./busy-hand-over.js')).busyHandOver(options),
  )
    .option('--loops <n>', 'busy loops', count, 16)
    .option('--groups <n>', 'of two consumers', count, 11)
    .option('--rounds <n>', 'kills in each group', count, 4);
  add(
    'consumers-no-removal',
    'consumers are paused, cut off, restarted and killed while leaders change: is a living one removed from its group?',
    async (options: { rounds: number; seed: number }) => {
      if (process.env[INSIDE] !== undefined) return (await import('./no-removal.js')).noRemoval(options);
      const code = await runInsideWithKafka(process.env);
      if (code === null) throw new Error('this needs Linux with `unshare`, `nsenter`, `ip` and `iptables`');
      return process.exit(code);
    },
  )
    .option('--rounds <n>', 'harms in all', count, 200)
    .option('--seed <n>', 'of their order', count, 1);
  add(
    'consumers-cost',
    'what the watch costs a leader with many groups of 50 partitions, and a consumer for each record',
    async (options: { groups: number }) => (await import('./cost.js')).cost(options),
  ).option('--groups <n>', 'consumer groups', count, 1000);
  add(
    'consumers-simulated',
    'healthy consumers of nine kinds in virtual time: false alarms, and hangs found',
    async (options: { days: number; seed: number }) => (await import('./simulated.js')).simulated(options),
  )
    .option('--days <n>', 'of all groups together', count, 1000)
    .option('--seed <n>', 'of the first day', count, 1);
}
