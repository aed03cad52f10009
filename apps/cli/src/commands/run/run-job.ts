/** `muster run` for a program that is meant to end: it reports one run of a job, and is no member. */
import { countOomKills, preloads, runs } from '@muster/agent';
import { variableOf } from '@muster/config/values';
import type { CliContext } from '../../context.js';
import { CliError, EXIT } from '../../exit-codes.js';
import { seedsOf } from '../../options/coordinator-connection.js';
import { leaveProcessOne } from '../../process-tree/process-one.js';
import { OTHER_SIGNALS, STOP_SIGNALS } from '../../process-tree/signals.js';
import { StderrTail } from '../../process-tree/stderr-tail.js';
import { WrappedProgram } from '../../process-tree/wrapped-program.js';
import { endingOf } from './ending.js';
import { reporterOf, requireValid } from './plan.js';
import type { PreloadFlags } from './preload-plan.js';
import { readProgramSource } from './program-source.js';

type Job = NonNullable<ReturnType<typeof runs.findJob>>;

/** A program with a port is a server, unless `--job` says otherwise, even in the pod of a CronJob. */
export function findJob({ env }: CliContext, { job, port, check }: PreloadFlags): Job | undefined {
  const isServer = port !== undefined || check !== undefined;
  if (job === undefined) return isServer ? undefined : runs.findJob(env);
  if (isServer) throw new CliError(EXIT.usage, 'a job takes no requests: leave out --port and --check');
  return runs.findJob({ ...env, MUSTER_JOB: job });
}

/** Resolves with the exit code. */
export async function runJob(
  context: CliContext,
  flags: PreloadFlags,
  command: readonly string[],
  job: Job,
): Promise<number> {
  if (command.length === 0) throw new CliError(EXIT.usage, 'name the program of the job after --');
  leaveProcessOne();
  const { cwd } = context;
  const service = flags.service ?? variableOf(context.env, 'MUSTER_SERVICE') ?? runs.nameService(job);
  const options = {
    ...reporterOf(context, { ...flags, service }),
    tags: { ...runs.readTags(context.env), ...flags.tag },
  };
  requireValid(options);
  const say = (line: string): void => context.terminal.complain(`muster run: ${line}`);
  let stopSignal: string | undefined;
  // Install the handlers before the program starts. A signal in between would end only this process.
  for (const signal of STOP_SIGNALS)
    process.on(signal, () => {
      stopSignal = signal;
      starting.then((started) => started.passStop(signal)).catch(() => undefined);
    });
  for (const signal of OTHER_SIGNALS)
    process.on(signal, () => void starting.then((started) => started.pass(signal)).catch(() => undefined));
  const [tail, oomKills] = [options.errorMessages === false ? null : StderrTail.open(), countOomKills()];
  // A preload in the program's own NODE_OPTIONS would report the run a second time.
  const env = preloads.passiveIn(context.env);
  const program = { command, cwd, env, stopTimeoutMs: flags.stopTimeout, say };
  const end = runs.begin(options, job, seedsOf(context, flags));
  const starting = WrappedProgram.start({
    ...program,
    stderr: tail?.descriptor,
    withDaemons: false,
    reachesWorkers: false,
    isGuarded: false,
  });
  const started = await starting
    .finally(() => tail?.release())
    .catch(async (error: unknown) => {
      await end({ cause: 'exit', code: error instanceof CliError ? error.exitCode : EXIT.failed });
      throw error;
    });
  const code = await started.firstEnded;
  if (code !== 0 && stopSignal === undefined) started.stop('SIGTERM');
  await started.ended;
  const stderr = (await tail?.text()) ?? '';
  const exit = { code, stderr: code === 0 ? '' : stderr, wasOomKill: countOomKills() > oomKills };
  const ending = endingOf(exit, () => readProgramSource(program, stderr));
  await end({ ...ending, signal: stopSignal ?? ending.signal });
  return code;
}
