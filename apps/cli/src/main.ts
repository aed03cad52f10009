/** Entry point of the `muster` command line. Each command is loaded only when it runs. */
import { isAbsolute } from 'node:path';
import { launchersOf } from './launchers.js';
import { createProgram } from './program.js';
import { StopSignals } from './signals.js';
import { commandIn, createTerminal } from './terminal/terminal.js';

const signals = new StopSignals(() => launchersOf(process.pid, process.env));
for (const stream of [process.stdout, process.stderr]) {
  stream.on('error', () => {
    if (!signals.readerIsGone()) process.exit(0);
  });
}

/** If `bin/muster.mjs` had to spawn another Node, it passes its own path as `argv0`. */
const started = isAbsolute(process.argv0) && !/node(js|\.exe)?$/i.test(process.argv0) ? process.argv0 : process.argv[1];

const program = createProgram({
  env: process.env,
  cwd: process.cwd(),
  terminal: createTerminal(process.env, process.stdout, process.stderr, commandIn(process.env, started)),
  ask: process.stdin.isTTY && process.stderr.isTTY ? ask : null,
  askSecret: async (question) => {
    const { askSecret } = await import('./terminal/ask-secret.js');
    return askSecret(question, { input: process.stdin, output: process.stderr });
  },
  run: async (command, args) => {
    const { runCommand } = await import('./run-command.js');
    return runCommand(command, args);
  },
  nowUnixMs: () => Date.now(),
  get stopRequested() {
    return signals.stopRequested;
  },
  get stopAtOnce() {
    return signals.stopAtOnce;
  },
});
process.exitCode = await program(process.argv.slice(2));

/** Prompts on stderr, since stdout may be redirected. End of input counts as an empty answer. */
async function ask(question: string): Promise<string> {
  const { createInterface } = await import('node:readline/promises');
  const lines = createInterface({ input: process.stdin, output: process.stderr });
  const ended = new Promise<string>((resolve) => lines.once('close', () => resolve('')));
  try {
    return await Promise.race([lines.question(question), ended]);
  } finally {
    lines.close();
  }
}
