/** `muster replay FILE`: the messages that today's rules give for a recording. It needs no cluster. */
import { createReadStream } from 'node:fs';
import { resolve } from 'node:path';
import { buffer } from 'node:stream/consumers';
import { messageOf } from '@muster/base';
import { formatCount, formatSeconds, plain } from '@muster/explain';
import { described, type Explanation, type ReplayResult } from '@muster/problems';
import type { CliContext } from '../../context.js';
import { CliError, EXIT, type ExitCode } from '../../exit-codes.js';
import { replayRecording } from './read-recording.js';

export interface ReplayFlags {
  readonly json?: boolean;
  readonly explain?: boolean;
}

const GZIP_FIRST_BYTE = 0x1f;

const formatTime = (unixMs: number): string => new Date(unixMs).toISOString();
/** In UTC, as the times inside messages are. */
const formatUtc = (unixMs: number): string => `${formatTime(unixMs).slice(0, 19).replace('T', ' ')} UTC`;

export async function runReplay({ terminal, cwd }: CliContext, file: string, flags: ReplayFlags): Promise<ExitCode> {
  const [path, name] = [resolve(cwd, file), plain(file)];
  // People unpack a recording to read it before they send it.
  const [first] = await buffer(createReadStream(path, { end: 0 })).catch((error: unknown) => {
    throw new CliError(EXIT.failed, `${name} cannot be read: ${messageOf(error)}`);
  });
  const result = await replayRecording(createReadStream(path), name, {
    isGzip: first === GZIP_FIRST_BYTE,
    isExplaining: flags.explain,
  });
  if (result === null) throw new CliError(EXIT.failed, `${name} holds no evaluation of problems`);
  const messages = result.messages.map((message) => ({
    ...described(message, formatTime),
    explanation: message.explanation,
  }));
  if (flags.json === true) terminal.print(JSON.stringify({ ...result, messages }, null, 2));
  else {
    for (const { atUnixMs, text, explanation } of messages)
      terminal.print(
        formatUtc(atUnixMs),
        ...text.split('\n').map((line) => `  ${plain(line)}`),
        '',
        ...(explanation === undefined ? [] : [...explanationLines(explanation), '']),
      );
    terminal.print(...summaryOf(result));
  }
  return EXIT.ok;
}

const explanationLines = (explanation: Explanation): string[] =>
  Object.entries(explanation).flatMap(([stage, lines]) => [
    `  Stage ${stage}`,
    ...(lines.length === 0 ? ['nothing'] : lines).map((line) => `    ${plain(line)}`),
  ]);

export function summaryOf({ fromUnixMs, untilUnixMs, problems, messages, lacks, difference }: ReplayResult): string[] {
  const counts = `${formatCount(problems.length, 'problem')} and ${formatCount(messages.length, 'message')}`;
  const list = (verdicts: readonly string[]): string => plain(verdicts.join('; ')) || 'no change';
  return [
    `The recording covers ${formatSeconds(untilUnixMs - fromUnixMs)} from ${formatUtc(fromUnixMs)}, with ${counts}.`,
    ...lacks.map((what) => `It lacks ${what}.`),
    ...(difference === null
      ? ['The replay finds the same problems as the coordinator did.']
      : [
          `The replay first differs at ${formatUtc(difference.atUnixMs)}:`,
          `  coordinator  ${list(difference.recorded)}`,
          `  replay       ${list(difference.replayed)}`,
        ]),
  ];
}
