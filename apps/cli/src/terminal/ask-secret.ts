/** Reads a secret line, typed without echo or piped in. */
import type { ReadStream } from 'node:tty';
import { stripVTControlCharacters } from 'node:util';

export interface SecretDoors {
  readonly input: NodeJS.ReadStream;
  readonly output: Pick<NodeJS.WriteStream, 'write'>;
}

/** Limit on piped input. Characters. */
const INPUT_CHARACTERS_MAX = 64 * 1024;

/** Resolves to an empty string if there is no input, and to null if the user cancels (Ctrl-C, Ctrl-D). */
export function askSecret(question: string, { input, output }: SecretDoors): Promise<string | null> {
  return input.isTTY ? typed(question, input, output) : piped(input);
}

/** Reads the first line, without the line break that `echo` and editors append. */
async function piped(input: NodeJS.ReadStream): Promise<string> {
  let text = '';
  for await (const piece of input.setEncoding('utf8')) {
    text += String(piece);
    if (text.includes('\n') || text.length > INPUT_CHARACTERS_MAX) break;
  }
  return text.replace(/^\uFEFF/, '').split(/\r?\n/, 1)[0] ?? '';
}

function typed(question: string, input: ReadStream, output: SecretDoors['output']): Promise<string | null> {
  output.write(question);
  input.setRawMode(true).setEncoding('utf8').resume();
  return new Promise((resolve) => {
    let line: SecretLine = { text: '', end: null };
    const onInput = (piece: string): void => {
      line = typedInto(line.text, piece);
      if (line.end === null) return;
      input.off('data', onInput).setRawMode(false).pause();
      output.write('\n');
      resolve(line.end === 'done' ? line.text : null);
    };
    input.on('data', onInput);
  });
}

export interface SecretLine {
  readonly text: string;
  readonly end: 'done' | 'given-up' | null;
}

/** Applies the keys in `piece` to the line. In raw mode, backspace and Ctrl-U must be handled here. */
export function typedInto(text: string, piece: string): SecretLine {
  let now = text;
  // Drop escape sequences, such as arrow keys and bracketed paste markers.
  for (const key of stripVTControlCharacters(piece)) {
    if (key === '\r' || key === '\n') return { text: now, end: 'done' };
    if (key === '\u0003' || key === '\u0004') return { text: now, end: 'given-up' };
    if (key === '\u007F' || key === '\b') now = Array.from(now).slice(0, -1).join('');
    else if (key === '\u0015') now = '';
    else if (key >= ' ') now += key;
  }
  return { text: now, end: null };
}
