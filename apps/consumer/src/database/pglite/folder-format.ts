/**
 * Checks whether this release can use the folder of an embedded database. Reads two small files instead of starting the
 * engine, which would modify the folder.
 */
import { readFileSync, renameSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { AppError } from '@muster/service-host';
import { FIRST, type Format, KEPT_TABLE, OWN, raised, refuseNewer } from '../format.js';

/** The PostgreSQL inside the engine: it opens folders of this major version only. */
export const ENGINE_MAJOR = '18';
const FORMAT_FILE = 'MUSTER_FORMAT';

/** Throws `DATABASE_FORMAT` for an incompatible folder, without changing it. A missing folder passes. */
export function refuseOtherFormat(folder: string, own = KEPT_TABLE): void {
  const major = textIn(folder, 'PG_VERSION');
  // A file without a number is damaged, which the engine finds out.
  if (major !== null && /^\d+$/.test(major) && major !== ENGINE_MAJOR)
    throw new AppError(
      'DATABASE_FORMAT',
      `the database in ${folder} is of PostgreSQL ${major}, and this release has PostgreSQL ${ENGINE_MAJOR} inside: start the release that made it, or move the folder away to begin anew with what the bus still holds, see docs/reference/stored-data.md`,
      { statusCode: 503 },
    );
  refuseNewer(`the database in ${folder}`, formatIn(folder), own);
}

export const hasNotedFormat = (folder: string): boolean => textIn(folder, FORMAT_FILE) !== null;

/** To be called before the tables are changed. */
export function noteFormat(folder: string, own = OWN): void {
  const next = raised(formatIn(folder), own);
  if (next === null) return;
  const file = join(folder, FORMAT_FILE);
  writeFileSync(`${file}.new`, `${next.format} ${next.readableFrom}\n`, { flush: true });
  renameSync(`${file}.new`, file);
}

function formatIn(folder: string): Format {
  const [format, readableFrom] = (textIn(folder, FORMAT_FILE) ?? '').split(' ').map(Number);
  return format === undefined || readableFrom === undefined ? FIRST : { format, readableFrom };
}

function textIn(folder: string, name: string): string | null {
  try {
    return readFileSync(join(folder, name), 'utf8').trim();
  } catch {
    // Either the file is missing, or the engine will report why it is unreadable.
    return null;
  }
}
