/** Lays the command out as the package `muster-cluster` does. */
import { execFile } from 'node:child_process';
import { cpSync } from 'node:fs';
import { join } from 'node:path';
import { promisify } from 'node:util';
import { ROOT } from '@muster/test-cluster';

/** Resolves with the path of the command. */
export async function packagedIn(folder: string): Promise<string> {
  const bundler = join(ROOT, 'tools', 'bundle', 'services.mjs');
  await promisify(execFile)(process.execPath, [bundler, join(folder, 'services')]);
  for (const part of ['bin', 'package.json'])
    cpSync(join(ROOT, 'apps', 'cli', part), join(folder, part), { recursive: true });
  return join(folder, 'bin', 'muster.mjs');
}
