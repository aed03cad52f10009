/** One entry as a file: written whole under another name, then renamed, so that a reader sees the old or the new one. */
import { randomUUID } from 'node:crypto';
import { mkdir, open, readFile, rename, rm } from 'node:fs/promises';
import { dirname } from 'node:path';
import { isMissing } from '../fault-facts.js';

const ENTRY_FORMAT = 1;

export interface Entry {
  readonly key: string;
  /** Null for a tombstone. */
  readonly value: string | null;
  readonly version: string;
  readonly putUnixMs: number;
  readonly expiresUnixMs: number | null;
}

/** Undefined when there is none, or when it expired. */
export async function readEntry(path: string, nowUnixMs: number): Promise<Entry | undefined> {
  const text = await readFile(path, 'utf8').catch((error: unknown) => {
    if (isMissing(error)) return undefined;
    throw error;
  });
  if (text === undefined) return undefined;
  const entry = decoded(path, text);
  return entry.expiresUnixMs !== null && entry.expiresUnixMs <= nowUnixMs ? undefined : entry;
}

export async function writeEntry(path: string, entry: Entry): Promise<void> {
  const folder = dirname(path);
  await mkdir(folder, { recursive: true, mode: 0o700 });
  const draft = `${path}.${randomUUID()}.tmp`;
  try {
    const file = await open(draft, 'wx', 0o600);
    try {
      await file.writeFile(JSON.stringify({ v: ENTRY_FORMAT, ...entry }));
      await file.sync();
    } finally {
      await file.close();
    }
    await rename(draft, path);
  } catch (error) {
    await rm(draft, { force: true });
    throw error;
  }
  await syncFolder(folder);
}

export async function removeEntry(path: string): Promise<void> {
  await rm(path, { force: true });
  await syncFolder(dirname(path));
}

/** A rename is durable only once its folder is synced. Windows does that itself and has no call for it. */
async function syncFolder(folder: string): Promise<void> {
  if (process.platform === 'win32') return;
  const handle = await open(folder);
  try {
    await handle.sync();
  } finally {
    await handle.close();
  }
}

function decoded(path: string, text: string): Entry {
  let entry: (Partial<Entry> & { readonly v?: unknown }) | null = null;
  try {
    entry = JSON.parse(text) as Partial<Entry> & { readonly v?: unknown };
  } catch {
    // Reported below, with the name of the file.
  }
  const { v, key, value, version, putUnixMs, expiresUnixMs } = entry ?? {};
  if (
    v !== ENTRY_FORMAT ||
    typeof key !== 'string' ||
    (typeof value !== 'string' && value !== null) ||
    typeof version !== 'string' ||
    typeof putUnixMs !== 'number' ||
    (typeof expiresUnixMs !== 'number' && expiresUnixMs !== null)
  )
    throw new Error(`${path} is damaged, or of a later release: delete it to go on without what it held`);
  return { key, value, version, putUnixMs, expiresUnixMs };
}
