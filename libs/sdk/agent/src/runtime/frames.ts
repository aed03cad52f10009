/** Frames of a stack as people read them: `rateOf (tax.ts:41)`. Folders are left out, except for the name of a package. */
import { existsSync } from 'node:fs';
import { dirname, isAbsolute, sep } from 'node:path';
import { fileURLToPath } from 'node:url';
import { types } from 'node:util';
import { safely } from '../hooks/guards.js';
import { sourceOf } from './source-maps.js';

export interface Frame {
  readonly name: string;
  /** A path or URL. */
  readonly file: string;
  readonly line: number;
  readonly column?: number;
  /** The line at which its function begins. */
  readonly functionLine?: number;
}

const FRAMES_MAX = 3;
const PART_LENGTH_MAX = 50;
const STACK_LINES_MAX = 100;
const STACK_LINE = /^ +at (?:async )?(?:([^()]{1,200}) \()?(.{1,500}):(\d+):(\d+)\)?$/;
/** A function that is stored under a computed key has that key in its name. */
const FUNCTION_NAME = /^[\p{L}\d_$#.<>[\] ]+$/u;

/** The preload, or the folder of the compiled agent. Neither need lie in `node_modules`. Inside a program's bundle: none. */
const AGENT_URL = /^file:.*\/(?:register\.cjs$|(?=runtime\/frames\.js$))/.exec(import.meta.url)?.[0];
const AGENT_FILES = AGENT_URL === undefined ? [] : [AGENT_URL, fileURLToPath(AGENT_URL)];
export const isOfAgent = (file: string): boolean => AGENT_FILES.some((start) => file.startsWith(start));

/** Node's own code, and a program that was given on the command line. */
const WITHOUT_FILE = /^(?:node:[\w/]+|\[(?:eval\d?|stdin)\]|file:.*\/\[eval\d?\])$/;
/** The source map of a bundle gives its files such names. */
const OF_BUNDLE = /^webpack(?:-internal)?:/;

export const isOfApplication = ({ file }: Frame): boolean => !/^node:|node_modules/.test(file) && !isOfAgent(file);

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
function isOfThisProcess({ file }: Frame): boolean {
  const path = pathOfFrame(file);
  if (path === undefined) return WITHOUT_FILE.test(file);
  const folders = [safely(() => process.cwd()), dirname(dirname(process.argv[1] ?? ''))];
  const isSourceOfProgram =
    /\.[cm]?[jt]sx?$/.test(path) && folders.some((folder) => path.startsWith(`${folder}${sep}`));
  return isSourceOfProgram || safely(() => existsSync(path)) === true;
}

const framesIn = (lines: readonly string[]): Frame[] =>
  lines.flatMap((text) => {
    const [, name = '', file, line, column] = STACK_LINE.exec(text) ?? [];
    return file === undefined ? [] : { name, file, line: Number(line), column: Number(column) };
  });

/** The frames of an error's stack that are this process's own. The message is skipped, because it may hold lines that look like frames. */
export function framesOf(error: unknown): Frame[] {
  const { stack, message } = Object(error) as Partial<Error>;
  const [all, text] = [String(stack), String(message)];
  const lines = all.replace(text, '').split('\n', STACK_LINES_MAX);
  // Knex extends the message after the stack was made.
  const frames = framesIn(all.includes(text) ? lines : lines.filter((line) => !text.includes(line)));
  return frames.filter((frame) => isOfThisProcess(frame) || (OF_BUNDLE.test(frame.file) && types.isNativeError(error)));
}

/** The application's innermost frame. Empty if there is none. */
export const originOf = (error: unknown): string => formatFrames(framesOf(error).filter(isOfApplication).slice(0, 1));

/** The innermost frame outside Node, and then those of the application. Empty if there is none. */
export function formatFrames(frames: readonly Frame[]): string {
  return frames
    .filter(({ file }) => file !== '' && !/^(?:node|data):/.test(file) && !isOfAgent(file))
    .filter(({ file }, at) => at === 0 || !file.includes('node_modules'))
    .slice(0, FRAMES_MAX)
    .map(formatFrame)
    .join(', from ');
}

/** The package below `node_modules` to which a path or URL belongs. */
export function packageOf(file: string): { readonly name: string; readonly folder: string } | undefined {
  const [folder, name] = /^.*node_modules[/\\]((?:@[^/\\]+[/\\])?[^/\\]+)(?=[/\\])/.exec(file) ?? [];
  return folder === undefined || name === undefined ? undefined : { name: name.replace('\\', '/'), folder };
}

export function formatFrame(frame: Frame): string {
  const { name, column } = frame;
  const isOwn = column !== undefined && !frame.file.includes('node_modules');
  const { file, line } = (isOwn && sourceOf(frame, column)) || frame;
  const path = file.replace(/\?.*/, '');
  const place = `${[packageOf(path)?.name ?? [], path.split(/[/\\]/).at(-1)].flat().join('/').slice(-PART_LENGTH_MAX)}:${line}`;
  return FUNCTION_NAME.test(name) ? `${name.slice(0, PART_LENGTH_MAX)} (${place})` : place;
}
