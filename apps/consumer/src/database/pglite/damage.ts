/**
 * Distinguishes a damaged embedded database from one that cannot be opened right now, and moves the former aside.
 *
 * A failing disk or an incomplete copy may leave inconsistent files. The engine reports that only in its
 * log, so a child process reopens the folder to capture the log. A folder is abandoned only if the engine finds its
 * content corrupt, never for a problem that time, disk space, permissions or another release can fix.
 */
import { execFile } from 'node:child_process';
import { renameSync } from 'node:fs';
import { promisify } from 'node:util';

const OPEN_MS_MAX = 120_000;
const OUTPUT_BYTES_MAX = 16 * 1024 * 1024;
const OPEN =
  'const [module, dataDir] = process.argv.slice(1); const { PGlite } = await import(module); await (await PGlite.create({ dataDir, debug: 1 })).close();';

/** The engine's fatal message: `… [42] PANIC:  could not locate a valid checkpoint record`. */
const VERDICT = /\b(?:FATAL|PANIC): {2}(.+)/g;
const DETAIL = /\bDETAIL: {2}(.+)/g;
const CAN_BE_MENDED =
  /No space left|permission|ownership|Read-only file system|Too many open files|Input\/output error|memory|initialized by PostgreSQL version/i;

export interface Diagnosis {
  readonly isDamaged: boolean;
  /** The engine's message; empty if there was none. */
  readonly reason: string;
}

/** Finds out why the folder could not be opened. */
export async function diagnose(folder: string, module: string, signal?: AbortSignal): Promise<Diagnosis> {
  const log = await promisify(execFile)(process.execPath, ['--input-type=module', '--eval', OPEN, module, folder], {
    timeout: OPEN_MS_MAX,
    killSignal: 'SIGKILL',
    maxBuffer: OUTPUT_BYTES_MAX,
    ...(signal === undefined ? {} : { signal }),
  }).then(
    () => '',
    (error: unknown) => (typeof error === 'object' && error !== null && 'stderr' in error ? String(error.stderr) : ''),
  );
  return judge(log);
}

/** Judges the log of an engine that did not open. */
export function judge(log: string): Diagnosis {
  const last = (pattern: RegExp): string | undefined => [...log.matchAll(pattern)].at(-1)?.[1];
  const verdict = last(VERDICT);
  if (verdict === undefined) return { isDamaged: false, reason: '' };
  const detail = last(DETAIL);
  const reason = detail === undefined ? verdict : `${verdict} (${detail})`;
  return { isDamaged: !CAN_BE_MENDED.test(reason), reason };
}

/** Returns where the folder is now. */
export function setAside(folder: string, now = new Date()): string {
  const aside = `${folder}.damaged-${now.toISOString().replaceAll(/[:.]/g, '-')}`;
  renameSync(folder, aside);
  return aside;
}
