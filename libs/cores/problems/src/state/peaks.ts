/**
 * Keeps the figures of a problem at its height. Measurements cover the last 10 s, so those with which a problem opens
 * are a fraction of what follows, although the problem is no worse by the rules of `history.ts`. The leader follows the
 * peak in memory, and stores it rarely, so that rising figures do not swell the Raft log.
 */
import type { Affected } from '@muster/contracts';
import { sumBy, WINDOW_MS } from '@muster/reports';
import type { Incident } from '../incidents/incidents.js';
import { computeLostRate } from '../symptoms/loss.js';
import type { Symptom } from '../symptoms/symptom.js';
import type { Finding } from '../verdict/verdict.js';
import type { TrackedProblem } from './conditions.js';
import { isEquallyBad } from './history.js';
import { isSameProblem, type ProblemEdit, type ProblemState } from './problem-state.js';
import { hasEvidence } from './timeline.js';

/** A peak gets a write of its own once it has stood for this long, and is this much larger than the stored one. */
const OWN_WRITE = { afterMs: 20_000, times: 1.25 };

interface Peak {
  /** The problem as it was found then. */
  readonly form: TrackedProblem;
  readonly volume: number;
  /** When a peak above the stored one was first seen. */
  readonly unstoredSinceUnixMs: number;
}

export class Peaks {
  private byKey = new Map<string, Peak>();

  /** `present` holds the open problems as this evaluation has found them. */
  follow(
    state: ProblemState,
    present: readonly TrackedProblem[],
    incidents: readonly Incident[],
    nowUnixMs: number,
  ): void {
    const peaks = state.open.flatMap((stored) => {
      const known = this.find(stored);
      const form = present.find((problem) => isSameProblem(problem, stored));
      const volume = sumBy(incidents.find(({ key }) => key === stored.key)?.symptoms ?? [], measureVolume);
      const isHigher = form && isEquallyBad(form, stored) && volume > (known?.volume ?? stored.peakVolume ?? 0);
      const peak = isHigher ? { form, volume, unstoredSinceUnixMs: known?.unstoredSinceUnixMs ?? nowUnixMs } : known;
      return peak === undefined ? [] : [[stored.key, peak] as const];
    });
    this.byKey = new Map(peaks);
  }

  /** Adds the peak to an edit that stores its problem anyway. */
  addTo(edit: ProblemEdit): ProblemEdit {
    if (!('problem' in edit)) return edit;
    const peak = this.find(edit.problem);
    return peak === undefined ? edit : { ...edit, problem: takeFigures(edit.problem, peak) };
  }

  /** Returns the edits for the peaks that a new leader must not lose. */
  listDue({ open }: ProblemState, nowUnixMs: number): ProblemEdit[] {
    return open.flatMap((stored) => {
      const peak = this.find(stored);
      if (peak === undefined || nowUnixMs - peak.unstoredSinceUnixMs < OWN_WRITE.afterMs) return [];
      const hasGrown = peak.volume >= OWN_WRITE.times * (stored.peakVolume ?? 0);
      return hasGrown ? { kind: 'put', problem: takeFigures(stored, peak), isOnlyTracking: true } : [];
    });
  }

  /** A peak no longer counts once it is stored, or the problem has taken a worse form. */
  private find(stored: TrackedProblem): Peak | undefined {
    const peak = this.byKey.get(stored.key);
    if (peak === undefined || !isSameProblem(peak.form, stored) || !isEquallyBad(peak.form, stored)) return undefined;
    return peak.volume > (stored.peakVolume ?? 0) ? peak : undefined;
  }
}

/** Counts the work that a symptom shows to fail, wait or be late. Only volumes of one problem are compared. */
function measureVolume(symptom: Symptom): number {
  if (symptom.kind === 'calls') return symptom.failed + symptom.slow;
  if (symptom.kind === 'shed') return symptom.failed;
  if (symptom.kind === 'group') return symptom.group.lagRecords ?? 0;
  if (symptom.kind === 'slow') return symptom.work?.now.n ? symptom.work.now.ms / symptom.work.now.n : 0;
  if (symptom.kind !== 'loss') return 0;
  return symptom.form === 'failed' ? symptom.failures.failed : computeLostRate(symptom.loss) * WINDOW_MS;
}

/**
 * The details stay if those of the peak belong under another title. Those of a crash stay too, because they say how the
 * members ended, which a later finding may no longer know.
 */
function takeFigures(stored: TrackedProblem, { form, volume }: Peak): TrackedProblem {
  const { affected, downCount } = stored;
  return {
    ...stored,
    ...(downCount === undefined && form.title === stored.title && { reason: form.reason }),
    ...(form.impact !== undefined && { impact: form.impact }),
    ...(affected && { affected: affected.map((entry) => takeEffect(entry, form)) }),
    peakVolume: volume,
  };
}

function takeEffect(stored: Affected, { affected = [] }: Finding): Affected {
  const isAlike = ({ key, through, severity }: Affected): boolean =>
    key === stored.key && through === stored.through && severity === stored.severity;
  return affected.filter(hasEvidence).find(isAlike) ?? stored;
}
