/** Declares the actions on members: `muster drain`, `cordon`, `uncordon`, `evict`, `adopt` and `forget`. */
import { type Command, Option } from 'commander';
import type { CliContext } from '../../context.js';
import type { ExitCode } from '../../exit-codes.js';
import { type ClusterFlags, clusterOptionsOf, withClusterOptions } from '../../options/common-options.js';
import { duration } from '../../options/duration-option.js';
import { text } from '../../options/value-parsers.js';
import type { ActionOptions } from './action.js';

interface ActionFlags extends ClusterFlags {
  readonly reason?: string;
  readonly yes?: boolean;
  readonly keep?: string;
}

export function declareActions(program: Command, context: CliContext, done: (code: ExitCode) => void): void {
  const command = (action: ActionOptions['action'], description: string): Command =>
    withClusterOptions(
      program
        .command(`${action} <node>`)
        .description(description)
        .option('--reason <text>', 'reason to record with the change; `why` shows it', text(256), '')
        .option('--yes', 'do not ask first (only evict asks)'),
    ).action(async (node: string, flags: ActionFlags) => {
      const { runAction } = await import('./action.js');
      done(
        await runAction(context, {
          ...clusterOptionsOf(flags),
          action,
          node,
          reason: flags.reason ?? '',
          keep: flags.keep,
          yes: flags.yes === true,
        }),
      );
    });
  command('drain', 'give a member no new work and let it finish its current work');
  command('cordon', 'give a node no new work, even after restarts');
  command('uncordon', 'undo cordon and drain')
    .alias('undrain')
    .addOption(new Option('--keep <mark>', 'leave this mark in place').choices(['cordoned', 'draining']));
  command('evict', 'declare a member DOWN; it must restart to join again');
  command('adopt', 'give a service the environment that this member of it names');
  withClusterOptions(
    program
      .command('forget [nodes...]')
      .description('drop members that are DOWN or LEFT and will not come back')
      .option('--down <time>', 'all that have been DOWN for that long, such as 30m, 2h or 1d', duration)
      .option('--reason <text>', 'reason to record with the change', text(256), ''),
  ).action(async (nodes: string[], flags: ActionFlags & { readonly down?: number }) => {
    const { runForget } = await import('./forget.js');
    const { down = null, reason = '' } = flags;
    done(await runForget(context, { ...clusterOptionsOf(flags), nodes, downMs: down, reason }));
  });
}
