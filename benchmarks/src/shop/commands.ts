/** The benchmarks on the corpus, on `examples/shop`, on the agent's cost, and on baselines. */
import type { Command } from 'commander';
import type { CorpusOptions } from '../corpus/corpus.js';
import type { RowOptions } from '../corpus/row/rows.js';
import type { BenchReport } from '../report.js';
import type { AgentCostOptions } from '../wide/agent-cost.js';
import { AGENT_ROUNDS } from '../wide/agent-figures.js';
import type { IncidentOptions } from './incidents.js';

interface CorpusFlags extends CorpusOptions, RowOptions {
  readonly inARow?: boolean;
  readonly list?: boolean;
  readonly json?: boolean;
}

export function addShopBenchmarks(
  program: Command,
  count: (text: string) => number,
  print: (report: BenchReport, json: boolean | undefined) => void,
): void {
  program
    .command('record-exports')
    .description('records the spans of Python, Java and Go that quick tests replay')
    .option('--installed <folder>', 'where the corpus has installed the application `mixed`')
    .option('--library', "record Django and Python's task queues instead")
    .action(async ({ installed, library }: { installed?: string; library?: boolean }) =>
      library
        ? (await import('../exports/record-library.js')).recordLibrary()
        : (await import('../exports/record-exports.js')).recordExports(installed),
    );
  program
    .command('corpus')
    .description('faults of real applications: how often cause, severity and later messages are right')
    .argument('[names...]', 'pairs such as unleash/database-frozen, applications, faults, or slowdowns; by default all')
    .option('--list', 'only list the pairs, with their right answers')
    .option('--quick', 'a cross-section')
    .option('--resume', 'leave out the pairs that have a result from an earlier run')
    .option('--in-a-row', 'play the faults of each named application one after the other, on one Muster')
    .option('--seed <n>', 'with --in-a-row: decides order and pauses; with --replay too, judges that play', count)
    .option('--replay', 'judge the committed recordings, with no server')
    .option('--release <role>', 'with --replay: puts in a harmless release of the faulty, caller or unrelated services')
    .option('--lead <s>', 'with --release: that long before each fault, or as early as the recording allows', count, 15)
    .option('--save', 'write the recordings and scores that `npm test` checks')
    .option('--jobs <n>', 'pairs at a time', count, 4)
    .option('--busy-loops <n>', 'processes that use up the CPU meanwhile', count)
    .option('--json', 'machine-readable')
    .action(async (names: string[], options: CorpusFlags) => {
      if (options.inARow) {
        const { listRows, runRows } = await import('../corpus/row/rows.js');
        if (options.list) console.log(listRows(names, options).join('\n'));
        else print(await runRows(names, options), options.json);
        return;
      }
      if (options.seed !== undefined) throw new Error('--seed needs --in-a-row.');
      const { corpus, listPairs } = await import('../corpus/corpus.js');
      if (options.list) console.log(listPairs(names, options).join('\n'));
      else print(await corpus(names, options), options.json);
    });
  program
    .command('incidents')
    .description('nine failures of an application: whether the first message names the cause, with Prometheus beside')
    .option('--only <names...>', 'these failures, or rolling-restart')
    .option('--no-peer', 'without Prometheus and Alertmanager')
    .option('--quiet-seconds <n>', 'ordinary load after the rolling restart', count, 20)
    .option('--fleets <n>', 'simulated fleets; 0 for none', (text) => (text === '0' ? 0 : count(text)), 1000)
    .option('--simulated', 'only the simulated fleets')
    .option('--json', 'machine-readable')
    .action(async (options: IncidentOptions & { json?: boolean }) =>
      print(await (await import('./incidents.js')).incidents(options), options.json),
    );
  addAgentCost(program, count, print);
  program
    .command('baselines')
    .description('time and memory for the baselines of 50 and 500 services, with none, some and all of them slow')
    .option('--json', 'machine-readable')
    .action(async ({ json }: { json?: boolean }) => print(await (await import('../slowdowns/fleet.js')).fleet(), json));
}

function addAgentCost(
  program: Command,
  count: (text: string) => number,
  print: (report: BenchReport, json?: boolean) => void,
): void {
  program
    .command('agent-cost')
    .description(
      'CPU and memory that the preload, Sentry and dd-trace add to queries, NestJS, records, errors and GraphQL',
    )
    .option('--rounds <n>', 'for each load', count, AGENT_ROUNDS)
    .option('--only <files...>', 'some of orders.cjs, nest.cjs, consumer.cjs and graphql.cjs')
    .option('--release <commit>', 'a past release whose agent runs in place of Sentry and dd-trace')
    .option('--json', 'machine-readable')
    .action(async (options: AgentCostOptions & { json?: boolean }) =>
      print(await (await import('../wide/agent-cost.js')).agentCost(options), options.json),
    );
}
