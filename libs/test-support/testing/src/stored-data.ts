/** Stores that past releases wrote, and what those releases read in them: `integration-tests/testdata`. */
import { spawnSync } from 'node:child_process';
import { readFileSync } from 'node:fs';
import { fileURLToPath } from 'node:url';
import { zstdDecompressSync } from 'node:zlib';

const DATA = new URL('../../../../integration-tests/testdata/', import.meta.url);

/** The number of a format, or the commit of a release. */
type Format = number | string;

/** The sets that hold every store: one for each commit that counts as released. */
export const STORED_SETS: readonly Format[] = [
  1,
  '831d973a',
  '28d27d14',
  '41f285a8',
  'd11fb2c7',
  '6da033b6',
  '6ed1d30e',
  'a5598281',
  '97d81d15',
];

export const storedFile = (format: Format, name: string): string =>
  fileURLToPath(new URL(`${typeof format === 'number' ? `format-${format}` : format}/${name}`, DATA));

/** Extracts the archived folder `name`. */
export function unpackStored(format: Format, name: string, into: string): void {
  const archive = zstdDecompressSync(readFileSync(storedFile(format, `${name}.tar.zst`)));
  const { status, error, stderr } = spawnSync('tar', ['-x', '-C', into], { input: archive });
  if (status !== 0) throw new Error(`tar could not unpack ${name}: ${error?.message ?? stderr.toString('utf8')}`);
}

/** What the release read back itself. */
export function expectedOf<T>(format: Format, store: string): T {
  const all = JSON.parse(readFileSync(storedFile(format, 'expected.json'), 'utf8')) as Record<string, T>;
  const found = all[store];
  if (found === undefined) throw new Error(`expected.json of format ${format} has nothing of '${store}'`);
  return found;
}
