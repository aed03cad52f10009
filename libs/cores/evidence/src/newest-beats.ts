/**
 * The newest heartbeat of each node in a batch, with the number of older ones that came with it, so that these do not
 * count as lost. Heartbeats of older incarnations in the same batch are dropped.
 */
import type { Beat } from '@muster/contracts';
import { withOlder, withNewer } from './beat-history.js';

/** The newest heartbeat of a node in a batch, and how many heartbeats of that incarnation came together. */
export interface NewestBeat {
  readonly beat: Beat;
  readonly count: number;
  /** Which of its last heartbeats they were, one bit each, the newest lowest. Absent: the last `count`. */
  readonly came?: number;
}

/** By node, in the order in which nodes first appear. */
export function newestBeats(beats: Iterable<Beat>): ReadonlyMap<string, NewestBeat> {
  const newest = new Map<string, { beat: Beat; count: number; came: number }>();
  for (const beat of beats) {
    const kept = newest.get(beat.nodeId);
    if (kept === undefined || beat.incarnation > kept.beat.incarnation) {
      newest.set(beat.nodeId, { beat, count: 1, came: 1 });
    } else if (beat.incarnation === kept.beat.incarnation) {
      kept.count += 1;
      const newerBy = beat.seq - kept.beat.seq;
      kept.came = newerBy > 0 ? withNewer(kept.came, newerBy, 1) : withOlder(kept.came, -newerBy);
      if (newerBy > 0) kept.beat = beat;
    }
  }
  return newest;
}
