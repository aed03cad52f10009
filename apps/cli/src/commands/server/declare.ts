/** Declares `muster server`. */
import type { Command } from 'commander';
import type { CliContext } from '../../context.js';
import type { ExitCode } from '../../exit-codes.js';
import { count } from '../../options/value-parsers.js';
import type { ServerFlags } from './settings.js';

export function declareServer(program: Command, context: CliContext, done: (code: ExitCode) => void): void {
  program
    .command('server')
    .description('run Muster for your services: one coordinator, the page and the API, with one data folder')
    .option('--kafka <brokers>', 'your Kafka, whose consumer groups are watched (default: KAFKA_BROKERS, else none)')
    .option('--host <address>', 'where to listen (default: http.host, else 127.0.0.1; in the image, every address)')
    .option(
      '--port <number>',
      'of page and API; the coordinator has the next one (default: http.port)',
      count(1, 65_534),
    )
    .option('--data <folder>', 'where it keeps its data (default: node.dataDir, else .muster)')
    .option('--config <file>', 'settings, as `muster init` writes them (default: MUSTER_CONFIG, else muster.yaml)')
    .option('--number <number>', 'which of several servers this is', count(1, 7), 1)
    .addHelpText('after', '\nSee docs/operating/server.md.')
    .action(async (flags: ServerFlags) => {
      const { runServer } = await import('./server.js');
      done(await runServer(context, flags));
    });
}
