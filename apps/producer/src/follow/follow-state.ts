/**
 * The position at which a followed file is resumed after a restart: one small JSON file in the data directory.
 *
 * It is written to a temporary file, synced and renamed, so a crash leaves either the old or the new state.
 */
import { mkdir, open, readFile, rename } from 'node:fs/promises';
import { dirname } from 'node:path';
import { z } from 'zod';
import { errorCode } from '../error-code.js';

const followStateSchema = z.object({
  v: z.literal(1),
  path: z.string(),
  /** Device and inode of the file being read. */
  device: z.string(),
  inode: z.string(),
  /** How many files, or contents of one file, came before under this path. Part of each record's id. */
  generation: z.int().min(0),
  /** Everything before was acknowledged. Bytes. */
  offset: z.int().min(0),
  /** The last bytes before `offset`, in base64: if they differ now, the file was rewritten. */
  anchor: z.string(),
  /** The file's modification time at the last read. Nanoseconds since 1970, decimal. */
  modifiedUnixNs: z.string(),
  /** Bytes of all earlier generations. Release 0.1.0 wrote neither this field nor those below. */
  bytesBefore: z.int().min(0).optional(),
  /** The file's first bytes, in base64. Used to recognise a copy. */
  head: z.string().optional(),
  /** Device and inode of the file that the lines were written to, when a copy of it is read. Part of each record's id. */
  origin: z.string().optional(),
});
export type FollowState = z.infer<typeof followStateSchema>;

export async function loadFollowState(file: string): Promise<FollowState | null> {
  let text: string;
  try {
    text = await readFile(file, 'utf8');
  } catch (error) {
    if (errorCode(error) === 'ENOENT') return null;
    throw error;
  }
  try {
    return followStateSchema.parse(JSON.parse(text));
  } catch (error) {
    const later = /^\{"v":(\d+)/.exec(text)?.[1] ?? '1';
    const why =
      later === '1'
        ? 'does not hold a position:'
        : `has format ${later}, and this release reads format 1: start the newer release again, or`;
    throw new Error(`${file} ${why} remove it to read the followed file from its beginning`, { cause: error });
  }
}

export async function saveFollowState(file: string, state: FollowState): Promise<void> {
  await mkdir(dirname(file), { recursive: true });
  const part = `${file}.part`;
  const handle = await open(part, 'w');
  try {
    await handle.writeFile(JSON.stringify(state));
    await handle.sync();
  } finally {
    await handle.close();
  }
  await rename(part, file);
}
