/** Parses arguments, runs the command and returns its exit code. Each command is loaded only when it runs. */
import { createRequire } from 'node:module';
import { Command, CommanderError, InvalidArgumentError, Option } from 'commander';
import type { TlsFlags } from './cluster-client/tls-files.js';
import type { OrderOptions } from './commands/order.js';
import type { CliContext } from './context.js';
import { declareDlq } from './dlq-program.js';
import { CliError, EXIT, type ExitCode } from './exit-codes.js';
import {
  COORDINATOR_COUNT,
  COORDINATOR_COUNTS,
  GATEWAY_COUNT_MAX,
  NODE_COUNT_MAX,
  PORT_OFFSET_MAX,
  PRODUCER_COUNT_MAX,
} from './local-cluster/cluster-plan.js';
import { declareLogs } from './logs-program.js';
import { declareObserving } from './observe-program.js';
import { duration } from './options/duration-option.js';
import { tokenOption } from './options/token-option.js';
import { declarePeers } from './peer-program.js';
import { declareRaft } from './raft-program.js';
import { declareRollout } from './rollout-program.js';
import { declareSetup } from './setup-program.js';
import { declareUser } from './user-program.js';

const EXIT_CODES_HELP = `
Exit codes:
  0  done
  1  it was tried and did not work
  2  the command line makes no sense
  3  there is no cluster, or nothing answers
  4  the cluster is not well: no quorum, nobody HEALTHY, or a member DEGRADED, SUSPECT or DOWN (status);
     nobody leads, or a coordinator is away or behind (raft status); it was not well in time (wait);
     something is wrong (doctor)
  5  a local cluster runs here already (up)
  130  stopped at once by a second Ctrl-C (up), or by Ctrl-C before all was well (wait)

Colour follows NO_COLOR and FORCE_COLOR.`;

interface LocalFlags {
  readonly data?: string;
  readonly json?: boolean;
}
interface ReadFlags extends LocalFlags {
  readonly url?: string[];
  readonly tokenFile?: string;
}
interface OrderFlags extends ReadFlags {
  readonly reason?: string;
  readonly yes?: boolean;
}
interface UpFlags {
  readonly coordinators: number;
  readonly nodes: number;
  readonly producers: number;
  readonly gateways: number;
  readonly portOffset: number;
  readonly rate?: number;
  readonly data?: string;
  readonly config?: string;
  readonly fresh?: boolean;
}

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
    .description('Who is here, how well is each of them, and where should the next request go?')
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
  declareUp(program, context, done);
  declareLocal(program, context, done);
  declareReading(program, context, done);
  declareObserving(program, context, done);
  declareOrders(program, context, done);
  declareRollout(program, context, done);
  declareLogs(program, context, done);
  declareDlq(program, context, done);
  declareRaft(program, context, done);
  declarePeers(program, context, done);
  declareUser(program, context, done);
  declareSetup(program, context, done);
  declareRoles(program, context, done);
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

const dataOption = (): Option => new Option('--data <folder>', 'folder of the cluster (default: the nearest .muster)');
const jsonOption = (): Option => new Option('--json', 'for programs');

function declareUp(program: Command, context: CliContext, done: (code: ExitCode) => void): void {
  program
    .command('up')
    .description('start a cluster on this machine and show what happens to it')
    .option(
      '--coordinators <count>',
      `number of coordinators: ${COORDINATOR_COUNTS.join(', ')}`,
      coordinatorCount,
      COORDINATOR_COUNT,
    )
    .option('--nodes <count>', 'number of extra members that only send heartbeats', count(0, NODE_COUNT_MAX), 0)
    .option('--producers <count>', 'producers', count(0, PRODUCER_COUNT_MAX), 2)
    .option('--gateways <count>', 'number of gateways, on ports ten apart', count(1, GATEWAY_COUNT_MAX), 1)
    .option('--rate <number>', 'sample log records that each producer generates per second', count(0, 100_000))
    .option('--port-offset <number>', 'added to every port', count(0, PORT_OFFSET_MAX), 0)
    .option('--data <folder>', 'folder of the cluster', '.muster')
    .option('--config <file>', 'settings for all services, as `muster init` writes them (default: MUSTER_CONFIG)')
    .option('--fresh', 'start without the data of earlier runs')
    .action(async (flags: UpFlags) => {
      const { runUp } = await import('./commands/up.js');
      done(await runUp(context, { ...flags, rate: flags.rate ?? null, data: flags.data, fresh: flags.fresh === true }));
    });
}

function declareLocal(program: Command, context: CliContext, done: (code: ExitCode) => void): void {
  const load = () => import('./commands/local.js');
  const local = (flags: LocalFlags) => ({ data: flags.data, json: flags.json === true });
  const command = (name: string, description: string): Command =>
    program.command(name).description(description).addOption(dataOption()).addOption(jsonOption());
  command('ps', 'processes of the local cluster').action(async (flags: LocalFlags) =>
    done(await (await load()).runPs(context, local(flags))),
  );
  command('kill <name>', 'kill -9 a process of the local cluster').action(async (name: string, flags: LocalFlags) =>
    done(await (await load()).runKill(context, { ...local(flags), name })),
  );
  command('stop <name>', 'stop a process of the local cluster, as an upgrade would').action(
    async (name: string, flags: LocalFlags) => done(await (await load()).runStop(context, { ...local(flags), name })),
  );
  command('start <name>', 'start a process of the local cluster again').action(
    async (name: string, flags: LocalFlags) => done(await (await load()).runStart(context, { ...local(flags), name })),
  );
  command('down', 'stop the local cluster').action(async (flags: LocalFlags) =>
    done(await (await load()).runDown(context, local(flags))),
  );
}

const urlOption = (): Option =>
  new Option(
    '--url <url...>',
    'gateways or coordinators to ask (default: MUSTER_URL, else the local cluster, else MUSTER_CLUSTER_COORDINATORS)',
  );
const reading = (flags: ReadFlags) => ({
  url: flags.url ?? [],
  data: flags.data,
  json: flags.json === true,
  tokenFile: flags.tokenFile,
});

function declareReading(program: Command, context: CliContext, done: (code: ExitCode) => void): void {
  const load = () => import('./commands/read.js');
  const command = (name: string, description: string): Command =>
    program
      .command(name)
      .description(description)
      .addOption(urlOption())
      .addOption(tokenOption())
      .addOption(dataOption())
      .addOption(jsonOption());
  command('status', 'show whether the cluster is healthy').action(async (flags: ReadFlags) =>
    done(await (await load()).runStatus(context, reading(flags))),
  );
  command('members', 'every member, with its status and health score').action(async (flags: ReadFlags) =>
    done(await (await load()).runMembers(context, reading(flags))),
  );
  command('services', 'whether each service is serving, impaired or down, and why').action(async (flags: ReadFlags) =>
    done(await (await import('./commands/services.js')).runServices(context, reading(flags))),
  );
  command('watch', 'one line per change of membership, until Ctrl-C').action(async (flags: ReadFlags) =>
    done(await (await load()).runWatch(context, reading(flags))),
  );
  command('routes', 'show the routes of a gateway, with request counts per member').action(async (flags: ReadFlags) =>
    done(await (await import('./commands/routes.js')).runRoutes(context, reading(flags))),
  );
  command('why <node>', 'explain the status of a member: evidence, probes, and what would change it').action(
    async (node: string, flags: ReadFlags) => {
      const { runWhy } = await import('./commands/why.js');
      done(await runWhy(context, { ...reading(flags), node }));
    },
  );
}

function declareOrders(program: Command, context: CliContext, done: (code: ExitCode) => void): void {
  const command = (order: OrderOptions['order'], description: string): Command =>
    program
      .command(`${order} <node>`)
      .description(description)
      .option('--reason <text>', 'reason to record with the change; `why` shows it', text(256), '')
      .option('--yes', 'do not ask first (only evict asks)')
      .addOption(urlOption())
      .addOption(tokenOption())
      .addOption(dataOption())
      .addOption(jsonOption())
      .action(async (node: string, flags: OrderFlags) => {
        const { runOrder } = await import('./commands/order.js');
        done(
          await runOrder(context, {
            ...reading(flags),
            order,
            node,
            reason: flags.reason ?? '',
            yes: flags.yes === true,
          }),
        );
      });
  command('drain', 'give a member no new work and let it finish what it has');
  command('cordon', 'give a node no new work, even after restarts');
  command('uncordon', 'undo cordon and drain').alias('undrain');
  command('evict', 'declare a member DOWN; it must restart to join again');
  program
    .command('forget [nodes...]')
    .description('drop members that are DOWN or LEFT and will not come back')
    .option('--down <time>', 'all that have been DOWN for that long, such as 30m, 2h or 1d', duration)
    .option('--reason <text>', 'reason to record with the change', text(256), '')
    .addOption(urlOption())
    .addOption(tokenOption())
    .addOption(dataOption())
    .addOption(jsonOption())
    .action(async (nodes: string[], flags: OrderFlags & { readonly down?: number }) => {
      const { runForget } = await import('./commands/forget.js');
      const { down = null, reason = '' } = flags;
      done(await runForget(context, { ...reading(flags), nodes, downMs: down, reason }));
    });
}

function declareRoles(program: Command, context: CliContext, done: (code: ExitCode) => void): void {
  program
    .command('bus', { hidden: true })
    .description('the embedded bus; `up` starts it')
    .requiredOption('--socket <path>', 'socket to listen on')
    .requiredOption('--file <path>', 'file that keeps the records')
    .action(async (flags: { readonly socket: string; readonly file: string }) => {
      const { runBus } = await import('./commands/bus.js');
      done(await runBus(context, flags));
    });
  program
    .command('node', { hidden: true })
    .description('a bare member; settings come from the environment')
    .action(async () => {
      const { runNode } = await import('./commands/node.js');
      done(await runNode(context));
    });
}

function text(charsMax: number): (given: string) => string {
  return (given) => {
    if (given.length <= charsMax) return given;
    throw new InvalidArgumentError(`It has ${given.length} characters; at most ${charsMax} are kept.`);
  };
}

function coordinatorCount(given: string): number {
  const wanted = COORDINATOR_COUNTS.find((known) => String(known) === given);
  if (wanted !== undefined) return wanted;
  throw new InvalidArgumentError(
    `Give it ${COORDINATOR_COUNTS.slice(0, -1).join(', ')} or ${COORDINATOR_COUNTS.at(-1)}: an even number survives no more losses than one less.`,
  );
}

/** Takes a whole number within limits. */
function count(min: number, max: number): (text: string) => number {
  return (text) => {
    const value = Number(text);
    if (/^\d+$/.test(text) && value >= min && value <= max) return value;
    throw new InvalidArgumentError(`Give it a whole number from ${min} to ${max}.`);
  };
}
