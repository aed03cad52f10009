/** Parses arguments, runs the command and returns its exit code. Each command is loaded only when it runs. */
import { createRequire } from 'node:module';
import { Command, CommanderError } from 'commander';
import type { TlsFlags } from './cluster-client/tls-files.js';
import { declareDlq } from './commands/dlq/declare.js';
import { declareLeases } from './commands/leases/declare.js';
import { declareLocal, declareRoles, declareUp } from './commands/local/declare.js';
import { declareLogs } from './commands/logs/declare.js';
import { declareObserving } from './commands/observe/declare.js';
import { declareActions } from './commands/actions/declare.js';
import { declarePeers } from './commands/peer/declare.js';
import { declareProblems } from './commands/problems/declare.js';
import { declareRaft } from './commands/raft/declare.js';
import { declareRollout } from './commands/rollout/declare.js';
import { declareRun } from './commands/run/declare.js';
import { declareServer } from './commands/server/declare.js';
import { declareSetup } from './commands/setup/declare.js';
import { declareStatus } from './commands/status/declare.js';
import { declareToken } from './commands/token/declare.js';
import { declareUser } from './commands/user/declare.js';
import type { CliContext } from './context.js';
import { CliError, EXIT, type ExitCode } from './exit-codes.js';
import { groupHelp } from './help-groups.js';

const EXIT_CODES_HELP = `
Exit codes:
  0  done
  1  it was tried and did not work
  2  the command line makes no sense
  3  there is no cluster, or nothing answers
  4  the cluster is not well:
       status       no quorum, nobody HEALTHY, or one DEGRADED, SUSPECT or DOWN
       services     no quorum, or a service has a faulty member
       problems     a problem is open, and no operator has silenced it
       doctor       something is wrong
       wait         it was not well in time
       raft status  nobody leads, or a coordinator is away or behind
       databases    a database is not current
  5  a local cluster runs here already (up, server)
  75  the lease was taken by another holder, or was lost (lease)
  130  stopped at once by a second Ctrl-C (up), or by the first (wait)
  run and lease end with the exit code of their program

Colour follows NO_COLOR and FORCE_COLOR.`;

/** The program as a function of its arguments; never exits the process. */
export function createProgram(context: CliContext): (args: readonly string[]) => Promise<ExitCode> {
  return async (args) => {
    let code: ExitCode = EXIT.ok;
    const program = declare(context, (result) => (code = result));
    try {
      await program.parseAsync([...args], { from: 'user' });
      return code;
    } catch (error) {
      if (error instanceof CommanderError) return error.exitCode === 0 ? EXIT.ok : EXIT.usage;
      if (!(error instanceof CliError)) throw error;
      context.terminal.complain(`muster: ${error.message}`);
      return error.exitCode;
    }
  };
}

/** All commands with their options. */
export function declare(context: CliContext, done: (code: ExitCode) => void): Command {
  const program = new Command('muster')
    .description('Tracks which of your services are healthy, and names the cause when one fails or slows down.')
    .version(ownVersion())
    .exitOverride()
    .configureOutput({
      writeOut: (text) => context.terminal.print(...text.trimEnd().split('\n')),
      writeErr: (text) => context.terminal.complain(text.trimEnd()),
    })
    .addHelpText('after', EXIT_CODES_HELP)
    .option('--ca-file <file>', 'CA certificates to trust for HTTPS (default: MUSTER_TLS_CA_FILE, else those of Node)')
    .option('--cert-file <file>', 'client certificate for HTTPS (default: MUSTER_TLS_CERT_FILE)')
    .option('--key-file <file>', 'key of that certificate (default: MUSTER_TLS_KEY_FILE)')
    .hook('preAction', (root) => readTlsFiles(context, root.opts<TlsFlags>()))
    .showSuggestionAfterError();
  declareServer(program, context, done);
  declareUp(program, context, done);
  declareLocal(program, context, done);
  declareRun(program, context, done);
  declareStatus(program, context, done);
  declareProblems(program, context, done);
  declareLeases(program, context, done);
  declareObserving(program, context, done);
  declareActions(program, context, done);
  declareRollout(program, context, done);
  declareLogs(program, context, done);
  declareDlq(program, context, done);
  declareRaft(program, context, done);
  declarePeers(program, context, done);
  declareUser(program, context, done);
  declareToken(program, context, done);
  declareSetup(program, context, done);
  declareRoles(program, context, done);
  groupHelp(program);
  pointToHelp(program, context.terminal.command);
  return program;
}

/** A usage error names the help of the command that was typed. */
function pointToHelp(command: Command, typed: string): void {
  command.showHelpAfterError(`(\`${typed} --help\` shows all ${command.commands.length > 0 ? 'commands' : 'options'})`);
  for (const child of command.commands) pointToHelp(child, `${typed} ${child.name()}`);
}

/** Loads TLS only if it is configured, because that takes longer than most commands take to run. */
async function readTlsFiles(context: CliContext, flags: TlsFlags): Promise<void> {
  const variables = ['CA_FILE', 'CERT_FILE', 'KEY_FILE', 'SERVER_NAME'].map(
    (name) => context.env[`MUSTER_TLS_${name}`],
  );
  if ([flags.caFile, flags.certFile, flags.keyFile, ...variables].every((given) => (given ?? '') === '')) return;
  const { useTlsFiles } = await import('./cluster-client/tls-files.js');
  useTlsFiles(context, flags);
}

/** All packages of the workspace carry one version. */
const ownVersion = (): string =>
  (createRequire(import.meta.url)('../package.json') as { readonly version: string }).version;
