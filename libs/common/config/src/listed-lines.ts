/** The lines of a list file, without blank lines and `#` comments. Pure. */

export interface ListedLine {
  /** Line number, from 1. */
  readonly number: number;
  /** Without blanks around it. */
  readonly text: string;
}

export const listedLines = (text: string): ListedLine[] =>
  text
    .split(/\r\n|\r|\n/)
    .map((line, at) => ({ number: at + 1, text: line.trim() }))
    .filter((line) => line.text !== '' && !line.text.startsWith('#'));
