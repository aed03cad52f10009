/** Stores that past releases wrote, and what those releases read in them: `integration-tests/testdata/format-N`. */
import { spawnSync } from 'node:child_process';
import { readFileSync } from 'node:fs';
import { fileURLToPath } from 'node:url';
import { zstdDecompressSync } from 'node:zlib';

const DATA = new URL('../../../integration-tests/testdata/', import.meta.url);

export const storedFile = (format: number, name: string): string =>
  fileURLToPath(new URL(`format-${format}/${name}`, DATA));

/** Extracts the archived folder `name`. */
export function unpackStored(format: number, name: string, into: string): void {
  const archive = zstdDecompressSync(readFileSync(storedFile(format, `${name}.tar.zst`)));
  const { status, error, stderr } = spawnSync('tar', ['-x', '-C', into], { input: archive });
  if (status !== 0) throw new Error(`tar could not unpack ${name}: ${error?.message ?? stderr.toString('utf8')}`);
}

/** What the release read back itself. */
export function expectedOf<T>(format: number, store: string): T {
  const all = JSON.parse(readFileSync(storedFile(format, 'expected.json'), 'utf8')) as Record<string, T>;
  const found = all[store];
  if (found === undefined) throw new Error(`expected.json of format ${format} has nothing of '${store}'`);
  return found;
}
