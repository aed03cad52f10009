/** The detector's settings, and how they derive from the few that users configure. */

export interface DetectorConfig {
  /** Suspicion at which silence counts as suspect. φ, > 0. Default 8. Higher is later and surer. */
  readonly phiThreshold: number;
  /** Silence tolerated on top of the mean gap, in sender intervals. Ratio, >= 0. Default 1: one lost beat. */
  readonly pauseIntervals: number;
  /** Lower bound of that tolerance, whatever the interval. Milliseconds, >= 0. Default 1000. */
  readonly pauseMsMin: number;
  /**
   * Silence beyond the mean gap that triggers a probe, in sender intervals. Ratio, > 0. Default 0.35. Lower values
   * cause more needless probes.
   */
  readonly lateIntervals: number;
  /** Minimum assumed deviation, in sender intervals, so that a regular peer may hiccup. Ratio, > 0. Default 0.1. */
  readonly deviationIntervalsMin: number;
  /** Minimum assumed deviation, whatever the interval. Milliseconds, > 0. Default 20. */
  readonly deviationMsMin: number;
  /** Longer gaps are learnt as this many intervals. Ratio, 1..3.9. Default 3. */
  readonly gapIntervalsMax: number;
  /** Gaps remembered. Count, 2..1000. Default 128. More is steadier and slower to adapt. */
  readonly windowSize: number;
  /** Cap of the adaptive deadline: whatever was learnt, longer silence is suspect. Milliseconds. Default 6000. */
  readonly suspectMsMax: number;
  /** Observed silence that suffices for a verdict. Milliseconds, > `suspectMsMax`. Default 12000. */
  readonly silentMs: number;
  /** How far that limit may move for a node that beats slowly. Milliseconds, >= `silentMs`. Default 14250. */
  readonly silentMsMax: number;
}

/** How much network delay detection tolerates. */
export type DetectorPreset = 'local' | 'lan' | 'wan';

/**
 * Share of `failure.timeoutMs` after which a silent node is given up: the rest is for committing and publishing that.
 */
const SILENT_SHARE = 0.8;
/** The share to which that limit may grow in order to wait for one more beat. */
const SILENT_SHARE_MAX = 0.95;
/** Share of `failure.timeoutMs` that caps the adaptive deadline. */
const SUSPECT_SHARE = 0.4;

type PauseRules = Pick<DetectorConfig, 'pauseIntervals' | 'pauseMsMin' | 'lateIntervals'>;

const PRESETS: Readonly<Record<DetectorPreset, PauseRules>> = {
  // One machine: no network, but scheduling delays and garbage collection.
  local: { pauseIntervals: 1, pauseMsMin: 400, lateIntervals: 0.35 },
  // One site: a second forgives a TCP retransmission, a leader change of the bus, a full collection of a large heap.
  lan: { pauseIntervals: 1, pauseMsMin: 1000, lateIntervals: 0.35 },
  // Far apart: routes change in seconds, retransmissions take several round trips, and a probe costs one.
  wan: { pauseIntervals: 2, pauseMsMin: 3000, lateIntervals: 0.5 },
};

export function detectorConfig(options: {
  readonly phiThreshold: number;
  readonly failureTimeoutMs: number;
  readonly preset?: DetectorPreset;
}): DetectorConfig {
  return {
    ...PRESETS[options.preset ?? 'lan'],
    phiThreshold: options.phiThreshold,
    deviationIntervalsMin: 0.1,
    deviationMsMin: 20,
    gapIntervalsMax: 3,
    windowSize: 128,
    suspectMsMax: options.failureTimeoutMs * SUSPECT_SHARE,
    silentMs: options.failureTimeoutMs * SILENT_SHARE,
    silentMsMax: options.failureTimeoutMs * SILENT_SHARE_MAX,
  };
}
