/** Frames of a stack as people read them: `rateOf (tax.ts:41)`. Folders are left out, except for the name of a package. */
import { fileURLToPath } from 'node:url';
import { types } from 'node:util';
import { isOrdinaryWord } from '@muster/base';
import { isOfThisProcess } from './own-files.js';
import { readAround } from './source-files.js';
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
const FUNCTION_NAME = /^[\p{L}\d_$#.<>[\] ]+$/u;

/** The preload, or the folder of the compiled agent. Neither need lie in `node_modules`. Inside a program's bundle: none. */
const AGENT_URL = /^file:.*\/(?:register\.cjs$|(?=runtime\/frames\.js$))/.exec(import.meta.url)?.[0];
const AGENT_FILES = AGENT_URL === undefined ? [] : [AGENT_URL, fileURLToPath(AGENT_URL)];
export const isOfAgent = (file: string): boolean => AGENT_FILES.some((start) => file.startsWith(start));

/** The source map of a bundle gives its files such names. */
const OF_BUNDLE = /^webpack(?:-internal)?:/;

export const isOfApplication = ({ file }: Frame): boolean => !/^node:|node_modules/.test(file) && !isOfAgent(file);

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
  return frames.filter(
    (frame) => isOfThisProcess(frame.file) || (OF_BUNDLE.test(frame.file) && types.isNativeError(error)),
  );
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
  const { column } = frame;
  const isOwn = column !== undefined && !frame.file.includes('node_modules');
  const { file, line } = (isOwn && sourceOf(frame, column)) || frame;
  const path = file.replace(/\?.*/, '');
  const place = `${[packageOf(path)?.name ?? [], path.split(/[/\\]/).at(-1)].flat().join('/').slice(-PART_LENGTH_MAX)}:${line}`;
  const name = findProvenName(frame);
  return name === undefined ? place : `${name.slice(0, PART_LENGTH_MAX)} (${place})`;
}

/** A function that is stored under a computed key has that key in its name, as in `Object.KEY` or `run [as KEY]`. */
function findProvenName(frame: Frame): string | undefined {
  const isProven = (name: string): boolean => {
    const words = name.replace(/^[^. ]+\./, '').match(/[\p{L}\d_$]+/gu) ?? [];
    const ordinary = isOfApplication(frame) ? words.filter(isOrdinaryWord) : [];
    const source = ordinary.length === 0 ? undefined : readAround(frame)?.text;
    return source === undefined || ordinary.every((word) => source.includes(word));
  };
  const withoutAlias = frame.name.replace(/ \[as .*\]$/, '');
  return [frame.name, withoutAlias].find((name) => FUNCTION_NAME.test(name) && isProven(name));
}
