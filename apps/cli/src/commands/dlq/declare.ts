/** Declares `muster dlq`. Like `program.ts`, it loads a command only when that one runs. */
import { Argument, type Command, Option } from 'commander';
import type { CliContext } from '../../context.js';
import type { ExitCode } from '../../exit-codes.js';
import { atLeast } from '../../options/value-parsers.js';
import type { ListOptions, RetryOptions, ShowOptions } from './dlq.js';
import type { Source } from './letter.js';

const load = () => import('./dlq.js');
const reasonOption = (): Option => new Option('--reason <text>', 'only those whose reason contains this text');

export function declareDlq(program: Command, context: CliContext, done: (code: ExitCode) => void): void {
  const dlq = program.command('dlq').description('dead letters: records that could not be stored, and why');
  const command = (name: string, description: string): Command =>
    dlq
      .command(name)
      .description(description)
      .option('--data <folder>', 'folder of the cluster (default: the nearest .muster)')
      .option('--json', 'for programs')
      .addHelpText(
        'after',
        '\nFor a cluster on Kafka, set MUSTER_BUS_URL=kafka://HOST:9092, or use the settings of a service.',
      );
  command('list', 'the newest dead letters, each with its reason')
    .addArgument(new Argument('[source]', 'default: logs and events').choices(['logs', 'events', 'heartbeats']))
    .option('--last <count>', 'how many', atLeast(1), 20)
    .addOption(reasonOption())
    .action(async (source: Source | undefined, flags: ListOptions) =>
      done(await (await load()).runList(context, source, flags)),
    );
  command('show <id>', 'one dead letter, with its record')
    .option('--save <file>', 'also write the exact bytes of the record to a new file')
    .action(async (id: string, flags: ShowOptions) => done(await (await load()).runShow(context, id, flags)));
  command('retry [ids...]', 'publish records again; none is stored twice')
    .option('--all', 'all dead letters of logs and events')
    .addOption(reasonOption())
    .option('--from <file>', 'publish this corrected record instead; for one id')
    .action(async (ids: string[], flags: RetryOptions) => done(await (await load()).runRetry(context, ids, flags)));
}
