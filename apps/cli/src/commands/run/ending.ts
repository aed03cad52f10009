/** How a wrapped program has ended, from its exit code and the end of its standard error. Pure. */
import { constants } from 'node:os';
import type { Ending } from '@muster/contracts';
import { type ProgramSource, quoteLastLines } from './last-lines.js';

export interface Exit {
  /** As a shell reports it. Undefined for a program that a launcher has left behind. */
  readonly code: number | undefined;
  readonly stderr: string;
  /** The kernel's count of OOM kills in our control group has grown. */
  readonly wasOomKill: boolean;
}

export function endingOf({ code, stderr, wasOomKill }: Exit, readSource: () => ProgramSource): Ending {
  const signal = Object.entries(constants.signals).find(([, number]) => 128 + number === code)?.[0];
  if (signal === 'SIGKILL' && wasOomKill) return { cause: 'oom', code };
  if (/^FATAL ERROR: .*JavaScript heap out of memory/m.test(stderr)) return { cause: 'heap', code };
  return { cause: 'exit', code, signal, stderr: stderr && quoteLastLines(stderr, readSource()) };
}
