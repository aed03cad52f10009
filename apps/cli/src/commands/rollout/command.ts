/** `muster rollout`: restarts the processes of a cluster one after the other, and no request fails. */
import { existsSync } from 'node:fs';
import { setTimeout as pause } from 'node:timers/promises';
import type { CliContext } from '../../context.js';
import { CliError, EXIT, type ExitCode } from '../../exit-codes.js';
import { findHome, readState } from '../../local-cluster/state-file.js';
import { type ClusterOptions, sameCluster, urlsFor } from '../../options/cluster-urls.js';
import { tokenFor } from '../../options/credentials.js';
import { ask } from '../local/local.js';
import { ComposePlace } from './compose-place.js';
import { LocalPlace } from './local-place.js';
import { type Plan, planRollout, type Process, whatPauses } from './plan.js';
import { type Outcome, type TimeLimits, type Place, Rollout } from './rollout.js';
import { ClusterPort } from './rollout-cluster.js';
import { RolloutView } from './rollout-view.js';

export interface RolloutCommandOptions extends ClusterOptions {
  /** Services and processes. */
  readonly names: readonly string[];
  readonly compose: boolean;
  readonly recreate: boolean;
  readonly dryRun: boolean;
  readonly yes: boolean;
  readonly timeouts: TimeLimits;
}

const COMPOSE_FILES = ['compose.yaml', 'compose.yml', 'docker-compose.yaml', 'docker-compose.yml'];

export async function runRollout(context: CliContext, options: RolloutCommandOptions): Promise<ExitCode> {
  const { terminal } = context;
  const cluster = new ClusterPort(context, options);
  const place = placeOf(context, options);
  const observation = await cluster.poll();
  const processes = await place.processes(observation);
  const leaderId = (await cluster.leader().catch(() => null))?.nodeId;
  const leader = processes.find((one) => place.nodeIdOf(one, observation) === leaderId)?.name ?? null;
  const plan = planRollout({ processes, names: options.names, leader });
  requireSense(context, plan, processes, options);
  const obstacle = plan.steps.map(({ process }) => place.whyNot?.(process)).find((why) => typeof why === 'string');
  if (obstacle !== undefined) throw new CliError(EXIT.failed, `nothing was restarted: ${obstacle}`);
  const how = options.recreate ? ' --recreate' : options.compose ? ' --compose' : '';
  const command = (args: string): string =>
    sameCluster(terminal.command, args.startsWith('rollout ') ? `${args}${how}` : args, options);
  const view = new RolloutView(context, plan, processes, command);
  if (options.dryRun) {
    if (options.json) terminal.print(JSON.stringify(planForPrograms(plan), null, 2));
    else view.show();
    return EXIT.ok;
  }
  await confirmPauses(context, plan, options, view);
  if (!options.json) view.begin();
  const startedMs = performance.now();
  const outcome = await new Rollout({
    place,
    cluster,
    timeouts: options.timeouts,
    listener: options.json ? { doing() {}, done() {} } : view,
    stop: context.stopRequested,
    stopAtOnce: context.stopAtOnce,
    clock: { nowMs: () => performance.now(), pause: (ms) => pause(ms) },
  }).run(plan);
  if (options.json) terminal.print(JSON.stringify(outcomeForPrograms(outcome), null, 2));
  else view.ended(outcome, performance.now() - startedMs);
  return outcome.halt === null ? EXIT.ok : EXIT.failed;
}

/** A local cluster where one runs, else the containers of a compose project. */
function placeOf(context: CliContext, options: RolloutCommandOptions): Place {
  const { cwd, run } = context;
  const hasFile = COMPOSE_FILES.some((name) => existsSync(`${cwd}/${name}`));
  const isCompose = options.compose || options.recreate || (readState(findHome(cwd, options.data)) === null && hasFile);
  if (isCompose && run !== undefined) return new ComposePlace(run, options.recreate);
  return new LocalPlace(
    async (request) => (await ask(context, options, request)).response,
    urlsFor(context, options),
    tokenFor(context, options),
  );
}

function requireSense(
  { terminal }: CliContext,
  plan: Plan,
  processes: readonly Process[],
  options: RolloutCommandOptions,
): void {
  const [unknown] = plan.unknown;
  const known = [...new Set(processes.flatMap(({ service, name }) => [service, name]))].join(', ');
  if (unknown !== undefined) throw new CliError(EXIT.usage, `nothing here is named "${unknown}"; there are: ${known}`);
  if (plan.steps.length > 0) return;
  const [idle] = plan.idle;
  throw new CliError(
    EXIT.failed,
    idle === undefined ? 'there is no process here that could be restarted' : howToStart(terminal, idle, options),
  );
}

const howToStart = ({ command }: CliContext['terminal'], { name }: Process, options: RolloutCommandOptions): string => {
  const start =
    options.compose || options.recreate ? `docker start ${name}` : sameCluster(command, `start ${name}`, options);
  return `${name} is not running; \`${start}\` starts it`;
};

async function confirmPauses(
  { ask: question, terminal }: CliContext,
  plan: Plan,
  options: RolloutCommandOptions,
  view: RolloutView,
): Promise<void> {
  const alone = plan.steps.filter(({ isAlone }) => isAlone).map(({ process }) => process);
  if (alone.length === 0 || options.yes) return;
  const pauses = [
    ...alone.map(({ name, service }) => `${name}: ${whatPauses(service)} for some seconds`),
    ...plan.idle.map((idle) => howToStart(terminal, idle, options)),
  ];
  if (question === null) {
    const others = [...new Set(plan.steps.filter(({ isAlone }) => !isAlone).map(({ process }) => process.service))];
    const instead =
      others.length === 0
        ? ''
        : `, or name the others: ${sameCluster(terminal.command, `rollout ${others.join(' ')}`, options)}`;
    throw new CliError(
      EXIT.usage,
      [
        'nothing was restarted: some services have only one process that runs.',
        ...pauses.map((line) => `  ${line}`),
        `Pass --yes to restart them anyway${instead}`,
      ].join('\n'),
    );
  }
  view.show();
  if (!/^y(es)?$/i.test((await question('Restart all of them? [y/N] ')).trim()))
    throw new CliError(EXIT.failed, 'nothing was restarted');
}

const planForPrograms = ({ steps, idle }: Plan): object => ({
  steps: steps.map(({ process: { name, service }, isAlone }) => ({
    name,
    service,
    pauses: isAlone ? whatPauses(service) : null,
  })),
  notRunning: idle.map(({ name }) => name),
});

function outcomeForPrograms({ done, halt, left, stillDrained, requests }: Outcome): object {
  const names = (processes: readonly Process[]): string[] => processes.map(({ name }) => name);
  return {
    done: names(done),
    left: names(left),
    stopped: halt === null ? null : { at: halt.process.name, why: halt.why, isRestarted: halt.isRestarted },
    stillDrained,
    requests,
  };
}
