/** Declares `muster run`. */
import { type Command, InvalidArgumentError, Option } from 'commander';
import type { CliContext } from '../../context.js';
import { CliError, EXIT, type ExitCode } from '../../exit-codes.js';
import { requireAfterDashes } from '../../options/after-dashes.js';
import { withConnectionOptions } from '../../options/common-options.js';
import { duration } from '../../options/duration-option.js';
import { stopTimeoutOption } from '../../options/stop-timeout-option.js';
import { count } from '../../options/value-parsers.js';
import type { RunFlags } from './plan.js';
import type { PreloadFlags } from './preload-plan.js';

const EXAMPLES = `
Examples:
  muster run -- npm run start:dev                             a Node program: the agent is loaded into it
  muster run --service web --port 8000 --check /health --tag expose=true -- python3 app.py
  muster run --service web --port 8000 --spans -- opentelemetry-instrument python3 app.py
  muster run --job invoices -- python3 invoices.py             a program that is meant to end
  muster run --service postgres --port 5432 --scheme tcp      without a command: watches a port beside it

The program is the command and all processes that it starts. muster run ends with the exit code of the command,
or 128 plus the number of the signal that ended it.`;

const each = (value: string, before: readonly string[] = []): string[] => [...before, value];

function tag(given: string, before: Readonly<Record<string, string>> = {}): Record<string, string> {
  const [, name, value = ''] = /^([^=]+)=(.*)$/s.exec(given) ?? [];
  if (name === undefined) throw new InvalidArgumentError('Write it as NAME=VALUE, such as version=2.');
  return { ...before, [name]: value };
}

function jobName(given: string): string {
  if (/^[\w.-]{1,63}$/.test(given)) return given;
  throw new InvalidArgumentError('Use up to 63 letters, digits, -, _ and dots.');
}

function requireFittingSpans({ spans, spansPort, service, preload, job }: PreloadFlags): void {
  const refuse = (message: string): never => {
    throw new CliError(EXIT.usage, message);
  };
  if (spans !== true) return spansPort === undefined ? undefined : refuse('--spans-port needs --spans');
  if (job !== undefined) refuse('a job reports only how its run ends: leave out --spans or --job');
  if (preload === true) refuse('the preloaded agent sees more than spans show: leave out --spans or --preload');
  if (service === undefined) refuse('--spans needs --service NAME; a Node program needs neither, as it gets the agent');
}

/** Resolves with the exit code of the wrapped program, which need not be one of `EXIT`. */
async function runAsAsked(context: CliContext, flags: PreloadFlags, command: readonly string[]): Promise<number> {
  requireFittingSpans(flags);
  const { findJob, runJob } = await import('./run-job.js');
  const job = flags.preload === true ? undefined : findJob(context, flags);
  // A CronJob often shares its command with a server, so a job that only the environment declares must still run.
  if (job !== undefined && flags.spans === true)
    context.terminal.complain('muster run: this is the run of a job, so its spans are not read');
  if (job !== undefined) return runJob(context, flags, command, job);
  return flags.service === undefined || flags.preload === true
    ? (await import('./run-preloaded.js')).runPreloaded(context, flags, command)
    : (await import('./run.js')).runProgram(context, flags as RunFlags, command);
}

export function declareRun(program: Command, context: CliContext, done: (code: ExitCode) => void): void {
  const run = program
    .command('run')
    .description('run any program as a member, or watch its port')
    .usage('[options] [-- command...]')
    .argument('[command...]', 'the program and its arguments, after --')
    .option('--service <name>', 'watch it from outside, as this service: lower-case letters, digits and -')
    .option('--job <name>', 'it is meant to end: report its run, and join nothing (default: MUSTER_JOB)', jobName)
    .option('--preload', 'load the agent into its Node processes (default without --service)')
    .option('--spans', 'count its work, calls and errors from its OpenTelemetry spans; needs --service')
    .option(
      '--spans-port <port>',
      'the loopback port for OTLP (default: any; without a command, 4318)',
      count(1, 65_535),
    )
    .option('--port <port>', 'where it takes requests (default: it takes none)', count(1, 65_535))
    .addOption(
      new Option('--scheme <scheme>', 'what that port speaks; tcp for anything but HTTP')
        .choices(['http', 'https', 'tcp'])
        .default('http'),
    )
    .option(
      '--check <url>',
      'a path, or http(s)://, tcp://, grpc(s)://HOST:PORT/SERVICE; may be repeated (default: TCP at its port)',
      each,
    )
    .option('--check-interval <time>', 'time between two checks (default: 1s)', duration)
    .option('--check-timeout <time>', 'a check that takes longer has failed (default: 2s)', duration)
    .option('--tag <name=value>', 'may be repeated; expose=true opens it at the gateway', tag)
    .option('--node-id <id>', 'default: MUSTER_NODE_ID, else SERVICE-HOSTNAME')
    .option('--zone <zone>', 'default: MUSTER_NODE_ZONE, else the content of MUSTER_NODE_ZONE_FILE')
    .option(
      '--host <host>',
      'where others reach it (default: MUSTER_NODE_ADVERTISE_HOST, else the address towards the coordinators)',
    )
    .option(
      '--advertise-port <port>',
      'the port at which others reach it, such as one that Docker publishes (default: MUSTER_NODE_ADVERTISE_PORT, else --port)',
      count(1, 65_535),
    )
    .option(
      '--probe-port <port>',
      'where it answers probes (default: MUSTER_NODE_PROBE_PORT, else any)',
      count(0, 65_535),
    )
    .option('--leave-delay <time>', 'time between leaving and passing SIGTERM on (default: 0.5s)', duration)
    .option('--no-error-messages', 'report no lines of its standard error when it crashes')
    .addOption(stopTimeoutOption());
  withConnectionOptions(run)
    .addHelpText('after', EXAMPLES)
    .action(async (command: string[], _: unknown, called: Command) => {
      requireAfterDashes(called, command);
      done((await runAsAsked(context, called.optsWithGlobals<PreloadFlags>(), command)) as ExitCode);
    });
}
