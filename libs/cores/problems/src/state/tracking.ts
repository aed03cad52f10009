/**
 * Updates the conditions and the recent sizes of one open problem during a review. It also adds a timeline entry when
 * the problem stops being critical, or becomes critical again.
 */
import { FAILURE_IDS_MAX } from '../input/limits.js';
import { IMPROVED, RELAPSED } from '../text/timeline.js';
import {
  haveConditionsChanged,
  measureLoss,
  prepareConditionsForStorage,
  trackConditions,
  type TrackedProblem,
} from './conditions.js';
import { addShareSample, followLoss, isLossGrowing, type LossTrend } from './growth.js';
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
  /** True if the conditions or the ids of failures differ from the stored ones, so that the problem must be written. */
  readonly hasTrackingChanged: boolean;
}

export function trackProblem(forms: ProblemForms, context: UpkeepContext): TrackedForms {
  const { stored, previous, current } = forms;
  const { nowUnixMs, closeAfterMs } = context;
  const lossTrend = trackLoss(forms, nowUnixMs);
  const trackingContext = {
    nowUnixMs,
    closeAfterMs,
    unseenSinceUnixMs: stored.closedAtUnixMs,
    isLossGrowing: isLossGrowing(lossTrend, nowUnixMs),
  };
  const conditions = trackConditions(previous?.conditions ?? stored.conditions, current, trackingContext);
  const conditionsToStore = prepareConditionsForStorage(conditions);
  const failureIds = [...new Set([stored, current].flatMap((form) => form.failureIds ?? []))].slice(0, FAILURE_IDS_MAX);
  const tracked = { ...forms.toStore, conditions: conditionsToStore, ...(failureIds.length > 0 && { failureIds }) };
  const toStore = noteImprovementOrRelapse(stored, tracked, nowUnixMs);
  const hasNewFailures = failureIds.length > (stored.failureIds?.length ?? 0);
  const shareSample = { atUnixMs: nowUnixMs, share: current.failedShare ?? 0 };
  return {
    toStore,
    current: {
      ...current,
      ...(toStore.timeline && { timeline: toStore.timeline }),
      conditions,
      peak: trackPeak(previous, current, context),
      recentShares: addShareSample(previous?.recentShares ?? [], shareSample),
      lossTrend,
    },
    hasTrackingChanged: hasNewFailures || haveConditionsChanged(stored.conditions, conditionsToStore),
  };
}

/** The trend begins anew if the cause returns while the problem only waits for the affected services to recover. */
function trackLoss({ previous, current }: ProblemForms, atUnixMs: number): LossTrend {
  const hasCauseReturned = previous?.kind === 'back' && current.kind !== 'back';
  return followLoss(hasCauseReturned ? undefined : previous?.lossTrend, { atUnixMs, share: measureLoss(current) });
}

function noteImprovementOrRelapse(stored: TrackedProblem, updated: TrackedProblem, atUnixMs: number): TrackedProblem {
  const isImproved = hasImproved(updated);
  if (isImproved === hasImproved(stored)) return updated;
  return addToTimeline(updated, [{ atUnixMs, ...(isImproved ? IMPROVED : RELAPSED) }]);
}
