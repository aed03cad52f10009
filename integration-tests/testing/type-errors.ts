/** Validates documents against schemas that a package holds as types, with the compiler as the validator. */
import { spawnSync } from 'node:child_process';
import { mkdtempSync, rmSync, symlinkSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { repositoryFile } from '../src/repository.js';

/** Compiles the lines, which find the folder `schemas` of `node_modules` as `./schemas`. */
export function typeErrors(schemas: string, lines: readonly string[]): string[] {
  const folder = mkdtempSync(join(tmpdir(), 'muster-schemas-'));
  try {
    symlinkSync(repositoryFile(`node_modules/${schemas}`), join(folder, 'schemas'));
    symlinkSync(repositoryFile('node_modules'), join(folder, 'node_modules'));
    writeFileSync(join(folder, 'documents.ts'), lines.join('\n'));
    const tsc = [repositoryFile('node_modules/ts7/bin/tsc'), '--noEmit', '--strict', '--skipLibCheck', '--lib', 'es5'];
    // With FORCE_COLOR set, even to 0, it would colour the words that are looked for.
    const { stdout } = spawnSync(process.execPath, [...tsc, '--pretty', 'false', 'documents.ts'], {
      cwd: folder,
      encoding: 'utf8',
    });
    return stdout.split('\n').filter((line) => line.includes('error TS'));
  } finally {
    rmSync(folder, { recursive: true, force: true });
  }
}
