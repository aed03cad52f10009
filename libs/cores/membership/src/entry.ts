/** An entry of the log, and what must hold before it is applied. */
import type { Command } from './command.js';
import { unknownKindIn } from './command-versions.js';
import { invariant } from './invariant.js';

export interface Entry {
  /** Grows from entry to entry. >= 1. */
  readonly index: number;
  readonly term: number;
  readonly command: Command;
}

/** Throws unless the entry may follow the `last` one that was applied. */
export function requireApplicable({ index, term, command }: Entry, last: Pick<Entry, 'index' | 'term'>): void {
  invariant(index > last.index, 'entries are applied in order, each once', { index, last: last.index });
  invariant(term >= last.term, 'terms never fall along the log', { term, last: last.term });
  const kind = unknownKindIn(command);
  invariant(kind === null, 'this release knows every command of the log', { index, kind });
}
