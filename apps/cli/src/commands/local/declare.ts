/** Declares `muster up`, the commands about its processes, and the roles that it starts. */
import { type Command, InvalidArgumentError } from 'commander';
import type { CliContext } from '../../context.js';
import type { ExitCode } from '../../exit-codes.js';
import {
  COORDINATOR_COUNT,
  COORDINATOR_COUNTS,
  GATEWAY_COUNT_MAX,
  NODE_COUNT_MAX,
  PORT_OFFSET_MAX,
  PRODUCER_COUNT_MAX,
} from '../../local-cluster/cluster-plan.js';
import { type LocalFlags, withLocalOptions } from '../../options/common-options.js';
import { count } from '../../options/value-parsers.js';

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

export function declareUp(program: Command, context: CliContext, done: (code: ExitCode) => void): void {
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
      const { runUp } = await import('./up.js');
      done(await runUp(context, { ...flags, rate: flags.rate ?? null, data: flags.data, fresh: flags.fresh === true }));
    });
}

export function declareLocal(program: Command, context: CliContext, done: (code: ExitCode) => void): void {
  const load = () => import('./local.js');
  const local = (flags: LocalFlags) => ({ data: flags.data, json: flags.json === true });
  const command = (name: string, description: string): Command =>
    withLocalOptions(program.command(name).description(description));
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

export function declareRoles(program: Command, context: CliContext, done: (code: ExitCode) => void): void {
  program
    .command('bus', { hidden: true })
    .description('the embedded bus; `up` starts it')
    .requiredOption('--socket <path>', 'socket to listen on')
    .requiredOption('--file <path>', 'file that keeps the records')
    .action(async (flags: { readonly socket: string; readonly file: string }) => {
      const { runBus } = await import('./bus.js');
      done(await runBus(context, flags));
    });
  program
    .command('node', { hidden: true })
    .description('a bare member; settings come from the environment')
    .action(async () => {
      const { runNode } = await import('./node.js');
      done(await runNode(context));
    });
}

function coordinatorCount(given: string): number {
  const wanted = COORDINATOR_COUNTS.find((known) => String(known) === given);
  if (wanted !== undefined) return wanted;
  throw new InvalidArgumentError(
    `Give it ${COORDINATOR_COUNTS.slice(0, -1).join(', ')} or ${COORDINATOR_COUNTS.at(-1)}: an even number survives no more losses than one less.`,
  );
}
