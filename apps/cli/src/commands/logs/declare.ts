/** Declares `muster logs`, `databases`, `backup` and `restore`. Each is loaded only when it runs. */
import { type Command, InvalidArgumentError, Option } from 'commander';
import type { CliContext } from '../../context.js';
import type { ExitCode } from '../../exit-codes.js';
import { type ClusterFlags, clusterOptionsOf, withClusterOptions } from '../../options/common-options.js';
import { timeOf } from '../../options/time-option.js';
import { atLeast } from '../../options/value-parsers.js';
import type { BackupFlags } from './backup.js';
import type { LogsFlags } from './logs.js';
import type { RestoreFlags } from './restore.js';

export function declareLogs(program: Command, context: CliContext, done: (code: ExitCode) => void): void {
  const time = (text: string): string => timeOf(text, context.nowUnixMs());
  withClusterOptions(
    program
      .command('logs')
      .description('show the newest stored log records')
      .argument('[text...]', 'only records with this text in their message or an attribute')
      .addOption(new Option('-f, --follow', 'keep printing new records, until Ctrl-C').conflicts('until'))
      .option('-n, --last <count>', 'how many', atLeast(0), 20)
      .option('--level <levels>', 'only these levels, such as warn,error', levels)
      .option('--service <service>', 'only records of this service', service)
      .option('--source <source>', 'only records from this host, pod or file')
      .option('--trace <id>', 'only records of this trace')
      .option('--attribute <name=value>', 'only records with this attribute; may be repeated', attributes)
      .option('--since <time>', 'from then on: 15m, 2d, or a time such as "2026-01-02 03:04"', time)
      .option('--until <time>', 'before then', time)
      .option('--quorum', 'with several databases: ask two holders of each record'),
  ).action(async (words: string[], flags: ClusterFlags & LogsFlags) => {
    const { runLogs } = await import('./logs.js');
    done(await runLogs(context, { ...flags, ...clusterOptionsOf(flags), text: words.join(' ') }));
  });
  withClusterOptions(
    program.command('databases').description('show the state of each database; exit code 4 unless all are current'),
  ).action(async (flags: ClusterFlags) =>
    done(await (await import('./databases.js')).runDatabases(context, clusterOptionsOf(flags))),
  );
  const copying = (name: string, description: string): Command =>
    withClusterOptions(
      program
        .command(`${name} <file>`)
        .description(description)
        .addOption(new Option('--only <part>', 'leave out the other part').choices(['database', 'coordinators']))
        .option('--consumer <url...>', 'consumers to use (default: those that the cluster lists)'),
    );
  copying('backup', "save log records, events, positions and the coordinators' state in one file").action(
    async (file: string, flags: ClusterFlags & BackupFlags) => {
      const { runBackup } = await import('./backup.js');
      done(await runBackup(context, { ...flags, ...clusterOptionsOf(flags), file }));
    },
  );
  copying('restore', 'add the records, members and cordons of a backup to a running cluster')
    .option('--check', 'only verify the file and show what it holds')
    .option('--confirm <cluster>', 'name of the cluster, instead of typing it when asked')
    .option('--same-bus', 'the topics are still those of the backup: skip ahead to its positions')
    .option('--secret-file <file>', 'file with the secret of the cluster, as for `raft`')
    .action(async (file: string, flags: ClusterFlags & RestoreFlags) => {
      const { runRestore } = await import('./restore.js');
      done(await runRestore(context, { ...flags, ...clusterOptionsOf(flags), file }));
    });
}

const levels = (text: string, before?: string): string =>
  (before === undefined ? '' : `${before},`) + text.toLowerCase().replaceAll(/\bwarning\b/g, 'warn');

function attributes(text: string, before: readonly string[] = []): string[] {
  if (!/^[^=]+=/.test(text)) throw new InvalidArgumentError('Give it a name and a value, such as orderId=A-4711.');
  return [...before, text];
}

/** Logs that arrive from `My_App` are stored under `my-app`. */
function service(text: string, before?: string): string {
  if (before !== undefined || text.includes(',')) throw new InvalidArgumentError('Give only one service.');
  return text
    .trim()
    .toLowerCase()
    .replaceAll(/[^a-z0-9-]/g, '-');
}
