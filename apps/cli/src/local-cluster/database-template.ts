/**
 * Gives a consumer that has no database yet a copy of the empty one that tools/run.cjs prepared, which saves it seconds
 * and half a gigabyte at its first start. Without a template nothing is lost: the consumer prepares its own.
 */
import { constants, cpSync, existsSync, readFileSync, renameSync, rmSync } from 'node:fs';
import { dirname, join } from 'node:path';

const ENGINE = ['node_modules', '@electric-sql', 'pglite', 'package.json'];
const CACHE = ['node_modules', '.cache', 'muster'];

/**
 * The template path for the PGlite version that programs in `folder` load; null if PGlite is not installed. The
 * template may not exist. tools/run.cjs computes the same path.
 */
export function databaseTemplateFor(folder: string): string | null {
  try {
    const { version } = JSON.parse(readFileSync(join(folder, ...ENGINE), 'utf8')) as { version: string };
    return join(folder, ...CACHE, `database-${version}`);
  } catch {
    const parent = dirname(folder);
    return parent === folder ? null : databaseTemplateFor(parent);
  }
}

/** True if `folder` was created from the template. An interrupted copy is redone on the next call. */
export function seedDatabase(template: string | null, folder: string): boolean {
  if (template === null || !existsSync(template) || existsSync(folder)) return false;
  const part = `${folder}.seed`;
  rmSync(part, { recursive: true, force: true });
  cpSync(template, part, { recursive: true, mode: constants.COPYFILE_FICLONE });
  renameSync(part, folder);
  return true;
}
