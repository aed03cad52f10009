/** Gives each command of some advice a field of its own, for receivers that show fields and have no code blocks. */
import { listCommands } from '@muster/explain';

/** Returns the fields `command_1`, `command_2` and so on. */
export function buildCommandFields(advice: string): Record<string, string> {
  return Object.fromEntries(listCommands(advice).map((command, index) => [`command_${index + 1}`, command]));
}
