/** Carries the conditions of an open problem through one review, and notes its improvements and relapses. */
import { IMPROVED, RELAPSED } from '../text/timeline.js';
import { haveConditionsChanged, storedConditions, trackConditions, type TrackedProblem } from './conditions.js';
import { addShareSample } from './growth.js';
import { withEntries } from './history.js';
import { trackPeak, type UpkeepContext } from './log-upkeep.js';
import { hasImproved } from './verdict.js';

/** The forms that one problem has during a review. */
interface Forms {
  /** As the agreed state has it. */
  readonly written: TrackedProblem;
  /** As the last review found it. It is absent if the problem was over, or the leader is new. */
  readonly previous: TrackedProblem | undefined;
  /** Its worst form, which the agreed state is to have. */
  readonly toStore: TrackedProblem;
  /** As it is now. */
  readonly current: TrackedProblem;
}

interface Tracked extends Pick<Forms, 'toStore' | 'current'> {
  /** The conditions differ from those that are written. */
  readonly hasChanged: boolean;
}

export function track({ written, previous, toStore, current }: Forms, context: UpkeepContext): Tracked {
  const { nowUnixMs, closeAfterMs } = context;
  const tracking = { nowUnixMs, closeAfterMs, unseenSinceUnixMs: written.closedAtUnixMs };
  const conditions = trackConditions(previous?.conditions ?? written.conditions, current, tracking);
  const tracked = { ...toStore, conditions: storedConditions(conditions) };
  const turn = hasImproved(tracked) ? IMPROVED : RELAPSED;
  const hasTurned = hasImproved(tracked) !== hasImproved(written);
  const noted = hasTurned ? withEntries(tracked, [{ atUnixMs: nowUnixMs, ...turn }]) : tracked;
  return {
    toStore: noted,
    current: {
      ...current,
      ...(noted.timeline && { timeline: noted.timeline }),
      conditions,
      peak: trackPeak(previous, current, context),
      recentShares: addShareSample(previous?.recentShares ?? [], {
        atUnixMs: nowUnixMs,
        share: current.failedShare ?? 0,
      }),
    },
    hasChanged: haveConditionsChanged(written.conditions, tracked.conditions),
  };
}
