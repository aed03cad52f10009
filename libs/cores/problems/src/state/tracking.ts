/**
 * Updates the conditions and the recent sizes of one open problem during a review. It also adds a timeline entry when
 * the problem stops being critical, or becomes critical again.
 */
import { IMPROVED, RELAPSED } from '../text/timeline.js';
import {
  haveConditionsChanged,
  prepareConditionsForStorage,
  trackConditions,
  type TrackedProblem,
} from './conditions.js';
import { addShareSample } from './growth.js';
import { trackPeak, type UpkeepContext } from './log-upkeep.js';
import { addToTimeline } from './timeline.js';
import { hasImproved } from './verdict.js';

/** The four versions of one problem that exist while it is reviewed. */
interface ProblemForms {
  /** The problem as the replicated state holds it before this review. */
  readonly stored: TrackedProblem;
  /** The problem as the previous review found it. It is undefined if the problem was over, or if the leader is new. */
  readonly previous: TrackedProblem | undefined;
  /** The worst form that the problem has had so far, which the replicated state will hold after this review. */
  readonly toStore: TrackedProblem;
  /** The problem as the current evaluation has found it. */
  readonly current: TrackedProblem;
}

interface TrackedForms extends Pick<ProblemForms, 'toStore' | 'current'> {
  /** True if the problem's conditions differ from the stored conditions, so that the problem must be written again. */
  readonly haveConditionsChanged: boolean;
}

export function trackProblem(forms: ProblemForms, context: UpkeepContext): TrackedForms {
  const { stored, previous, current } = forms;
  const { nowUnixMs, closeAfterMs } = context;
  const trackingContext = { nowUnixMs, closeAfterMs, unseenSinceUnixMs: stored.closedAtUnixMs };
  const conditions = trackConditions(previous?.conditions ?? stored.conditions, current, trackingContext);
  const conditionsToStore = prepareConditionsForStorage(conditions);
  const toStore = noteImprovementOrRelapse(stored, { ...forms.toStore, conditions: conditionsToStore }, nowUnixMs);
  const shareSample = { atUnixMs: nowUnixMs, share: current.failedShare ?? 0 };
  return {
    toStore,
    current: {
      ...current,
      ...(toStore.timeline && { timeline: toStore.timeline }),
      conditions,
      peak: trackPeak(previous, current, context),
      recentShares: addShareSample(previous?.recentShares ?? [], shareSample),
    },
    haveConditionsChanged: haveConditionsChanged(stored.conditions, conditionsToStore),
  };
}

function noteImprovementOrRelapse(stored: TrackedProblem, updated: TrackedProblem, atUnixMs: number): TrackedProblem {
  const isImproved = hasImproved(updated);
  if (isImproved === hasImproved(stored)) return updated;
  return addToTimeline(updated, [{ atUnixMs, ...(isImproved ? IMPROVED : RELAPSED) }]);
}
