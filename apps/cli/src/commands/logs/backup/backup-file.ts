/**
 * The backup file: JSON lines in gzip, written and read as a stream. The first line is the head. Each event and log
 * record has a line, in the form of the HTTP API. The last line has the SHA-256 of all others.
 */
import { createHash } from 'node:crypto';
import { createReadStream, createWriteStream } from 'node:fs';
import { rename, rm, stat } from 'node:fs/promises';
import { buffer } from 'node:stream/consumers';
import { pipeline } from 'node:stream/promises';
import { createGunzip, createGzip } from 'node:zlib';
import { messageOf } from '@muster/base';
import type { BackupHead, SavedState } from '@muster/contracts';
import { CliError, EXIT } from '../../../exit-codes.js';

/** A part that was left out is null. */
export interface Head {
  /** ISO 8601. */
  readonly savedAt: string;
  readonly coordinators: SavedState | null;
  readonly database: BackupHead | null;
}

export type Kind = 'events' | 'logs';
export interface Piece {
  readonly kind: Kind;
  readonly items: readonly object[];
}
export interface Contents extends Record<Kind, number> {
  readonly head: Head;
}

const FORMAT = 'muster-backup';
const VERSION = 1;
const BEGINNING = `{"format":"${FORMAT}",`;
const GZIP_MAGIC = Buffer.of(0x1f, 0x8b);
const KEY_OF = { events: 'event', logs: 'log' } as const;
/** A piece has to fit into one request. */
const PIECE_LENGTH_MAX = 1000;
const PIECE_CHARS_MAX = 1024 * 1024;

/** The file appears under its name only when it is complete and on disk. */
export async function writeBackup(
  path: string,
  head: Head,
  pieces: AsyncIterable<Piece> | Iterable<Piece>,
  signal: AbortSignal,
): Promise<Contents> {
  const contents = { head, events: 0, logs: 0 };
  const hash = createHash('sha256');
  const hashed = (lines: readonly object[]): string => {
    const text = lines.map((line) => `${JSON.stringify(line)}\n`).join('');
    hash.update(text);
    return text;
  };
  async function* texts(): AsyncGenerator<string> {
    yield hashed([{ format: FORMAT, v: VERSION, ...head }]);
    for await (const { kind, items } of pieces) {
      contents[kind] += items.length;
      yield hashed(items.map((item) => ({ [KEY_OF[kind]]: item })));
    }
    yield `${JSON.stringify({ sha256: hash.digest('hex') })}\n`;
  }
  await requireReplaceable(path);
  const partial = `${path}.${process.pid}.partial`;
  const file = createWriteStream(partial, { mode: 0o600, flush: true });
  const closed = new Promise<void>((resolve) => file.once('close', resolve));
  try {
    await pipeline(texts, createGzip(), file, { signal });
    await closed;
    await rename(partial, path);
    return contents;
  } catch (error) {
    await closed;
    await rm(partial, { force: true }).catch(() => undefined);
    if (signal.aborted) throw new CliError(EXIT.interrupted, 'interrupted: no backup was written');
    throw error instanceof CliError
      ? error
      : new CliError(EXIT.failed, `${path} cannot be written: ${messageOf(error).replace(`, open '${partial}'`, '')}`);
  }
}

/** Only an empty file or an earlier backup is replaced, so that a mistyped name destroys nothing. */
async function requireReplaceable(path: string): Promise<void> {
  const existing = await stat(path).catch(() => null);
  if (existing === null) return;
  if (!existing.isFile()) throw new CliError(EXIT.usage, `${path} is not a regular file: name a file to write`);
  if (existing.size === 0) return;
  const lines = linesOf(path);
  const first = await lines.next().catch(() => null);
  await lines.return(undefined);
  if (first?.done !== false)
    throw new CliError(EXIT.usage, `${path} exists and is not a readable backup: name another file, or delete it`);
}

/** Damage shows only at the end of the file, so read it once without `take` before acting on it. */
export async function readBackup(path: string, take?: (piece: Piece) => Promise<void>): Promise<Contents> {
  const hash = createHash('sha256');
  const counts = { events: 0, logs: 0 };
  let head: Head | undefined;
  let isComplete = false;
  let piece = { kind: 'events' as Kind, items: [] as object[], chars: 0 };
  for await (const text of linesOf(path)) {
    if (isComplete) throw damaged(path, 'it goes on after its checksum');
    const line = parsed(path, text);
    if (head === undefined) head = headOf(path, line);
    else if ('sha256' in line) {
      if (line['sha256'] !== hash.copy().digest('hex')) throw damaged(path, 'its checksum does not match');
      isComplete = true;
    } else {
      const kind = KEY_OF.logs in line ? 'logs' : 'events';
      if (kind !== piece.kind || piece.items.length === PIECE_LENGTH_MAX || piece.chars > PIECE_CHARS_MAX) {
        if (piece.items.length > 0) await take?.(piece);
        piece = { kind, items: [], chars: 0 };
      }
      piece.items.push(line[KEY_OF[kind]] as object);
      piece.chars += text.length;
      counts[kind]++;
    }
    hash.update(`${text}\n`);
  }
  if (head === undefined || !isComplete) throw damaged(path, 'its end is missing');
  if (piece.items.length > 0) await take?.(piece);
  return { head, ...counts };
}

async function* linesOf(path: string): AsyncGenerator<string> {
  let rest: string | null = null;
  try {
    for await (const chunk of await textOf(path)) {
      if (rest === null && isSavedByEditor(chunk))
        throw damaged(path, 'an editor or shell has changed its encoding or line ends');
      if (rest === null && !BEGINNING.startsWith(chunk.slice(0, BEGINNING.length))) throw foreign(path);
      const lines = chunk.split('\n');
      lines[0] = (rest ?? '') + lines[0];
      rest = lines.pop() ?? '';
      yield* lines;
    }
  } catch (error) {
    if (error instanceof CliError) throw error;
    const { code = '', message } = error as NodeJS.ErrnoException;
    if (!code.startsWith('Z_')) throw new CliError(EXIT.usage, `${path} cannot be read: ${message}`);
    throw damaged(path, code === 'Z_BUF_ERROR' ? 'its end is missing' : `gzip reports "${message}"`);
  }
}

/** The checksum covers the exact bytes. A backup has no byte order mark, NUL or CR, because JSON escapes them. */
function isSavedByEditor(firstChunk: string): boolean {
  const asWritten = firstChunk.replaceAll(/^[\uFEFF\uFFFD]+|[\0\r]/g, '');
  return asWritten !== firstChunk && asWritten.startsWith(BEGINNING);
}

/** Browsers and people unpack such files, so the gzip is optional. */
async function textOf(path: string): Promise<AsyncIterable<string>> {
  const beginning = await buffer(createReadStream(path, { start: 0, end: GZIP_MAGIC.length - 1 }));
  if (!beginning.equals(GZIP_MAGIC)) return createReadStream(path, 'utf8');
  const text = createGunzip().setEncoding('utf8');
  // A failure reaches the reader of the text.
  pipeline(createReadStream(path), text).catch(() => undefined);
  return text;
}

function parsed(path: string, text: string): Record<string, unknown> {
  try {
    return Object(JSON.parse(text)) as Record<string, unknown>;
  } catch {
    throw damaged(path, 'a line is not JSON');
  }
}

function headOf(path: string, { v, savedAt, coordinators, database }: Record<string, unknown>): Head {
  if (v === VERSION) return { savedAt, coordinators, database } as Head;
  throw new CliError(
    EXIT.failed,
    `${path} has format ${JSON.stringify(v)}, and this release reads format ${VERSION}: use the release that saved it`,
  );
}

const damaged = (path: string, why: string): CliError =>
  new CliError(EXIT.failed, `${path} is damaged: ${why}. Use another copy`);
const foreign = (path: string): CliError =>
  new CliError(EXIT.usage, `${path} is not a backup: it is not a file that \`muster backup\` writes`);
