/** Reads a half-typed command line against the declared commands, and says what belongs at its end. Pure. */
import type { Argument, Command, Option } from 'commander';

export interface Position {
  readonly command: Command;
  /** The option or argument whose value is being typed, if any. */
  readonly slot: Option | Argument | undefined;
  /** What is typed of the last word, after `lead`. */
  readonly typed: string;
  /** The `--option=` that the last word begins with, or nothing. */
  readonly lead: string;
  /** Values of the options before the last word, by their long names. */
  readonly given: ReadonlyMap<string, readonly string[]>;
}

const WORD = /(?:\\.|"[^"]*"?|'[^']*'?|[^\s"'])+/gs;
const QUOTING = /\\(.)|"([^"]*)"?|'([^']*)'?/gs;
const WITH_VALUE = /^(--[^=]+)=(.*)$/s;

/** `line` begins with the name of the program. */
export function positionIn(program: Command, line: string): Position {
  const all = wordsOf(line);
  const [, lastOption] = WITH_VALUE.exec(all.at(-1) ?? '') ?? [];
  const words = all.slice(1).flatMap((word) => WITH_VALUE.exec(word)?.slice(1) ?? [word]);
  const typed = words.pop() ?? '';
  const given = new Map<string, string[]>();
  let command = program;
  let option: Option | undefined;
  let argumentCount = 0;
  for (const word of words) {
    if (word.startsWith('-')) {
      option = [...command.options, ...program.options].find(({ long, required }) => long === word && required);
    } else if (option !== undefined) {
      given.set(option.name(), [...(given.get(option.name()) ?? []), word]);
      if (!option.variadic) option = undefined;
    } else {
      const inner = command.commands.find((one) => [one.name(), ...one.aliases()].includes(word));
      if (inner === undefined) argumentCount += 1;
      else command = inner;
    }
  }
  const argument = command.registeredArguments.find(({ variadic }, at) => at === argumentCount || variadic);
  const slot = typed.startsWith('-') ? undefined : (option ?? argument);
  return { command, slot, typed, lead: lastOption === undefined ? '' : `${lastOption}=`, given };
}

/** Split and unquoted as a shell would. After a final blank, the last word is empty. */
function wordsOf(line: string): string[] {
  const cursor = '\0';
  const words = `${line.replaceAll('\\\n', '')}${cursor}`.match(WORD) ?? [];
  return words.map((word) => word.replaceAll(QUOTING, '$1$2$3').replace(cursor, ''));
}
