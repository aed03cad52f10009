/** Logs when the client loses and regains the cluster. That is rare, so nothing is throttled. */
import type { Logger } from '@muster/contracts';
import type { ClientOptions } from './options.js';

type ClientLogger = Pick<Logger, 'info' | 'warn'>;

export function clientLogger(
  given: ClientOptions['logger'],
  writeLine: (line: string) => void = (line) => void process.stderr.write(`${line}\n`),
): ClientLogger {
  if (given === false) return { info: () => {}, warn: () => {} };
  if (given === undefined)
    return { info: () => {}, warn: (_facts, message) => writeLine(`muster client: warning: ${message}`) };
  if ('info' in given) return given;
  return { info: (_facts, message) => given.log(message), warn: (_facts, message) => given.warn(message) };
}
