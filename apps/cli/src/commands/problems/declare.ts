/** Declares `muster problems`, `replay`, `mute`, `unmute`, `resolve`, `erase-texts` and `notify test`. Each is loaded only when it runs. */
import { type Command, InvalidArgumentError, Option } from 'commander';
import type { CliContext } from '../../context.js';
import { CliError, EXIT, type ExitCode } from '../../exit-codes.js';
import { type ClusterFlags, clusterOptionsOf, withClusterOptions } from '../../options/common-options.js';
import { duration } from '../../options/duration-option.js';
import { timeOf } from '../../options/time-option.js';
import { text } from '../../options/value-parsers.js';
import { declareSilences } from './declare-silences.js';
import type { ReplayFlags } from './replay.js';

const KEY =
  'a key as `problems` shows it, such as group/orders, or the name of a service or of a member with a problem';

interface ProblemsFlags extends ClusterFlags {
  readonly closed?: boolean;
  readonly history?: boolean;
  readonly markdown?: boolean;
  readonly opened?: string;
  readonly record?: string;
  readonly texts: boolean;
}

/** In whole milliseconds. Coordinators take 0 for the end of a mute. */
function muteTime(given: string): number {
  const ms = Math.round(duration(given));
  if (ms === 0) throw new InvalidArgumentError('Give it a time above 0. To end a mute, use `unmute`.');
  return ms;
}

export function declareProblems(program: Command, context: CliContext, done: (code: ExitCode) => void): void {
  withClusterOptions(
    program
      .command('problems')
      .description('list open problems with their impact and what to do; exit code 4 if one is open and not silenced')
      .argument('[key]', `show one problem, open or resolved, with its timeline: ${KEY}`)
      .option('--closed', 'also list recently resolved problems; with a key, show its latest resolved one')
      .addOption(
        new Option('--history', 'list those of the last 30 days, and their noisiest sources').conflicts([
          'closed',
          'opened',
          'markdown',
          'record',
        ]),
      )
      .option('--opened <time>', 'with a key: the problem that opened in this second', (given) =>
        timeOf(given, context.nowUnixMs()),
      )
      .addOption(new Option('--markdown', 'with a key: print it as Markdown, for a post-mortem').conflicts('json'))
      .addOption(
        new Option(
          '--record <file>',
          'for `replay`: save the minutes around the problem, or without a key the last ten',
        ).conflicts(['json', 'markdown']),
      )
      .option('--no-texts', 'with --record: leave out the texts of errors; names of queues, routes and hosts stay'),
  ).action(async (key: string | undefined, flags: ProblemsFlags) => {
    const options = { ...clusterOptionsOf(flags), closed: flags.closed === true, markdown: flags.markdown === true };
    const openedAtUnixMs = flags.opened === undefined ? undefined : Date.parse(flags.opened);
    const record = flags.record === undefined ? undefined : { file: flags.record, hasTexts: flags.texts };
    if (record === undefined && !flags.texts)
      throw new CliError(EXIT.usage, 'to save a recording, write `muster problems [KEY] --record FILE [--no-texts]`');
    if (flags.history)
      return done(await (await import('./problem-history.js')).runProblemHistory(context, options, key));
    if (key !== undefined)
      return done(
        await (await import('./one-problem.js')).runProblem(context, { ...options, key, openedAtUnixMs, record }),
      );
    if (options.markdown || openedAtUnixMs !== undefined)
      throw new CliError(EXIT.usage, '--markdown and --opened need a key: `muster problems --closed` lists them');
    if (record !== undefined)
      return done(await (await import('./record.js')).runRecord(context, null, { ...options, ...record }));
    done(await (await import('./problems.js')).runProblems(context, options));
  });
  program
    .command('replay')
    .description('the problems and messages that a recording gives; needs no cluster')
    .argument('<file>', 'from `problems KEY --record FILE`')
    .option('--explain', 'after each message, print the result of each stage of the diagnosis')
    .option('--json', 'print JSON')
    .action(async (file: string, flags: ReplayFlags) =>
      done(await (await import('./replay.js')).runReplay(context, file, flags)),
    );
  declareSilences(program, context, done);
  declareActions(program, context, done);
}

function declareActions(program: Command, context: CliContext, done: (code: ExitCode) => void): void {
  withClusterOptions(
    program
      .command('mute')
      .description('send no notifications about a problem for a time')
      .argument('<key>', KEY)
      .option('--for <time>', 'how long, such as 30m, 2h or 1d (default: 1h)', muteTime)
      .option('--reason <text>', 'reason to show with the mute', text(256), ''),
  ).action(async (key: string, flags: ClusterFlags & { readonly for?: number; readonly reason: string }) => {
    const { runMute } = await import('./mute.js');
    const { for: forMs = 3_600_000, reason } = flags;
    done(await runMute(context, { ...clusterOptionsOf(flags), key, forMs, reason }));
  });
  withClusterOptions(program.command('unmute').description('end a mute').argument('<key>', KEY)).action(
    async (key: string, flags: ClusterFlags) => {
      const { runMute } = await import('./mute.js');
      done(await runMute(context, { ...clusterOptionsOf(flags), key, forMs: 0, reason: '' }));
    },
  );
  withClusterOptions(
    program
      .command('resolve')
      .description('end the problem of a failed or missed run, or of a crash at start')
      .argument('<key>', 'a key as `problems` shows it, such as job/billing/invoices')
      .option('--reason <text>', "reason for the coordinator's log", text(256), ''),
  ).action(async (key: string, flags: ClusterFlags & { readonly reason: string }) => {
    const { runResolve } = await import('./resolve.js');
    done(await runResolve(context, { ...clusterOptionsOf(flags), key, reason: flags.reason }));
  });
  withClusterOptions(
    program
      .command('erase-texts')
      .description('erase the reasons and the paths of routes from stored problems, for good; names stay')
      .argument('[key]', 'a key as `problems --closed` shows it, such as service/billing')
      .option('--all', 'of every problem, open or closed'),
  ).action(async (key: string | undefined, flags: ClusterFlags & { readonly all?: boolean }) => {
    if ((key === undefined) !== (flags.all === true))
      throw new CliError(EXIT.usage, 'give either a key, such as service/billing, or --all');
    done(await (await import('./erase-texts.js')).runEraseTexts(context, clusterOptionsOf(flags), key ?? null));
  });
  withClusterOptions(
    program
      .command('notify')
      .description('notifications about problems')
      .command('test')
      .description('send a test message to every receiver, and show the responses')
      .argument('[receiver]', 'only this one, such as slack, payments or payments/email'),
  ).action(async (receiver: string | undefined, flags: ClusterFlags) =>
    done(
      await (await import('./test-notification.js')).runTestNotification(context, clusterOptionsOf(flags), receiver),
    ),
  );
}
