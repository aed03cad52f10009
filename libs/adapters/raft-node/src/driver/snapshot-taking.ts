/**
 * Takes a snapshot over several turns of the event loop, so that a large state does not delay heartbeats and HTTP
 * answers. The state machine must keep later entries out of the snapshot.
 */
import { systemTimers } from '@muster/base';
import type { SnapshotPieces } from '@muster/raft-group';

/** Yields to the event loop after this time. */
const SLICE_MS = 5;

export interface Taken {
  readonly data: Uint8Array;
  /** Total time for which the slices blocked the thread. */
  readonly heldMs: number;
}

/** Returns null if `isOver` becomes true between two slices. */
export async function takeSnapshot(
  snapshot: Uint8Array | SnapshotPieces,
  isOver: () => boolean,
  timers = systemTimers,
): Promise<Taken | null> {
  if (snapshot instanceof Uint8Array) return { data: snapshot, heldMs: 0 };
  const pieces: Uint8Array[] = [];
  let heldMs = 0;
  for (let isDone = false; !isDone;) {
    if (isOver()) return null;
    const startedMs = timers.nowMs();
    do {
      const next = snapshot.next();
      if (next.done === true) isDone = true;
      else pieces.push(next.value);
    } while (!isDone && timers.nowMs() - startedMs < SLICE_MS);
    heldMs += timers.nowMs() - startedMs;
    await new Promise<void>((resolve) => timers.immediately(resolve));
  }
  return { data: joined(pieces), heldMs };
}

/** Collects a snapshot synchronously. */
export function wholeSnapshot(snapshot: Uint8Array | SnapshotPieces): Uint8Array {
  if (snapshot instanceof Uint8Array) return snapshot;
  const pieces: Uint8Array[] = [];
  for (let next = snapshot.next(); next.done !== true; next = snapshot.next()) pieces.push(next.value);
  return joined(pieces);
}

/** The result owns its buffer, because the whole buffer is posted to another thread. */
function joined(pieces: readonly Uint8Array[]): Uint8Array {
  const data = new Uint8Array(pieces.reduce((sum, piece) => sum + piece.byteLength, 0));
  let offset = 0;
  for (const piece of pieces) {
    data.set(piece, offset);
    offset += piece.byteLength;
  }
  return data;
}
