/** Reads a recording line by line into a replay. Any damage is one `CliError`. */
import { pipeline, type Readable } from 'node:stream';
import { createGunzip } from 'node:zlib';
import { getBOMEncoding } from '@exodus/bytes/encoding-lite.js';
import { jsonIn, messageOf, redactStored } from '@muster/base';
import { beatSchema, exitReportSchema, runReportSchema, recordingPageSchema } from '@muster/contracts';
import { plain } from '@muster/explain';
import { type Header, type Line, RECORDING_FORMAT, Replay, type ReplayResult } from '@muster/problems';
import { upgradeLine } from '@muster/upgrade';
import { CliError, EXIT } from '../../exit-codes.js';

/** A checkpoint of 10,000 members has about 5 million characters. */
const LINE_LENGTH_MAX = 64_000_000;
const UNIX_MS_MAX = 8.64e15;

/** Null if no leader has evaluated problems in it. `name` is for messages. */
export async function replayRecording(
  bytes: Readable,
  name: string,
  { isGzip = true, isExplaining = false } = {},
): Promise<ReplayResult | null> {
  const refusal = (why: string): CliError => new CliError(EXIT.failed, `${name} ${why}`);
  let replay: Replay | undefined;
  let [number, hasEnded] = [0, false];
  try {
    // The loop gets the errors of both streams.
    for await (const text of linesOf(isGzip ? pipeline(bytes, createGunzip(), () => undefined) : bytes)) {
      number += 1;
      if (text.trim() === '') continue;
      const line = Object(jsonIn(text)) as Line;
      if (replay === undefined) replay = new Replay(headerIn(line, refusal), redactStored, isExplaining);
      else if (hasEnded || !isValid(line)) throw refusal(`is damaged at line ${number}${fieldFaultOf(line)}`);
      else replay.take(upgradeLine(line));
      hasEnded = line.kind === 'end';
    }
    if (replay === undefined) throw refusal('is empty');
    if (!hasEnded) throw refusal(`is cut off after line ${number}`);
    return replay.result();
  } catch (error) {
    throw error instanceof CliError ? error : refusal(`is damaged near line ${number || 1}: ${messageOf(error)}`);
  }
}

function headerIn(line: Line, refusal: (why: string) => CliError): Header {
  if (line.kind !== 'muster-recording')
    throw refusal('is not a recording: `muster problems KEY --record FILE` makes one, and a zip file must be unpacked');
  if (line.format !== RECORDING_FORMAT)
    throw refusal(`has the format ${Number(line.format)}, and this version reads ${RECORDING_FORMAT}: upgrade muster`);
  if (!recordingPageSchema.shape.settings.safeParse(line.settings).success) throw refusal('is damaged at line 1');
  return line;
}

/** People replace names before they send a recording. Empty if no field is wrong. */
function fieldFaultOf(line: Line): string {
  if (line.kind !== 'beat' && line.kind !== 'exit') return '';
  const { error } = line.kind === 'beat' ? beatSchema.safeParse(line.beat) : exitReportSchema.safeParse(line.exit);
  const [issue] = error?.issues ?? [];
  return issue === undefined ? '' : `: ${plain(`${[line.kind, ...issue.path].join('.')}: ${issue.message}`)}`;
}

/** The compiler demands an entry for each kind of line, so that a new input of the diagnosis cannot be forgotten here. */
const CHECKS: { readonly [Kind in Line['kind']]: (line: Line & { readonly kind: Kind }) => boolean } = {
  'muster-recording': () => false,
  beat: (line) => Number.isFinite(line.nowMs) && fieldFaultOf(line) === '',
  exit: (line) => Number.isFinite(line.nowMs) && fieldFaultOf(line) === '',
  run: ({ nowMs, nowUnixMs, run }) => Number.isFinite(nowMs + nowUnixMs) && runReportSchema.safeParse(run).success,
  tick: ({ nowMs, nowUnixMs }) => Number.isFinite(nowMs) && nowUnixMs > 0 && nowUnixMs < UNIX_MS_MAX,
  baselines: ({ nowMs }) => Number.isFinite(nowMs),
  pod: () => true,
  forget: () => true,
  election: () => true,
  dropped: () => true,
  end: () => true,
};

const isValid = (line: Line): boolean =>
  Object.hasOwn(CHECKS, line.kind) && (CHECKS[line.kind] as (line: Line) => boolean)(line);

/** Unlike `readline`, it limits the length of a line. */
async function* linesOf(bytes: AsyncIterable<Uint8Array>): AsyncGenerator<string> {
  let decoder: InstanceType<typeof TextDecoder> | undefined;
  let rest = '';
  for await (const piece of bytes) {
    // Windows PowerShell writes UTF-16 for `>`.
    decoder ??= new TextDecoder(getBOMEncoding(piece) ?? 'utf-8');
    // A CR at the end of a piece waits for the next one, which may begin with its LF.
    const lines = (rest + decoder.decode(piece, { stream: true })).split(/\r\n|\r(?!$)|\n/);
    rest = lines.pop() ?? '';
    if (rest.length > LINE_LENGTH_MAX) throw new Error(`a line has over ${LINE_LENGTH_MAX} characters`);
    yield* lines;
  }
  if (rest !== '') yield rest;
}
