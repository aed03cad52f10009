/** The port for saving the last view, so that a cold start need not wait for a coordinator. */
import { type ClusterStatus, clusterStatusSchema } from '@muster/contracts';
import { upgradeStatus } from '@muster/upgrade';
import { z } from 'zod';
import { byName, JsonBlocks } from './json-blocks.js';

const savedViewSchema = z.object({
  v: z.literal(1),
  /** Wall time at which `status` was current. Milliseconds since 1970. */
  asOfUnixMs: z.int().min(0),
  status: clusterStatusSchema,
});
export interface SavedView {
  readonly v: 1;
  readonly asOfUnixMs: number;
  readonly status: ClusterStatus;
}

/** Version of the stored format; see `docs/reference/stored-data.md`. */
export const VIEW_FORMAT = 1;

/**
 * A view saved by a later release is never overwritten, since its gateways may still run. The cache then saves under
 * another key and warns once.
 */
export interface ViewCache {
  /** The newest view that was saved for the cluster; null when there is none, or none that this build reads. */
  load(): Promise<SavedView | null>;
  /** Saves the view unless a newer one is stored. */
  save(view: SavedView): Promise<void>;
  close(): Promise<void>;
}

/**
 * JSON in UTF-8, written over several turns of the event loop so that requests are served in between. The format comes
 * first, so that a writer can check it without reading the rest.
 */
export async function encodeView({ v, asOfUnixMs, status: { membership, ...head } }: SavedView): Promise<Buffer> {
  const opening = `${JSON.stringify({ v, asOfUnixMs, status: head }).slice(0, -2)},"membership":{`;
  const list = { opening, items: Object.values(membership), closing: '}}}' };
  return Buffer.concat(await new JsonBlocks(byName).encode(list, false));
}

/** The view's format if it is newer than this release reads; otherwise null, also for invalid text. */
export function laterFormatOf(text: string | null): number | null {
  const format = Number(/^\{"v":(\d+)/.exec(text ?? '')?.[1]);
  return format > VIEW_FORMAT ? format : null;
}

export const keptBeside = (place: string, format: number): string =>
  `${place} has a view of format ${format}, and this release reads format ${VIEW_FORMAT}: it stays as it is, and this gateway keeps its own beside it`;

export function decodeView(text: string | null): SavedView | null {
  if (text === null) return null;
  try {
    const view = savedViewSchema.parse(JSON.parse(text));
    return { ...view, status: upgradeStatus(view.status) };
  } catch {
    // Written by another version, or by somebody else: as good as none.
    return null;
  }
}
