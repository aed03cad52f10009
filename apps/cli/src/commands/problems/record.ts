/** `muster problems [KEY] --record FILE`: saves what the leader knew around a problem, or lately. */
import { writeFile } from 'node:fs/promises';
import { resolve } from 'node:path';
import { buffer } from 'node:stream/consumers';
import { pipeline, Readable } from 'node:stream';
import { createGzip, gunzipSync } from 'node:zlib';
import { messageOf } from '@muster/base';
import { type Problem, type RecordingPage, recordingPageSchema } from '@muster/contracts';
import { plain } from '@muster/explain';
import { type Header, type Line, MAJORITY_KEY, RECORDING_FORMAT, withoutTexts } from '@muster/problems';
import { type RecordedLine, toRecordedTick, upgradeLine } from '@muster/upgrade';
import { askFirst } from '../../cluster-client/cluster-client.js';
import { getJson } from '../../cluster-client/http-json.js';
import type { CliContext } from '../../context.js';
import { CliError, EXIT, type ExitCode } from '../../exit-codes.js';
import { type ClusterOptions, urlsFor } from '../../options/cluster-urls.js';
import { tokenFor } from '../../options/credentials.js';
import { quoted } from '../../terminal/quoted.js';
import { replayRecording } from './read-recording.js';
import { summaryOf } from './replay.js';

interface RecordOptions extends ClusterOptions {
  readonly file: string;
  readonly hasTexts: boolean;
}

const AROUND_MS = 300_000;
const ANSWER_MS_MAX = 15_000;
/** Several times what a recorder keeps. */
const PAGES_MAX = 100;

/** Without a problem it saves the last minutes, for an incident that Muster has missed. */
export async function runRecord(
  context: CliContext,
  problem: Problem | null,
  options: RecordOptions,
): Promise<ExitCode> {
  const { terminal } = context;
  const { key = '', openedAtUnixMs = context.nowUnixMs() } = problem ?? {};
  const { file, hasTexts } = options;
  // It would otherwise take `--no-texts` for the name, and save the texts.
  if (file.startsWith('-')) throw new CliError(EXIT.usage, `--record needs the name of a file, not ${plain(file)}`);
  if (key === MAJORITY_KEY) throw new CliError(EXIT.usage, `${key} is not recorded, because there was no leader`);
  const { format, settings, chunks } = await download(context, problem, options);
  const header: Header = { kind: 'muster-recording', format, key, openedAtUnixMs, hasTexts, settings };
  const bytes = await buffer(pipeline(textOf(header, chunks), createGzip(), () => undefined));
  const result = await replayRecording(Readable.from([bytes]), 'the recording');
  if (result === null || result.fromUnixMs > (problem?.closedAtUnixMs ?? Infinity))
    throw new CliError(
      EXIT.failed,
      `the leader has no recording of ${plain(key) || 'this time'}: it is too old or erased, or was under another leader`,
    );
  await writeFile(resolve(context.cwd, file), bytes, { flag: 'wx', mode: 0o600 }).catch((error: unknown) => {
    throw new CliError(EXIT.failed, `${plain(file)} cannot be written: ${messageOf(error)}`);
  });
  terminal.print(
    `Saved ${plain(file)} (${Math.ceil(bytes.length / 1000)} kB). To replay it: ${terminal.command} replay ${quoted(file)}`,
    ...summaryOf(result),
    `It holds names, addresses, tags and routes of all members${hasTexts ? ', and their errors; --no-texts leaves the errors out' : ''}.`,
  );
  return EXIT.ok;
}

async function download(context: CliContext, problem: Problem | null, options: ClusterOptions): Promise<RecordingPage> {
  const { openedAtUnixMs = context.nowUnixMs() - AROUND_MS, closedAtUnixMs } = problem ?? {};
  const until = closedAtUnixMs === undefined ? '' : `&until=${closedAtUnixMs + AROUND_MS}`;
  const path = `/cluster/recording?from=${Math.max(0, openedAtUnixMs - AROUND_MS)}${until}`;
  const pageAt = async (query: string): Promise<RecordingPage> => {
    const { data } = recordingPageSchema.safeParse(
      await askFirst(urlsFor(context, options), (url, token) => getJson(url + path + query, ANSWER_MS_MAX, { token }), {
        token: tokenFor(context, options),
      }),
    );
    if (data?.format === RECORDING_FORMAT) return data;
    throw new CliError(EXIT.failed, 'this version cannot read the recording: use the same version as the cluster');
  };
  const whole = await pageAt('');
  for (let count = 1; whole.next !== null; count++) {
    const { recorderId, chunks, next } = await pageAt(`&after=${whole.next}`);
    if (recorderId !== whole.recorderId || chunks.length === 0 || count >= PAGES_MAX)
      throw new CliError(EXIT.failed, 'the leader or its recording changed during the download: try again');
    whole.chunks.push(...chunks);
    whole.next = next;
  }
  return whole;
}

/** The facts are taken from the sentences of release 2.0 first, because the sentences are removed. */
function lineWithoutTexts(recorded: RecordedLine): RecordedLine {
  const line = withoutTexts(upgradeLine(recorded));
  return line.kind === 'tick' ? toRecordedTick(line) : line;
}

function* textOf(header: Header, chunks: readonly string[]): Generator<string> {
  yield `${JSON.stringify(header)}\n`;
  for (const chunk of chunks) {
    const text = gunzipSync(Buffer.from(chunk, 'base64')).toString();
    yield header.hasTexts
      ? text
      : text.replaceAll(/[^\n]+/g, (line) => JSON.stringify(lineWithoutTexts(JSON.parse(line) as RecordedLine)));
  }
  yield `${JSON.stringify({ kind: 'end' } satisfies Line)}\n`;
}
