/** Finds the settings file of a server that is not told of one. */
import { readFileSync, statSync } from 'node:fs';
import { basename, dirname, join } from 'node:path';
import { savedText } from '@muster/base';
import { hasOwnSections } from '@muster/config';
import { DEFAULT_HOME } from '../../local-cluster/state-file.js';

export interface FoundSettings {
  /** The file that is read; null if there is none. */
  readonly file: string | null;
  /** A file of that name which has none of Muster's sections, such as a patch for Kubernetes. */
  readonly passedOver: string | null;
}

/**
 * Looks in the working folder, and then in and beside the data folder, so that a server which is started from elsewhere
 * with `--data` keeps its receivers.
 */
export function findSettings(cwd: string, home: string): FoundSettings {
  const folders = [cwd, home, ...(basename(home) === DEFAULT_HOME ? [dirname(home)] : [])];
  const files = folders.flatMap((folder) => ['muster.yaml', 'muster.yml'].map((name) => join(folder, name)));
  const present = files.filter(isFile);
  const file = present.find(mayBeSettings) ?? null;
  return { file, passedOver: file === null ? (present[0] ?? null) : null };
}

function isFile(path: string): boolean {
  try {
    return statSync(path).isFile();
  } catch {
    return false;
  }
}

/** A file that cannot be read counts, so that the server refuses to start and says why. */
function mayBeSettings(file: string): boolean {
  try {
    return hasOwnSections(savedText(readFileSync(file)));
  } catch {
    return true;
  }
}
