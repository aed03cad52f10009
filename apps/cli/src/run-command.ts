/** Runs another program, such as `docker`, and returns its output. */
import { execFile } from 'node:child_process';
import type { CommandResult } from './context.js';

const OUTPUT_BYTES_MAX = 32 * 1024 * 1024;

export function runCommand(command: string, args: readonly string[]): Promise<CommandResult> {
  return new Promise((resolve) => {
    // In a process group of its own, or Ctrl-C would reach it as well, and break off what has begun.
    const options = { encoding: 'utf8', maxBuffer: OUTPUT_BYTES_MAX, detached: true } as const;
    const child = execFile(command, args, options, (error, out, err) => {
      if (error === null) return resolve({ code: 0, out, err });
      const { code } = error;
      resolve({ code: code === 'ENOENT' ? null : typeof code === 'number' ? code : 1, out, err: err || error.message });
    });
    child.stdin?.end();
  });
}
