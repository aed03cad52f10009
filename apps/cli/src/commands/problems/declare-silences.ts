/** Declares `muster ack`, `expect`, `maintenance`, `silences` and `unsilence`. Each is loaded only when it runs. */
import type { Command } from 'commander';
import type { CliContext } from '../../context.js';
import type { ExitCode } from '../../exit-codes.js';
import { type ClusterFlags, clusterOptionsOf, withClusterOptions } from '../../options/common-options.js';
import { duration } from '../../options/duration-option.js';
import { text } from '../../options/value-parsers.js';
import type { SilenceFlags, SilenceKind } from './silence-request.js';

const KEY = 'a key as `problems` shows it, or the name of a service';

export function declareSilences(program: Command, context: CliContext, done: (code: ExitCode) => void): void {
  const beginning = (kind: SilenceKind, command: Command): Command =>
    withClusterOptions(command.option('--reason <text>', 'why; shown with your name', text(256), '')).action(
      async (key: string | undefined, flags: ClusterFlags & SilenceFlags) =>
        done(
          await (await import('./silence.js')).runSilence(context, clusterOptionsOf(flags), { ...flags, kind, key }),
        ),
    );
  beginning(
    'acknowledged',
    program
      .command('ack')
      .description('acknowledge a problem: tell the receivers that you are working on it, and stop reminders')
      .argument('<key>', KEY),
  );
  beginning(
    'expected',
    program
      .command('expect')
      .description('silence one symptom, or a pattern of hosts, until it gets worse')
      .argument('[key]', KEY)
      .option('--symptom <text>', 'if the problem has several: a part of its title, or its id')
      .option('--hosts <pattern>', "instead of a key: such as '*.example.com'")
      .option('--for <time>', 'end it after this time at the latest, such as 7d', duration),
  );
  beginning(
    'maintenance',
    program
      .command('maintenance')
      .description('announce work on a service or dependency: what it causes is sent only if it outlasts the work')
      .argument('<key>', 'a service, the address of a dependency such as db:5432, or another key')
      .option('--for <time>', 'how long, such as 30m or 2h (default: 1h)', duration)
      .option('--at <time>', 'when it begins, such as 02:30, "tomorrow 2am" or "2027-03-01 02:30" (default: now)')
      .option('--every <days>', 'repeat it: day, weekdays, weekends, or days such as sun, mon-fri or mon,thu')
      .option('--time-zone <zone>', 'the zone of --at, such as Europe/Berlin (default: that of this machine)'),
  );
  withClusterOptions(
    program.command('silences').description('all that is acknowledged, expected, in maintenance, recurring or muted'),
  ).action(async (flags: ClusterFlags) =>
    done(await (await import('./silences.js')).runSilences(context, clusterOptionsOf(flags))),
  );
  withClusterOptions(
    program
      .command('unsilence')
      .description('end a silence')
      .argument('<id>', 'as `silences` shows it; or a key, name or pattern that has only one silence')
      .option('--all', 'end all silences of that key, name or pattern'),
  ).action(async (given: string, flags: ClusterFlags & { readonly all?: boolean }) =>
    done(await (await import('./silence.js')).runUnsilence(context, clusterOptionsOf(flags), given, flags.all)),
  );
}
