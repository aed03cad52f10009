/** Advice is one line of text, in which each command stands between backticks. */

export type AdvicePart = { readonly text: string } | { readonly command: string };

/** Marks a command inside advice, so that messages and the page can show it ready to be copied. */
export const asCommand = (command: string): string => `\`${command}\``;

/** Splits advice into prose and commands, in their order. A backtick without a partner stays prose. */
export function splitAdvice(advice: string): AdvicePart[] {
  return advice.split(/`([^`]+)`/).flatMap((piece, index): AdvicePart | [] => {
    if (index % 2 === 1) return { command: piece };
    const text = piece.trim();
    return text === '' ? [] : { text };
  });
}

export const listCommands = (advice: string): string[] =>
  splitAdvice(advice).flatMap((part) => ('command' in part ? part.command : []));

/**
 * Shortens advice to `lengthMax` characters, with an ellipsis. A command that does not fit is left out with all that
 * follows, because a part of a command may do something else than the whole.
 */
export function shortenAdvice(advice: string, lengthMax: number): string {
  if (advice.length <= lengthMax) return advice;
  const limit = lengthMax - 1;
  const cutCommand = [...advice.matchAll(/`[^`]+`/g)].find(
    ({ index, 0: command }) => index < limit && index + command.length > limit,
  );
  return `${advice.slice(0, cutCommand?.index ?? limit)}…`.toWellFormed();
}
