/** Tells the files of this process from what else the frame of a stack may name. */
import { existsSync } from 'node:fs';
import { dirname, isAbsolute, sep } from 'node:path';
import { fileURLToPath } from 'node:url';
import { safely } from '../hooks/guards.js';

/** Node's own code, and a program that was given on the command line. */
const WITHOUT_FILE = /^(?:node:[\w/]+|\[(?:eval\d?|stdin)\]|file:.*\/\[eval\d?\])$/;

/** Undefined if the frame names no file on this machine. */
export function pathOfFrame(file: string): string | undefined {
  if (WITHOUT_FILE.test(file)) return undefined;
  const path = file.startsWith('file:') ? safely(() => fileURLToPath(file)) : file;
  return path !== undefined && isAbsolute(path) ? path : undefined;
}

/**
 * A stack may come from elsewhere, such as a browser, whose frames are the addresses of pages. A file below the
 * program's folder need not exist, because source maps name files that are not deployed.
 */
export function isOfThisProcess(file: string): boolean {
  const path = pathOfFrame(file);
  if (path === undefined) return WITHOUT_FILE.test(file);
  const folders = [safely(() => process.cwd()), dirname(dirname(process.argv[1] ?? ''))];
  const isSourceOfProgram =
    /\.[cm]?[jt]sx?$/.test(path) && folders.some((folder) => path.startsWith(`${folder}${sep}`));
  return isSourceOfProgram || safely(() => existsSync(path)) === true;
}
