/** Edits the users file atomically. */
import { randomUUID } from 'node:crypto';
import { chmod, chown, mkdir, readFile, rename, rm, stat, writeFile } from 'node:fs/promises';
import { dirname } from 'node:path';
import { savedText } from '@muster/base';
import { FileLock } from '@muster/sqlite-files';

/** Longest wait for another editor's lock. Milliseconds. */
const LOCK_MS = 10_000;
/** Serialises the edits of this process. */
let last: Promise<unknown> = Promise.resolve();

/** `edit` gets the text of the file, empty when there is none. */
export function editUsers(path: string, edit: (text: string) => string): Promise<void> {
  const edited = last.then(() => editAlone(path, edit));
  last = edited.catch(() => undefined);
  return edited;
}

async function editAlone(path: string, edit: (text: string) => string): Promise<void> {
  await mkdir(dirname(path), { recursive: true, mode: 0o700 });
  const lock = new FileLock(`${path}.lock`, LOCK_MS);
  try {
    if (!lock.take()) throw new Error(`another process is changing ${path}: try again`);
    const before = await textOf(path);
    const after = edit(before);
    if (after !== before) await replaceFile(path, after);
  } finally {
    lock.close();
  }
}

/** Readers see the old text or the new one. The file keeps its owner and mode, and a new one is private. */
export async function replaceFile(path: string, text: string): Promise<void> {
  const draft = `${path}.${randomUUID()}.tmp`;
  try {
    await writeFile(draft, text, { flag: 'wx', mode: 0o600, flush: true });
    await keepOwner(path, draft);
    await rename(draft, path).catch(async (error: NodeJS.ErrnoException) => {
      // A bind-mounted file, as in a container, can only be overwritten in place.
      if (error.code !== 'EBUSY' && error.code !== 'EXDEV') throw error;
      await writeFile(path, text, { flush: true });
    });
  } finally {
    await rm(draft, { force: true });
  }
}

export async function textOf(path: string): Promise<string> {
  return readFile(path).then(savedText, (error: NodeJS.ErrnoException) => {
    if (error.code === 'ENOENT') return '';
    throw error;
  });
}

/** Root may edit the file for a gateway that runs as another user. A new file gets the folder's owner. */
async function keepOwner(path: string, draft: string): Promise<void> {
  const old = await stat(path).catch(() => null);
  if (old !== null) await chmod(draft, old.mode & 0o777);
  const { uid, gid } = old ?? (await stat(dirname(path)));
  if (process.getuid?.() === 0) await chown(draft, uid, gid);
}
