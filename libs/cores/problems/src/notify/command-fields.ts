/** Gives each command of some advice a field of its own, for receivers that show fields and have no code blocks. */
import { splitAdvice } from '@muster/explain';

/** Returns the fields `command_1`, `command_2` and so on. */
export function buildCommandFields(advice: string): Record<string, string> {
  const commands = splitAdvice(advice).flatMap((part) => ('command' in part ? part.command : []));
  return Object.fromEntries(commands.map((command, index) => [`command_${index + 1}`, command]));
}
