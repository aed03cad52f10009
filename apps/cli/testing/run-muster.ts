/** Runs the command line as a user would, and hands back what it did. */
import type { CliContext } from '../src/context.js';
import { createProgram } from '../src/program.js';
import { createTerminal, type OutputStream } from '../src/terminal/terminal.js';

export interface Ran {
  readonly code: number;
  readonly out: string;
  readonly err: string;
}

export interface Surroundings {
  readonly cwd: string;
  readonly env?: CliContext['env'];
  /** Answers prompts. */
  readonly ask?: CliContext['ask'];
  /** Stands for other programs, such as `docker`. */
  readonly run?: NonNullable<CliContext['run']>;
}

export async function runMuster({ cwd, env = {}, ask = null, run }: Surroundings, ...args: string[]): Promise<Ran> {
  const written = { out: '', err: '' };
  const stream = (key: 'out' | 'err'): OutputStream => ({
    write(text) {
      written[key] += text;
      return true;
    },
  });
  const never = new AbortController().signal;
  const code = await createProgram({
    env,
    ask,
    ...(run === undefined ? {} : { run }),
    cwd,
    terminal: createTerminal(env, stream('out'), stream('err')),
    nowUnixMs: () => Date.now(),
    stopRequested: never,
    stopAtOnce: never,
  })(args);
  return { code, ...written };
}
