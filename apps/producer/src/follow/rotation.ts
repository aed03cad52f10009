/**
 * Finds the files that belong to a followed path: the one being read when it was renamed or copied, and those that came
 * after it. Looks in one folder, that of the file behind the path. Compressed files are not read.
 */
import { open, readdir, realpath, stat } from 'node:fs/promises';
import { basename, dirname, extname, join } from 'node:path';
import { errorCode } from '../error-code.js';

export interface FileFacts {
  readonly path: string;
  readonly device: string;
  readonly inode: string;
  readonly sizeBytes: number;
  readonly modifiedUnixNs: bigint;
}

type FileIdentity = Pick<FileFacts, 'device' | 'inode'>;

/** How far a file was read, and the bytes that identify it. */
export interface Place extends FileIdentity {
  readonly offset: number;
  /** The first bytes of the file. */
  readonly head: Uint8Array;
  /** The last bytes before `offset`. */
  readonly anchor: Uint8Array;
  readonly modifiedUnixNs: bigint;
}

/** Names looked at in one folder. A folder with more is searched in part only. */
const NAMES_MAX = 10_000;
/** In a folder whose files come and go all the time, the last listing is used. */
const LISTINGS_MAX = 5;
/** What is appended to the name: `app.log.1`, `app.log-20260102`. */
const ROTATED = /^[.-]\d[\dTZ_:.-]*$/;

export async function factsOf(path: string): Promise<FileFacts | null> {
  try {
    const facts = await stat(path, { bigint: true });
    if (!facts.isFile()) return null;
    const { dev, ino, size, mtimeNs } = facts;
    return { path, device: String(dev), inode: String(ino), sizeBytes: Number(size), modifiedUnixNs: mtimeNs };
  } catch (error) {
    if (errorCode(error) === 'ENOENT' || errorCode(error) === 'ENOTDIR') return null;
    throw error;
  }
}

export const isSameFile = (a: FileIdentity, b: FileIdentity): boolean => a.device === b.device && a.inode === b.inode;

/** Finds a file by inode. Unless it has the path's name or a rotated form of it, its content must match too. */
export async function findFile(path: string, wanted: Place): Promise<FileFacts | null> {
  const folder = await Folder.of(path);
  const known = (await folder.facts((name) => folder.isOfPath(name))).find((facts) => isSameFile(facts, wanted));
  if (known !== undefined) return known;
  const renamed = (await folder.facts((name) => !folder.isOfPath(name))).find((facts) => isSameFile(facts, wanted));
  return renamed !== undefined && (await holds(renamed, wanted)) ? renamed : null;
}

/** Finds another file whose head and anchor match, as `copytruncate` leaves one. */
export async function findCopy(path: string, wanted: Place): Promise<FileFacts | null> {
  const folder = await Folder.of(path);
  for (const facts of await folder.facts((name) => folder.isNamedLike(name))) {
    const isLater = facts.sizeBytes >= wanted.offset && facts.modifiedUnixNs >= wanted.modifiedUnixNs;
    if (isLater && !isSameFile(facts, wanted) && (await holds(facts, wanted))) return facts;
  }
  return null;
}

/** The file to read after `done`: the oldest rotated file that is newer, or else the path itself. */
export async function fileAfter(
  path: string,
  done: FileIdentity & Pick<FileFacts, 'modifiedUnixNs'>,
): Promise<FileFacts | null> {
  const folder = await Folder.of(path);
  const all = await folder.facts(() => true);
  // The rotated name of `done` shows the naming pattern: `app.1.log`, `app-2026-01-02.log`.
  const own = all.find((facts) => isSameFile(facts, done));
  const isAlike = own === undefined ? () => false : namesLike(basename(own.path));
  const later = all.filter(
    ({ path: each, ...facts }) =>
      !isSameFile(facts, done) &&
      (each === folder.path ||
        (facts.modifiedUnixNs > done.modifiedUnixNs && (folder.isOfPath(basename(each)) || isAlike(basename(each))))),
  );
  const rotated = later
    .filter((facts) => facts.path !== folder.path)
    .toSorted((a, b) => (a.modifiedUnixNs < b.modifiedUnixNs ? -1 : 1));
  return rotated[0] ?? later[0] ?? null;
}

/** Whether a name differs in its numbers only. */
function namesLike(name: string): (other: string) => boolean {
  const shape = shapeOf(name);
  return (other) => /\d/.test(name) && shapeOf(other) === shape;
}

const shapeOf = (name: string): string => name.replaceAll(/\d+/g, '0');

const layoutOf = (files: readonly FileFacts[]): string => files.map(({ path, inode }) => `${inode} ${path}`).join('\0');

class Folder {
  private readonly base: string;

  private constructor(
    /** The resolved path: some programs point a symlink at the current day's file. */
    readonly path: string,
  ) {
    this.base = basename(path);
  }

  static async of(path: string): Promise<Folder> {
    return new Folder(await realpath(path).catch(() => path));
  }

  isOfPath(name: string): boolean {
    return name === this.base || (name.startsWith(this.base) && ROTATED.test(name.slice(this.base.length)));
  }

  /** `app.log` and anything that begins with `app`. */
  isNamedLike(name: string): boolean {
    return name.startsWith(this.base.slice(0, this.base.length - extname(this.base).length));
  }

  /** A listing misses a file that is renamed meanwhile, so it is repeated until two of them agree. */
  async facts(isWanted: (name: string) => boolean): Promise<FileFacts[]> {
    let listed = await this.list(isWanted);
    for (let count = 1; count < LISTINGS_MAX; count++) {
      const before = listed;
      listed = await this.list(isWanted);
      if (layoutOf(listed) === layoutOf(before)) break;
    }
    return listed;
  }

  private async list(isWanted: (name: string) => boolean): Promise<FileFacts[]> {
    const folder = dirname(this.path);
    const names = (await readdir(folder)).slice(0, NAMES_MAX).filter((name) => isWanted(name));
    const found = await Promise.all(names.map((name) => factsOf(join(folder, name))));
    return found.filter((each) => each !== null);
  }
}

async function holds({ path }: FileFacts, { head, anchor, offset }: Place): Promise<boolean> {
  if (offset === 0) return false;
  const handle = await open(path, 'r');
  try {
    const isAt = async (wanted: Uint8Array, at: number): Promise<boolean> => {
      if (wanted.length === 0) return true;
      const { buffer, bytesRead } = await handle.read(Buffer.alloc(wanted.length), 0, wanted.length, at);
      return bytesRead === wanted.length && buffer.equals(wanted);
    };
    return (await isAt(anchor, offset - anchor.length)) && (await isAt(head, 0));
  } finally {
    await handle.close();
  }
}
