/** Reads a secret line, typed without echo or piped in. */
import { createInterface } from 'node:readline';
import { savedText } from '@muster/base';
import { CliError, EXIT } from '../exit-codes.js';

export interface SecretDoors {
  readonly input: NodeJS.ReadStream;
  readonly output: Pick<NodeJS.WriteStream, 'write'>;
}

/** Limit on piped input. */
const INPUT_BYTES_MAX = 64 * 1024;

/** Resolves to an empty string if there is no input, and to null if the user cancels (Ctrl-C, Ctrl-D). */
export function askSecret(question: string, { input, output }: SecretDoors): Promise<string | null> {
  return input.isTTY ? typed(question, input, output) : piped(input);
}

/** Reads the first line, without the line break that `echo` and editors append. */
async function piped(input: NodeJS.ReadStream): Promise<string> {
  let bytes = Buffer.alloc(0);
  for await (const piece of input) {
    bytes = Buffer.concat([bytes, piece as Buffer]);
    if (bytes.includes('\n') || bytes.length > INPUT_BYTES_MAX) break;
  }
  try {
    return savedText(bytes).split('\n', 1)[0] ?? '';
  } catch {
    throw new CliError(EXIT.usage, 'the password is not in UTF-8: pipe it in as UTF-8, or type it');
  }
}

/** Without an output, `readline` edits the line and echoes nothing. */
async function typed(
  question: string,
  input: NodeJS.ReadStream,
  output: SecretDoors['output'],
): Promise<string | null> {
  const lines = createInterface({ input, terminal: true, historySize: 0 });
  output.write(question);
  const secret = await new Promise<string | null>((resolve) =>
    lines.once('line', resolve).once('close', () => resolve(null)),
  );
  lines.close();
  output.write('\n');
  // With TERM=dumb, `readline` leaves keys such as backspace in the line.
  if (secret !== null && /\p{Cc}/u.test(secret))
    throw new CliError(EXIT.usage, 'the password has a control key in it: type it again, without corrections');
  return secret;
}
