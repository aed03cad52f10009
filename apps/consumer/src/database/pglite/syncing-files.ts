/**
 * Makes the embedded database sync its files, so that a commit survives a power cut.
 *
 * PGlite turns PostgreSQL's `fsync` off, and its file system for Node.js does not pass that call on. `fdatasync` cannot
 * be passed on at all, because the engine's runtime answers it by itself.
 */
import { fsyncSync } from 'node:fs';
import { open, readdir } from 'node:fs/promises';
import { join } from 'node:path';
import type { PGlite } from '@electric-sql/pglite';
import { NodeFS } from '@electric-sql/pglite/nodefs';

/** What we use of Emscripten's file system for Node.js. */
interface Runtime {
  readonly NODEFS: {
    readonly stream_ops: { fsync?: (stream: { readonly nfd: number }) => number };
    /** Turns an error of Node.js into the error number that PostgreSQL gets. */
    tryFSOperation(operation: () => void): void;
  };
}

/** These settings follow PGlite's own, and so override them. */
export const SYNCING_SETTINGS = ['fsync=on', 'wal_sync_method=fsync'];

export class SyncingFiles extends NodeFS {
  constructor(
    folder: string,
    private readonly syncFile: (descriptor: number) => void = fsyncSync,
  ) {
    super(folder);
  }

  override async init(engine: PGlite, options: Parameters<NodeFS['init']>[1]): ReturnType<NodeFS['init']> {
    const { emscriptenOpts } = await super.init(engine, options);
    const passOnSyncs = (runtime: object): void => {
      const { NODEFS } = runtime as Runtime;
      NODEFS.stream_ops.fsync = ({ nfd }) => {
        NODEFS.tryFSOperation(() => this.syncFile(nfd));
        return 0;
      };
    };
    return { emscriptenOpts: { ...emscriptenOpts, preRun: [...(emscriptenOpts.preRun ?? []), passOnSyncs] } };
  }
}

export async function syncPath(path: string): Promise<void> {
  const file = await open(path, 'r');
  try {
    await file.sync();
  } finally {
    await file.close();
  }
}

/** Syncs a folder and everything in it. */
export async function syncTree(folder: string): Promise<void> {
  const paths = (await readdir(folder, { recursive: true })).map((name) => join(folder, name));
  // Syncs that overlap share a commit of the file system's journal.
  const syncRest = async (): Promise<void> => {
    for (let path = paths.pop(); path !== undefined; path = paths.pop()) await syncPath(path);
  };
  await Promise.all([syncRest(), syncRest(), syncRest(), syncPath(folder)]);
}
