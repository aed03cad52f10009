/** Reads a wrapped program's own files after its crash. They show which words of its last lines are not data. */
import { readFileSync, statSync } from 'node:fs';
import { delimiter, resolve } from 'node:path';
import type { ProgramOptions } from '../../process-tree/wrapped-program.js';
import type { ProgramSource } from './last-lines.js';

/** The wrapper shares the memory limit of its program, which has just ended. */
const BYTES_MAX = { script: 1_000_000, executable: 64_000_000 };
/** Any other file among the arguments may be the program's input. */
const SCRIPT = /\.(?:[cm]?[jt]s|py|rb|pl|php|lua|exs|(?:ba|z)?sh)$/;
/** Interpreters take their source after one of these flags. */
const INLINE_FLAG = /^(?:-[a-z]?c|-e|--eval)$/;
const PYTHON_FRAME = /^ {2}File "(.+\.py)", line \d+/gm;
const FRAME_FILES_MAX = 3;

export function readProgramSource(
  { command, cwd, env }: Pick<ProgramOptions, 'command' | 'cwd' | 'env'>,
  stderr: string,
): ProgramSource {
  const [program = '', ...args] = command;
  const folders = program.includes('/') ? [''] : (env['PATH'] ?? '').split(delimiter);
  const executable = folders
    .map((folder) => resolve(cwd, folder, program))
    .reduce<Buffer | undefined>((found, path) => found ?? readUpTo(path, BYTES_MAX.executable), undefined);
  const isScript = executable?.toString('utf8', 0, 2) === '#!';
  const ofFrames = [...stderr.matchAll(PYTHON_FRAME)].slice(-FRAME_FILES_MAX).map(([, path = '']) => path);
  const scripts = [...ofFrames, ...args.filter((argument) => SCRIPT.test(argument))];
  const files = [
    ...(isScript ? [executable.toString()] : []),
    ...args.filter((_, at) => INLINE_FLAG.test(args[at - 1] ?? '')),
    ...scripts.flatMap((path) => readUpTo(resolve(cwd, path), BYTES_MAX.script)?.toString() ?? []),
  ];
  return {
    files: () => files,
    settings: () => [cwd, ...Object.values(env).filter((value) => value !== undefined)],
    isCompiledIn: (phrase) => !isScript && executable?.includes(phrase) === true,
  };
}

function readUpTo(path: string, bytesMax: number): Buffer | undefined {
  try {
    const stats = statSync(path);
    return stats.isFile() && stats.size <= bytesMax ? readFileSync(path) : undefined;
  } catch {
    return undefined;
  }
}
