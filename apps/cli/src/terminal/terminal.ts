/**
 * The output of commands. Colour is decided only here: by NO_COLOR and FORCE_COLOR, then by whether it is a TTY.
 * Control characters are escaped here too, so that no command has to know which of its text came from outside.
 */
import { basename, delimiter, dirname, isAbsolute } from 'node:path';
import { type Colours, createPalette } from './colours.js';
import { printableJson } from './printable.js';
import { quoted } from './quoted.js';

export type { Colours };

/** The part of a Node stream that is used here. */
export interface OutputStream {
  write(text: string): boolean;
  readonly isTTY?: boolean;
  readonly columns?: number;
}

export interface Terminal {
  /** Each argument is one line of stdout, or a JSON text. A line break within a line is escaped. */
  print(...lines: string[]): void;
  /** A message of one or more lines to stderr, with command names rewritten by `asCalledHere`. */
  complain(line: string): void;
  /** A line that the next `print` or `progress` replaces; shown on a terminal only. */
  progress(line: string): void;
  readonly colours: Colours;
  /** How `muster` is called where this runs, for hints. */
  readonly command: string;
  /** Maximum line width in characters; null for no limit. */
  readonly columns: number | null;
}

const OF_THE_CHECKOUT = 'npm run muster --';
const INSTALLED = /[\\/]node_modules[\\/]\.bin[\\/][^\\/]+$/;

/**
 * The command that runs this program, for hints that users can copy. Never plain `npx muster`: outside a checkout, npm
 * would fetch and run an unrelated package of that name. `program` is the script path that Node reports.
 */
export function commandIn(env: Readonly<Record<string, string | undefined>>, program = 'muster'): string {
  if (env['npm_package_name'] === 'muster') return OF_THE_CHECKOUT;
  const isOnPath = !isAbsolute(program) || (env['PATH'] ?? '').split(delimiter).includes(dirname(program));
  // `node_modules/.bin` is on the PATH only for programs that npm runs.
  if (isOnPath) return `${INSTALLED.test(program) ? 'npx --no-install ' : ''}${basename(program)}`;
  return `${/\.m?js$/.test(program) ? 'node ' : ''}${quoted(program)}`;
}

/**
 * Rewrites `muster …` and `npm start` in a text to the commands that work here. Coordinators cannot know the local
 * command name, and `npm start` exists only in a checkout.
 */
export function asCalledHere(text: string, command: string): string {
  const ours = text.replaceAll('`muster ', () => `\`${command} `);
  return command === OF_THE_CHECKOUT ? ours : ours.replaceAll(/\bnpm start( --(?= ))?/g, () => `${command} up`);
}

const ERASE_LINE = '\r\u001b[K';
/** Matches a password in a URL that a message quotes. The literal `password` is a placeholder, and does not match. */
const PASSWORD_IN_URL = /(:\/\/[^\s/:@]*:)(?!password@)\S*@/g;
const COLUMNS_MIN = 60;

export function isColourWanted(env: Readonly<Record<string, string | undefined>>, isTty: boolean): boolean {
  if (env['NO_COLOR'] !== undefined && env['NO_COLOR'] !== '') return false;
  if (env['FORCE_COLOR'] !== undefined) return env['FORCE_COLOR'] !== '0' && env['FORCE_COLOR'] !== 'false';
  return isTty && env['TERM'] !== 'dumb';
}

export function createTerminal(
  env: Readonly<Record<string, string | undefined>>,
  stdout: OutputStream,
  stderr: OutputStream,
  command = commandIn(env),
): Terminal {
  const isTty = stdout.isTTY === true;
  const isLive = isTty && env['TERM'] !== 'dumb';
  const palette = createPalette(isColourWanted(env, isTty));
  let isProgressShown = false;
  const clear = (): void => {
    if (isProgressShown) stdout.write(ERASE_LINE);
    isProgressShown = false;
  };
  return {
    print(...lines) {
      clear();
      stdout.write(`${lines.map((line) => printableJson(line) ?? palette.clean(line, '\t')).join('\n')}\n`);
    },
    complain(line) {
      clear();
      stderr.write(`${palette.clean(asCalledHere(line, command).replaceAll(PASSWORD_IN_URL, '$1***@'), '\t\n')}\n`);
    },
    progress(line) {
      if (!isLive) return;
      stdout.write(`${ERASE_LINE}${palette.clean(line, '')}`);
      isProgressShown = true;
    },
    command,
    colours: palette.colours,
    get columns() {
      return isTty ? Math.max(COLUMNS_MIN, stdout.columns ?? 80) : null;
    },
  };
}
