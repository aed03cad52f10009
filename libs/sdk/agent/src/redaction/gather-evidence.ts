/**
 * Gathers the source code that proves which words of an error or logged line the program wrote itself, and so are no
 * user's data.
 */
import { tmpdir } from 'node:os';
import { basename } from 'node:path';
import { type Evidence, NO_EVIDENCE } from '@muster/base';
import { fieldsOf, safely } from '../hooks/guards.js';
import { loadedFiles } from '../hooks/libraries.js';
import { type Frame, framesOf, isOfAgent, isOfApplication } from '../runtime/frames.js';
import { pathOfFrame } from '../runtime/own-files.js';
import { readAround, readWhole, readWithImports } from '../runtime/source-files.js';
import { cutStatement } from './statement.js';

/**
 * Several frames are read, because a helper such as `assertFound(order, 'no order')` gets its words from its caller.
 */
const FRAMES_MAX = { ofLibraries: 3, ofApplication: 3 };
const CAUSES_MAX = 3;
const CLASSES_MAX = 3;
const CLASS_LENGTH_MAX = 2000;
const NAMESAKES_MAX = 3;
/** At most this much of the application is searched. That fits the cache of source files, so it is read only once. */
const APPLICATION_MAX = { files: 400, characters: 1_000_000 };

const listSettings = (): string[] =>
  [safely(() => process.cwd()), tmpdir(), ...Object.values(process.env)].filter((value) => value !== undefined);

/**
 * Gathers evidence for any object with a stack. Reading the stack changes what Node prints if the error goes uncaught.
 */
export const gatherEvidence = (error: unknown): Evidence => safely(() => gather(error)) ?? NO_EVIDENCE;

/** Gathers evidence for the error of a call without reading its stack, because that error may still go uncaught. */
export const gatherCallEvidence = (error: unknown): Evidence => ({
  ...NO_EVIDENCE,
  statements: safely(() => readClasses(error)) ?? [],
  isOfServer: true,
});

/**
 * Gathers evidence for the detail of a health check, which has no stack. The application's files are searched only for a
 * failing check, because a passing one may return another text every second.
 */
export const gatherCheckEvidence = (check: () => unknown, ok: boolean): Evidence => ({
  ...(ok ? NO_EVIDENCE : gatherEvidence(undefined)),
  statements: [Function.prototype.toString.call(check).slice(0, CLASS_LENGTH_MAX)],
});

function gather(error: unknown): Evidence {
  const errors = [error];
  while (errors.length < CAUSES_MAX && fieldsOf(errors.at(-1)).cause) errors.push(fieldsOf(errors.at(-1)).cause);
  const frames = errors.flatMap((cause) => selectFrames(framesOf(cause)));
  const excerpts = frames.flatMap((frame) => readAround(frame) ?? []);
  let files: string[] | undefined;
  const readFiles = (): string[] =>
    frames.length === 0
      ? readApplication()
      : [...new Set([...excerpts.map(({ text }) => text), ...readWithImports(listPaths(frames))])];
  return {
    statements: [...excerpts.map(cutStatement), ...errors.flatMap(readClasses)],
    files: () => (files ??= readFiles()),
    settings: listSettings,
    hasPlace: frames.some((frame) => isOfApplication(frame) && readAround(frame) !== undefined),
  };
}

/**
 * Selects the frames whose source is read. A library's frames count only if the application called them, because the
 * library frames further out have merely called the application.
 */
function selectFrames(frames: readonly Frame[]): Frame[] {
  const withSource = frames.filter(({ file }) => !file.startsWith('node:') && !isOfAgent(file));
  const firstOwn = withSource.findIndex(isOfApplication);
  const ofLibraries = withSource.slice(0, firstOwn < 0 ? undefined : firstOwn).slice(0, FRAMES_MAX.ofLibraries);
  return [...withSource.filter(isOfApplication).slice(0, FRAMES_MAX.ofApplication), ...ofLibraries];
}

const listApplicationFiles = (): string[] =>
  [...new Set([process.argv[1] ?? '', ...loadedFiles()])].filter((file) => !file.includes('node_modules'));

/**
 * Reads the application's files, because a text without a stack, such as an `RpcException` payload, may come from any
 * of them.
 */
function readApplication(): string[] {
  const texts: string[] = [];
  let length = 0;
  for (const path of listApplicationFiles().slice(0, APPLICATION_MAX.files)) {
    const text = readWhole(path) ?? '';
    length += text.length;
    if (length > APPLICATION_MAX.characters) break;
    texts.push(text);
  }
  return texts;
}

/**
 * Lists the files of the frames. If a source map names a file that was not deployed, loaded files of the same name are
 * used.
 */
function listPaths(frames: readonly Frame[]): string[] {
  const stemOf = (file: string): string => basename(file).replace(/\.\w+$/, '');
  return frames.flatMap((frame) => {
    if (readAround(frame) !== undefined) return pathOfFrame(frame.file) ?? [];
    return listApplicationFiles()
      .filter((file) => stemOf(file) === stemOf(frame.file))
      .slice(0, NAMESAKES_MAX);
  });
}

/**
 * Returns the source of the error's classes, because a constructor may write the message, and stacks omit its frame.
 */
function readClasses(error: unknown): string[] {
  const sources: string[] = [];
  let type = error instanceof Error ? (error.constructor as unknown) : undefined;
  for (
    ;
    typeof type === 'function' && type !== Error && sources.length < CLASSES_MAX;
    type = Object.getPrototypeOf(type)
  )
    sources.push(Function.prototype.toString.call(type).slice(0, CLASS_LENGTH_MAX));
  return sources.filter((source) => !source.endsWith('[native code] }'));
}
