/** `muster __complete LINE`: prints what Tab may insert. A cluster that does not answer only means fewer names. */
import type { Command } from 'commander';
import type { CliContext } from '../../context.js';
import { EXIT, type ExitCode } from '../../exit-codes.js';
import type { Candidate } from './completion/cluster-names.js';
import { type Position, positionIn } from './completion/position.js';
import { FILES } from './completion/scripts.js';

const PATHS = ['file', 'folder', 'path'];

export async function runComplete(context: CliContext, program: Command, line: string): Promise<ExitCode> {
  const position = positionIn(program, line);
  if (PATHS.includes(placeholderOf(position))) {
    context.terminal.print(FILES);
    return EXIT.ok;
  }
  const lines = (await candidatesAt(context, position))
    .filter(([word]) => word.startsWith(position.typed))
    .map((candidate) => position.lead + candidate.join('\t'));
  for (const one of new Set(lines)) context.terminal.print(one);
  return EXIT.ok;
}

function placeholderOf({ slot }: Position): string {
  if (slot === undefined) return '';
  return 'flags' in slot ? (/<(\w+)/.exec(slot.flags)?.[1] ?? '') : slot.name();
}

async function candidatesAt(context: CliContext, position: Position): Promise<Candidate[]> {
  const { command, slot, typed } = position;
  if (slot?.argChoices !== undefined) return slot.argChoices.map((choice) => [choice]);
  if (slot !== undefined) {
    const { clusterNames } = await import('./completion/cluster-names.js');
    return clusterNames(context, position, placeholderOf(position)).catch(() => []);
  }
  const help = Object.assign(command.createHelp(), { showGlobalOptions: true });
  if (command.commands.length > 0 && !typed.startsWith('-'))
    return help.visibleCommands(command).map((inner) => [inner.name(), help.subcommandDescription(inner)]);
  const options = [...help.visibleOptions(command), ...help.visibleGlobalOptions(command)];
  return options.map((option) => [`--${option.name()}`, option.description]);
}
