import { mkdtempSync, readdirSync, readFileSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { gunzipSync, gzipSync } from 'node:zlib';
import { type Piece, readBackup, writeBackup } from './backup-file.js';

const folder = mkdtempSync(join(tmpdir(), 'muster-backup-'));
const path = join(folder, 'saved');
const { signal } = new AbortController();
const head = { savedAt: '2026-01-02T03:04:05.000Z', coordinators: null, database: null };
const logs = Array.from({ length: 2100 }, (_, id) => ({ id, message: 'größer\n\u2028😀' }));

beforeEach(() =>
  writeBackup(
    path,
    head,
    [
      { kind: 'events', items: [{ id: 'e' }] },
      { kind: 'logs', items: logs },
    ],
    signal,
  ),
);
afterEach(() => rmSync(path));
afterAll(() => rmSync(folder, { recursive: true }));

test('what was written is read back in pieces that fit a request', async () => {
  const pieces: Piece[] = [];
  expect(await readBackup(path, async (piece) => void pieces.push(piece))).toEqual({ head, events: 1, logs: 2100 });
  expect(pieces.map(({ kind, items }) => `${items.length} ${kind}`)).toEqual([
    '1 events',
    '1000 logs',
    '1000 logs',
    '100 logs',
  ]);
  expect(pieces.slice(1).flatMap(({ items }) => items)).toEqual(logs);
});

test('a file that was unpacked is read too', async () => {
  writeFileSync(path, gunzipSync(readFileSync(path)));
  expect(await readBackup(path)).toEqual({ head, events: 1, logs: 2100 });
});

const edited = (from: RegExp, to: string) => (bytes: Buffer) =>
  gzipSync(gunzipSync(bytes).toString().replace(from, to));

test.each<[string, (bytes: Buffer) => Uint8Array | string, RegExp]>([
  ['is cut in half', (bytes) => bytes.subarray(0, bytes.length / 2), /its end is missing/],
  ['lacks its last byte', (bytes) => bytes.subarray(0, -1), /its end is missing/],
  ['is empty', () => '', /its end is missing/],
  ['has a flipped byte', (bytes) => bytes.map((byte, at) => (at === 2000 ? ~byte : byte)), /is damaged/],
  ['lacks a record', edited(/\{"log".*?\n/s, ''), /checksum does not match/],
  ['lacks its last line', edited(/\{"sha256".*\n/, ''), /its end is missing/],
  ['was written twice', (bytes) => Buffer.concat([bytes, bytes]), /goes on after/],
  ['is of a later release', edited(/"v":1/, '"v":2'), /has format 2/],
  ['got other line ends', edited(/\n/g, '\r\n'), /changed its encoding or line ends/],
  [
    'was unpacked by PowerShell',
    (bytes) => Buffer.from(`\uFEFF${gunzipSync(bytes).toString()}`, 'utf16le'),
    /changed its encoding or line ends/,
  ],
  ['is plain text', () => 'hello, world', /is not a backup/],
  ['is another gzip file', () => gzipSync('hello'), /is not a backup/],
])('a file that %s is refused', async (_, change, message) => {
  writeFileSync(path, change(readFileSync(path)));
  await expect(readBackup(path)).rejects.toThrow(message);
});

test('a backup replaces an earlier one, but no other file', async () => {
  await writeBackup(path, head, [], signal);
  expect(await readBackup(path)).toMatchObject({ logs: 0 });
  writeFileSync(path, 'my notes');
  await expect(writeBackup(path, head, [], signal)).rejects.toThrow('exists and is not a readable backup');
  expect(readFileSync(path, 'utf8')).toBe('my notes');
});

test('a backup that fails leaves the previous one, and nothing else', async () => {
  function* failing(): Generator<Piece> {
    yield { kind: 'logs', items: [{}] };
    throw new Error('gone');
  }
  await expect(writeBackup(path, head, failing(), signal)).rejects.toThrow('gone');
  expect(readdirSync(folder)).toEqual(['saved']);
  expect((await readBackup(path)).logs).toBe(2100);
});
