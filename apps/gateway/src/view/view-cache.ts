/** The port behind which the last view survives the gateway, so that a cold start need not wait for a coordinator. */
import { type ClusterStatus, clusterStatusSchema } from '@muster/contracts';
import { z } from 'zod';

const savedViewSchema = z.object({
  v: z.literal(1),
  /** Wall time for which `status` stands. Milliseconds since 1970. */
  asOfUnixMs: z.int().min(0),
  status: clusterStatusSchema,
});
export interface SavedView {
  readonly v: 1;
  readonly asOfUnixMs: number;
  readonly status: ClusterStatus;
}

/** Version of what is kept; see `docs/stored-data.md`. */
export const VIEW_FORMAT = 1;

/**
 * A view of a later release stays as it is, since its gateways may still run: a cache keeps its own beside it, and says
 * so once.
 */
export interface ViewCache {
  /** The newest view that was saved for the cluster; null when there is none, or none that this build reads. */
  load(): Promise<SavedView | null>;
  /** Keeps it unless a newer one is kept. */
  save(view: SavedView): Promise<void>;
  close(): Promise<void>;
}

/** Begins with its format: whoever saves looks there, and does not read the rest. */
export const encodeView = ({ v, ...view }: SavedView): string => JSON.stringify({ v, ...view });

/** The format of a view that this release does not read; null for all others, rubbish included. */
export function laterFormatOf(text: string | null): number | null {
  const format = Number(/^\{"v":(\d+)/.exec(text ?? '')?.[1]);
  return format > VIEW_FORMAT ? format : null;
}

export const keptBeside = (place: string, format: number): string =>
  `${place} has a view of format ${format}, and this release reads format ${VIEW_FORMAT}: it stays as it is, and this gateway keeps its own beside it`;

export function decodeView(text: string | null): SavedView | null {
  if (text === null) return null;
  try {
    return savedViewSchema.parse(JSON.parse(text));
  } catch {
    // Written by another version, or by somebody else: as good as none.
    return null;
  }
}
