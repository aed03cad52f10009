/** How a wrapped program has ended, from its exit code and the end of its standard error. Pure. */
import { constants } from 'node:os';
import { stripVTControlCharacters } from 'node:util';
import { redact } from '@muster/base';
import { type Ending, STDERR_LENGTH_MAX } from '@muster/contracts';

export interface Exit {
  /** As a shell reports it. Undefined for a program that a launcher has left behind. */
  readonly code: number | undefined;
  readonly stderr: string;
  /** The kernel's count of OOM kills in our control group has grown. */
  readonly wasOomKill: boolean;
}

const LINES_MAX = 3;
const JOINT = ' | ';
/** Frames, source lines and dumped fields are indented. Node, npm, pnpm and yarn add lines that say nothing new. */
const NOISE = /^(?:\s|[}\]^~]*$|Node\.js v\d|npm (?:error|ERR!|notice)|error Command failed|Traceback \()/;
/** What comes before such a line is source code, or older output. */
const ERROR_LINE = /^(?:[\w.$]*(?:Error|Exception)\b|panic: )/;
const KEY_BLOCK = /-----BEGIN [^]*?(?:-----END [^\n]*|$)/g;
/** Drizzle's statement and parameters take any number of lines, up to the stack. */
const QUERY_BLOCK = /(Failed query: |^params: )[^]*?(?=\n {4}at |(?![^]))/gm;

export function endingOf({ code, stderr, wasOomKill }: Exit): Ending {
  const signal = Object.entries(constants.signals).find(([, number]) => 128 + number === code)?.[0];
  if (signal === 'SIGKILL' && wasOomKill) return { cause: 'oom', code };
  if (/^FATAL ERROR: .*JavaScript heap out of memory/m.test(stderr)) return { cause: 'heap', code };
  return { cause: 'exit', code, signal, stderr: lastLines(stderr) };
}

function lastLines(stderr: string): string {
  const all = stripVTControlCharacters(stderr)
    .replaceAll(KEY_BLOCK, '')
    .replaceAll(QUERY_BLOCK, '$1…')
    .split(/[\r\n]+/);
  const last = all.filter((line) => !NOISE.test(line)).slice(-LINES_MAX);
  const lines = last.slice(
    Math.max(
      0,
      last.findIndex((line) => ERROR_LINE.test(line)),
    ),
  );
  const lengthMax = Math.floor(STDERR_LENGTH_MAX / lines.length) - JOINT.length;
  return lines.map((line) => redact(line, lengthMax)).join(JOINT);
}
