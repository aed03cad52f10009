import { mkdtempSync, readFileSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { gunzipSync } from 'node:zlib';
import fc from 'fast-check';
import { Visit } from '../../../testing/visit.js';
import { EXIT } from '../../exit-codes.js';

const visit = new Visit();
const folder = mkdtempSync(join(tmpdir(), 'muster-replay-'));
afterAll(() => rmSync(folder, { recursive: true }));

/** Format 1, from `muster server`: Redis stops under two preloaded services, and starts again. */
const SAVED = readFileSync(new URL('../../../testdata/redis-stops.jsonl.gz', import.meta.url));
const TEXT = gunzipSync(SAVED).toString();

function replay(content: string | Uint8Array, ...flags: string[]) {
  writeFileSync(join(folder, 'incident'), content);
  return visit.muster(['replay', join(folder, 'incident'), ...flags]);
}

test.each([
  ['as it was saved', SAVED],
  ['unpacked', TEXT],
  ['saved with CR alone', Buffer.from(TEXT.replaceAll('\n', '\r'))],
  ['saved in UTF-16BE', Buffer.from(`\uFEFF${TEXT}`, 'utf16le').swap16()],
  ['unpacked by PowerShell', Buffer.from(`\uFEFF${TEXT}`, 'utf16le')],
  ['from an editor on Windows', `\uFEFF${TEXT.replaceAll('\n', '\r\n')}\r\n`],
])('a recording %s gives its messages', async (_, content) => {
  const { out, code } = await replay(content);
  expect(out).toMatch(/Critical: .*Redis at localhost:6379 [^]*Affected: [^]*✅ Resolved [^]*1 problem and 2 messages/);
  expect(code).toBe(EXIT.ok);
});

const STAGES = ['topology', 'symptoms', 'links', 'incidents', 'severity', 'text'];

test('--explain adds the stages to each message, in their order', async () => {
  const { out } = await replay(SAVED, '--explain');
  expect(out.match(/(?<=^ {2}Stage )\w+$/gm)).toEqual([...STAGES, ...STAGES]);
  expect(out).toMatch(
    /Stage severity\n {4}dependency\/localhost:6379 is critical[^]*✅ Resolved [^]*Stage text\n {4}nothing/,
  );
  expect(out.replaceAll(/^ {2}Stage topology\n[^]*?\n\n/gm, '')).toBe((await replay(SAVED)).out);
});

test('JSON has the stages only with --explain', async () => {
  const firstOf = async (...flags: string[]) => JSON.parse((await replay(SAVED, '--json', ...flags)).out).messages[0];
  const { explanation, ...rest } = await firstOf('--explain');
  expect(Object.keys(explanation)).toEqual(STAGES);
  expect(explanation.text).toEqual([expect.stringContaining('Redis at localhost:6379')]);
  expect(await firstOf()).toEqual(rest);
});

test('--explain prints no control character of a route', async () => {
  const { out } = await replay(
    TEXT.replaceAll('"route":"GET /', String.raw`"route":"GET /\u001b[2J\nodd`),
    '--explain',
  );
  expect(out).toMatch(/^ {4}S\d+ failed .*GET \/.*odd/m);
  expect(out).not.toContain('\u001B');
});

test.each([
  ['is empty', ''],
  ['is not a recording', '{"problems":[]}'],
  ['has the format 2', TEXT.replace('"format":1', '"format":2')],
  ['is cut off after line', TEXT.replace('{"kind":"end"}', '')],
  ['beat.seq', TEXT.replace('"seq":', '"seq":-')],
  ['unexpected end of file', SAVED.subarray(0, 2000)],
])('one line says "%s"', async (reason, content) => {
  const { out, err, code } = await replay(content);
  expect([code, out, err.trim().split('\n')]).toEqual([EXIT.failed, '', [expect.stringContaining(reason)]]);
});

test('a changed byte is refused in one line, or changes nothing', async () => {
  const { out: whole } = await replay(SAVED);
  const oneLine = expect.stringMatching(/^.*incident .*$/);
  await fc.assert(
    fc.asyncProperty(fc.nat(SAVED.length - 1), fc.nat(255), async (at, byte) => {
      const { out, err, code } = await replay(Buffer.from(SAVED).fill(byte, at, at + 1));
      expect(out + err.trim()).toEqual(code === EXIT.ok ? whole : oneLine);
    }),
    { numRuns: 20 },
  );
});
