/**
 * Strips colours, links and other terminal escape sequences (ECMA-48). Node's `stripVTControlCharacters` takes
 * quadratic time on text that is full of them.
 */
const ESCAPE_SEQUENCES =
  // oxlint-disable-next-line no-control-regex -- escape sequences are made of them
  /\u001B(?:\[[0-?]{0,64}[ -/]{0,8}[@-~]|\][^\u0007\u001B]{0,2048}(?:\u0007|\u001B\\)|[@-Z\\^_])/g;

export const withoutColours = (text: string): string =>
  text.includes('\u001B') ? text.replaceAll(ESCAPE_SEQUENCES, '') : text;
