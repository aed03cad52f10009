/** Declares `muster problems`, `mute`, `unmute` and `notify test`. Each is loaded only when it runs. */
import { type Command, InvalidArgumentError } from 'commander';
import type { CliContext } from '../../context.js';
import type { ExitCode } from '../../exit-codes.js';
import { type ClusterFlags, clusterOptionsOf, withClusterOptions } from '../../options/common-options.js';
import { duration } from '../../options/duration-option.js';
import { text } from '../../options/value-parsers.js';

const KEY =
  'a key as `problems` shows it, such as group/orders, or the name of a service or of a member with a problem';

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
      .description('what needs a person, why, and what to do; exit code 4 if a problem is open and not muted')
      .option('--closed', 'also list those that have closed lately'),
  ).action(async (flags: ClusterFlags & { readonly closed?: boolean }) => {
    const { runProblems } = await import('./problems.js');
    done(await runProblems(context, { ...clusterOptionsOf(flags), closed: flags.closed === true }));
  });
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
      .command('notify')
      .description('notifications about problems')
      .command('test')
      .description('let the leader send a trial message to every receiver, and show the answers'),
  ).action(async (flags: ClusterFlags) =>
    done(await (await import('./trial.js')).runTrial(context, clusterOptionsOf(flags))),
  );
}
