/** Frames of a stack as people read them: `rateOf (tax.ts:41)`. Folders are left out, except for the name of a package. */
export interface Frame {
  readonly name: string;
  /** A path or URL. */
  readonly file: string;
  readonly line: number;
}

const FRAMES_MAX = 3;
const PART_LENGTH_MAX = 50;
const STACK_LINES_MAX = 100;
const STACK_LINE = /^ +at (?:async )?(?:([^()]{1,200}) \()?(.{1,500}):(\d+):\d+\)?$/;

const framesIn = (stack: string): Frame[] =>
  stack.split('\n', STACK_LINES_MAX).flatMap((text) => {
    const [, name = '', file, line] = STACK_LINE.exec(text) ?? [];
    return file === undefined ? [] : { name, file, line: Number(line) };
  });

/** The frames of an error's stack. The message is skipped, because it may hold lines that look like frames. */
export function framesOf(error: unknown): Frame[] {
  const { stack, message } = Object(error) as Partial<Error>;
  return framesIn(String(stack).replace(String(message), ''));
}

/** The application's innermost frame. Empty if there is none. */
export const originOf = (error: unknown): string =>
  formatFrames(
    framesOf(error)
      .filter(({ file }) => !/^node:|node_modules/.test(file))
      .slice(0, 1),
  );

/** The innermost frame outside Node, and then those of the application. Empty if there is none. */
export function formatFrames(frames: readonly Frame[]): string {
  return frames
    .filter(({ file }) => file !== '' && !/^(?:node|data):/.test(file))
    .filter(({ file }, at) => at === 0 || !file.includes('node_modules'))
    .slice(0, FRAMES_MAX)
    .map(formatFrame)
    .join(', from ');
}

function formatFrame({ name, file, line }: Frame): string {
  const parts = file.replace(/\?.*/, '').split(/[/\\]/);
  const at = parts.lastIndexOf('node_modules') + 1;
  const library = at === 0 ? [] : parts.slice(at, at + (parts[at]?.startsWith('@') ? 2 : 1));
  const place = `${[...library, parts.at(-1)].join('/').slice(-PART_LENGTH_MAX)}:${line}`;
  return name === '' ? place : `${name.slice(0, PART_LENGTH_MAX)} (${place})`;
}
