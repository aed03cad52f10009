/** Declares `muster lease` and `muster leases`. Each is loaded only when it runs. */
import type { Command } from 'commander';
import type { CliContext } from '../../context.js';
import type { ExitCode } from '../../exit-codes.js';
import { requireAfterDashes } from '../../options/after-dashes.js';
import {
  type ClusterFlags,
  clusterOptionsOf,
  withClusterOptions,
  withConnectionOptions,
} from '../../options/common-options.js';
import { duration } from '../../options/duration-option.js';
import { stopTimeoutOption } from '../../options/stop-timeout-option.js';
import { count } from '../../options/value-parsers.js';
import type { LeaseFlags } from './lease.js';

const EXAMPLES = `
Examples:
  muster lease backup -- ./backup.sh                        waits for its turn
  muster lease backup --no-wait --keep 1m -- ./backup.sh    in the crontab of several hosts: one of them runs it

The lease is held until the command and the processes that it has started have ended. They get the token in
MUSTER_LEASE_TOKEN. The exit code is that of the command, or 75 if the lease was taken or was lost. If it is
lost, they get SIGTERM, and SIGKILL before the lease can expire.`;

export function declareLeases(program: Command, context: CliContext, done: (code: ExitCode) => void): void {
  const lease = program
    .command('lease')
    .description('run a command while holding a lease, so that it runs in one place at a time')
    .usage('<name> [options] -- <command...>')
    .argument('<name>', 'of the lease')
    .argument('[command...]', 'the program and its arguments, after --')
    .option('--service <name>', 'the service that the lease belongs to', 'scripts')
    .option('--wait <time>', 'give up after this time (default: wait until it is free)', duration)
    .option('--no-wait', 'give up at once if it is taken')
    .option('--ttl <time>', 'the lease ends after this time without a renewal (default: 30s)', duration)
    .option('--keep <time>', 'nobody gets the lease for this time after the command has ended', duration)
    .option('--node-id <id>', 'the holder, as lists show it (default: MUSTER_NODE_ID, else SERVICE-HOSTNAME)')
    .option(
      '--failure-threshold <n>',
      'this many failed runs in a row are a problem; 0: never (default: 3, or 1 if runs are over 90 s apart)',
      count(0, 1_000_000),
    )
    .option('--with-daemons', 'hold the lease also for daemons that the command leaves behind')
    .addOption(stopTimeoutOption());
  withConnectionOptions(lease)
    // Lets the error message name a forgotten `--` instead of an unknown option.
    .allowUnknownOption()
    .addHelpText('after', EXAMPLES)
    .action(async (name: string, command: string[], _: unknown, called: Command) => {
      requireAfterDashes(called, command);
      const { runLease } = await import('./lease.js');
      // This is the wrapped program's exit code, which need not be one of `EXIT`.
      done((await runLease(context, called.optsWithGlobals<LeaseFlags>(), name, command)) as ExitCode);
    });
  withClusterOptions(
    program
      .command('leases')
      .description('who holds which lease, and why the last holder lost it')
      .option('--service <name>', 'only the leases of this service'),
  ).action(async (flags: ClusterFlags & { readonly service?: string }) => {
    const { runLeases } = await import('./leases.js');
    done(await runLeases(context, { ...clusterOptionsOf(flags), service: flags.service }));
  });
}
