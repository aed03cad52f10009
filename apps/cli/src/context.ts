/** What every command is given: its only access to the process it runs in. */
import type { Terminal } from './terminal/terminal.js';

export interface CommandResult {
  /** Exit code; null if the program was not found. */
  readonly code: number | null;
  readonly out: string;
  readonly err: string;
}
/** Runs another program to its end. */
export type RunCommand = (command: string, args: readonly string[]) => Promise<CommandResult>;

export interface CliContext {
  readonly env: Readonly<Record<string, string | undefined>>;
  readonly cwd: string;
  readonly terminal: Terminal;
  /** Prompts the user and returns the answer; null if there is no terminal. */
  readonly ask: ((question: string) => Promise<string>) | null;
  /** Like `ask`, but without echo, or from a pipe. Resolves to null if the user cancels. */
  readonly askSecret?: (question: string) => Promise<string | null>;
  /** Absent where no other program may be run. */
  readonly run?: RunCommand;
  /** Wall clock. Milliseconds since 1970. */
  nowUnixMs(): number;
  /** Aborted by the first SIGINT, SIGTERM or SIGHUP, or when nobody reads our output any more. */
  readonly stopRequested: AbortSignal;
  /** Aborted by a second SIGINT or SIGTERM. */
  readonly stopAtOnce: AbortSignal;
}
