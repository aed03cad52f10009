/**
 * Opens a PostgreSQL that runs inside this process (PGlite) on a folder of its own.
 *
 * A folder is prepared by a child process: that takes half a gigabyte for seconds, which this process would keep. It is
 * prepared under another name and renamed, so a half-made one is never opened. A damaged one is moved aside, and a new
 * one takes its place.
 */
import { execFile } from 'node:child_process';
import { existsSync } from 'node:fs';
import { rename, rm } from 'node:fs/promises';
import { createRequire } from 'node:module';
import { dirname, join } from 'node:path';
import { pathToFileURL } from 'node:url';
import { promisify } from 'node:util';
import { setFlagsFromString } from 'node:v8';
import type { PGlite } from '@electric-sql/pglite';
import { withinMs } from '@muster/base';
import { AppError } from '@muster/service-host';
import { diagnose, setAside } from './damage.js';
import { type DirectoryLock, lockDirectory } from './directory-lock.js';
import { hasNotedFormat, noteFormat, refuseOtherFormat } from './folder-format.js';
import { SYNCING_SETTINGS, SyncingFiles, syncPath, syncTree } from './syncing-files.js';

export interface Engine {
  readonly pglite: PGlite;
  close(): Promise<void>;
}

export interface EngineOptions {
  /** Aborts the preparation of a new folder, which is the slowest step. */
  readonly signal?: AbortSignal;
  /** Damage that was detected while the folder was in use; null if none. */
  readonly damage?: string | null;
  /** Called when a damaged folder was moved aside. */
  readonly onDamaged?: (facts: { readonly reason: string; readonly keptIn: string }) => void;
  /** Brings an open file to the disk. Default `fsyncSync`. */
  readonly syncFile?: (descriptor: number) => void;
}

/** Memory settings for a single client. They reduce the process from 450 MB (PostgreSQL's defaults) to 250 MB. */
const SMALL_MEMORY = [
  'shared_buffers=4MB',
  'wal_buffers=256kB',
  'max_connections=4',
  'work_mem=2MB',
  'maintenance_work_mem=8MB',
  'max_wal_size=64MB',
];
/**
 * Only the baseline compiler for WebAssembly: code optimised in the background costs another 75 MB and saves little
 * here.
 */
const V8_FLAGS = ['--liftoff-only', '--no-wasm-tier-up', '--no-wasm-dynamic-tiering'];
const PREPARE_MS_MAX = 120_000;
const CLOSE_MS_MAX = 5000;

export async function openEngine(folder: string, options: EngineOptions = {}): Promise<Engine> {
  refuseOtherFormat(folder);
  const lock = lockDirectory(folder);
  const giveUp = (reason: string): void => options.onDamaged?.({ reason, keptIn: setAside(folder) });
  try {
    const damage = options.damage ?? missingPart(folder);
    if (damage !== null && existsSync(folder)) giveUp(damage);
    const pglite = await create(folder, options).catch(async (error: unknown) => {
      options.signal?.throwIfAborted();
      const { isDamaged, reason } = await diagnose(folder, engineModule(), options.signal);
      if (!isDamaged)
        throw reason === '' ? error : new Error(`the embedded database says: ${reason}`, { cause: error });
      giveUp(reason);
      return create(folder, options);
    });
    return { pglite, close: () => closeBoth(pglite, lock) };
  } catch (error) {
    lock.release();
    throw error;
  }
}

/** A folder without `PG_VERSION` would be mistaken for empty, yet its files would block creating a new database. */
const missingPart = (folder: string): string | null =>
  existsSync(join(folder, 'global')) && !existsSync(join(folder, 'PG_VERSION')) ? 'PG_VERSION is missing' : null;

async function create(folder: string, { signal, syncFile }: EngineOptions): Promise<PGlite> {
  if (!existsSync(join(folder, 'PG_VERSION'))) await prepare(folder, signal);
  // `muster up` copies a prepared folder into place, and PostgreSQL syncs only the files that it changes.
  else if (!hasNotedFormat(folder)) await syncTree(folder);
  for (const flag of V8_FLAGS) setFlagsFromString(flag);
  const { PGlite: Engine } = await import('@electric-sql/pglite');
  signal?.throwIfAborted();
  noteFormat(folder);
  return Engine.create({
    dataDir: folder,
    fs: new SyncingFiles(folder, syncFile),
    startParams: [
      ...Engine.defaultStartParams,
      ...[...SMALL_MEMORY, ...SYNCING_SETTINGS].flatMap((setting) => ['-c', setting]),
    ],
  });
}

/** A crashed engine may never finish closing. The lock is released regardless. */
async function closeBoth(pglite: PGlite, lock: DirectoryLock): Promise<void> {
  try {
    await withinMs(pglite.close(), CLOSE_MS_MAX);
  } finally {
    lock.release();
  }
}

const engineModule = (): string =>
  pathToFileURL(createRequire(import.meta.url).resolve('@electric-sql/pglite')).href.replace(/\.cjs$/, '.js');

async function prepare(folder: string, signal?: AbortSignal): Promise<void> {
  const part = `${folder}.part`;
  await rm(part, { recursive: true, force: true });
  const script =
    'const [module, folder] = process.argv.slice(1); const { PGlite } = await import(module); await (await PGlite.create(folder)).close();';
  try {
    await promisify(execFile)(process.execPath, ['--input-type=module', '--eval', script, engineModule(), part], {
      timeout: PREPARE_MS_MAX,
      killSignal: 'SIGKILL',
      ...(signal === undefined ? {} : { signal }),
    });
  } catch (cause) {
    throw new AppError(
      'DATABASE_UNPREPARED',
      `the embedded database in ${folder} could not be prepared: check that the folder can be written to and has 50 MB of space`,
      { statusCode: 503, cause },
    );
  }
  await syncTree(part);
  await rename(part, folder);
  await syncPath(dirname(folder));
}
