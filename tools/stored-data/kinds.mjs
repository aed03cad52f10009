/** Checks that the test data covers every kind that the release's source declares. */
import { readFileSync } from 'node:fs';
import { join } from 'node:path';
import { libraryFolder } from '../workspace.mjs';

/** Throws with what is missing. `seen`: the kinds that were written. */
export function expectAll(what, known, seen) {
  const missing = [...known].filter((kind) => !seen.has(kind));
  if (known.length === 0 || missing.length > 0)
    throw new Error(`${what}: ${missing.join(', ') || 'none are known'} would not be in the stored data`);
}

/** The literal values of `kind` in the types of a source file. */
export function kindsIn(release, file) {
  const source = readFileSync(inRelease(release, file), 'utf8');
  const unions = source.matchAll(/readonly kind: ((?:'[a-z-]+'(?:\s*\|\s*)?)+)/g);
  return [...new Set([...unions].flatMap(([, union]) => union.match(/[a-z-]+/g)))];
}

/** The path of a file in a release. `libs/NAME/…` is found in whichever layer that library lies. */
export function inRelease(release, file) {
  const [, library, rest] = /^libs\/([^/]+)\/(.*)/.exec(file) ?? [];
  return library === undefined ? join(release, file) : join(libraryFolder(release, library), rest);
}
