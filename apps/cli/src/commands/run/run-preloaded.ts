/** `muster run` for Node programs: they get the preload and join by themselves, so this process is not a member. */
import { preloads } from '@muster/agent';
import type { CliContext } from '../../context.js';
import { CliError, EXIT } from '../../exit-codes.js';
import { leaveProcessOne } from '../../process-tree/process-one.js';
import { OTHER_SIGNALS, STOP_SIGNALS } from '../../process-tree/signals.js';
import { WrappedProgram } from '../../process-tree/wrapped-program.js';
import { preloadOption } from './preload-option.js';
import { preloadEnvironment, type PreloadFlags } from './preload-plan.js';

/** If no process has tried to join by then, a hint is printed. */
const STARTING_MS = 30_000;
const ANSWER_MS_MAX = 1000;

/** Resolves with the exit code. */
export async function runPreloaded(
  context: CliContext,
  flags: PreloadFlags,
  command: readonly string[],
): Promise<number> {
  if (command.length === 0)
    throw new CliError(EXIT.usage, 'name a Node program after --, or give --service and a --port to watch');
  leaveProcessOne();
  const env = preloadEnvironment(context, flags, preloadOption());
  const say = (line: string): void => context.terminal.complain(`muster run: ${line}`);
  let isStopRequested = false;
  // Install the handlers before the program starts. A signal in between would end only this process.
  for (const signal of STOP_SIGNALS)
    process.on(signal, () => {
      isStopRequested = true;
      starting.then((started) => started.passStop(signal)).catch(() => undefined);
    });
  for (const signal of OTHER_SIGNALS)
    process.on(signal, () => void starting.then((started) => started.pass(signal)).catch(() => undefined));
  const starting = WrappedProgram.start({
    command,
    cwd: context.cwd,
    env,
    stopTimeoutMs: flags.stopTimeout,
    withDaemons: false,
    reachesWorkers: false,
    isGuarded: false,
    say,
  });
  const program = await starting;
  if (preloads.canAsk) setTimeout(() => void explainAbsence(program, say), STARTING_MS).unref();
  const code = await program.firstEnded;
  if (code !== 0 && !isStopRequested) program.stop('SIGTERM');
  await program.ended;
  return code;
}

async function explainAbsence(program: WrappedProgram, say: (line: string) => void): Promise<void> {
  const answers = await Promise.all(program.pids().map((pid) => preloads.ask(pid, ANSWER_MS_MAX)));
  if (answers.every((one) => one === 'absent' || (one !== 'silent' && one.state === 'waiting')))
    say(
      `no Node process has opened a port or run a consumer in ${STARTING_MS / 1000} s, so nothing has joined: give --service to watch any program from outside`,
    );
}
