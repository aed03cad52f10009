/**
 * The results of one process's own work in the last 30 s, from the totals in its heartbeats, and whether it is in an
 * episode of failures. An episode begins with many failures, and ends with enough successes: a member that merely gets
 * no more requests has not recovered.
 */
import type { Results } from '@muster/contracts';
import {
  EPISODE_ALONE,
  EPISODE_BESIDE_PEERS,
  EPISODE_QUIET_MS,
  RECOVERED,
  RESULT_SAMPLE_MS,
  RESULT_WINDOWS_MS,
  RESULTS_KEPT_MS,
  SCORED_RESULTS,
} from './policy.js';

export interface Tally {
  readonly count: number;
  readonly failed: number;
  /** The part of `count` whose outcome was not seen. */
  readonly unknown?: number | undefined;
}

export interface Figures extends Tally {
  readonly windowMs: number;
  readonly status?: number | undefined;
}

interface Sample extends Tally {
  readonly atMs: number;
}

export const shareOf = ({ count, failed }: Tally): number => (count === 0 ? 0 : Math.min(1, failed / count));

/** Leaves out the unknown outcomes. Use it wherever results vouch for a member, because those outcomes prove nothing. */
export const knownOf = ({ count, failed, unknown = 0 }: Tally): Tally => ({
  count: Math.max(failed, count - unknown),
  failed,
});

export class ResultHistory {
  /** Totals, oldest first; the first one is the base of the longest window. */
  private readonly samples: Sample[];
  private latest: Sample;
  private failedAtMs = -Infinity;
  /** An ejected member gets no requests, so that time does not end its episode. */
  private ejectedAtMs = -Infinity;
  /** When the present episode began, or the last one ended. Earlier results say nothing about the next change. */
  private turnedAtMs = -Infinity;
  /** Of the present episode; null outside one. They stay as they are while the member gets no work. */
  private current: Figures | null = null;

  /** When this history began, for as long as an episode among the failures of its base may still last. */
  private inheritedAtMs: number | undefined;

  /** `base`: the totals from which on results count. */
  constructor({ count, failed, unknown }: Tally, nowMs: number) {
    if (failed > 0) this.inheritedAtMs = nowMs;
    this.latest = { count, failed, unknown, atMs: nowMs };
    this.samples = [this.latest];
  }

  /** `peers` is called only if the decision depends on the other members of the service. */
  take({ count, failed, unknown = 0, status, isEjected }: Results, peers: () => Tally, nowMs: number): void {
    if (failed > this.latest.failed) this.failedAtMs = nowMs;
    if (isEjected === true) this.ejectedAtMs = nowMs;
    // Totals never fall, unless the sender is faulty.
    this.latest = {
      count: Math.max(count, this.latest.count),
      failed: Math.max(failed, this.latest.failed),
      unknown: Math.max(unknown, this.latest.unknown ?? 0),
      atMs: nowMs,
    };
    const { samples } = this;
    if (nowMs - (samples.at(-1)?.atMs ?? 0) >= RESULT_SAMPLE_MS) samples.push(this.latest);
    while ((samples[1]?.atMs ?? Infinity) <= nowMs - RESULTS_KEPT_MS) samples.shift();
    if (
      this.inheritedAtMs !== undefined &&
      (this.current !== null ||
        this.isRecovered() ||
        nowMs - Math.max(this.inheritedAtMs, this.failedAtMs) >= EPISODE_QUIET_MS)
    )
      this.inheritedAtMs = undefined;
    if (this.current === null) {
      if (this.failedAtMs < nowMs) return;
      const windowMs = RESULT_WINDOWS_MS.find((ms) => isFailing(this.sinceTurn(ms), peers));
      if (windowMs === undefined) return;
      this.turnedAtMs = this.beforeFirstFailure(Math.min(windowMs, nowMs - this.turnedAtMs));
    } else if (this.isRecovered() || nowMs - Math.max(this.failedAtMs, this.ejectedAtMs) >= EPISODE_QUIET_MS) {
      [this.current, this.turnedAtMs] = [null, nowMs];
      return;
    }
    const figures = this.sinceTurn(RESULTS_KEPT_MS);
    if (figures.failed > 0) this.current = { ...figures, status };
  }

  /** True until these results confirm or end an episode that may have begun before them. */
  get isUndecided(): boolean {
    return this.inheritedAtMs !== undefined && this.current === null;
  }

  get episode(): Figures | null {
    return this.current;
  }

  /** The share of failures for the health score. A few failures, or few results, weigh little. */
  get errorRate(): number {
    const { windowMs, forgiven, assumed } = SCORED_RESULTS;
    if (this.latest.atMs - this.failedAtMs >= windowMs) return 0;
    const { count, failed } = this.within(windowMs);
    return shareOf({ count: count + assumed, failed: Math.max(0, failed - forgiven) });
  }

  /** What was finished in about this time before the latest heartbeat. */
  within(windowMs: number): Figures {
    const { count, failed, unknown = 0, atMs } = this.latest;
    const base = this.baseOf(windowMs);
    return {
      count: count - base.count,
      failed: failed - base.failed,
      unknown: unknown - (base.unknown ?? 0),
      windowMs: atMs - base.atMs,
    };
  }

  private sinceTurn(windowMs: number): Figures {
    return this.within(Math.min(windowMs, this.latest.atMs - this.turnedAtMs));
  }

  private baseOf(windowMs: number): Sample {
    const fromMs = this.latest.atMs - windowMs + RESULT_SAMPLE_MS / 2;
    return this.samples.reduce((base, sample) => (sample.atMs <= fromMs ? sample : base));
  }

  private beforeFirstFailure(windowMs: number): number {
    const base = this.baseOf(windowMs);
    return this.samples.reduce((last, sample) => (sample.failed === base.failed ? sample : last), base).atMs;
  }

  private isRecovered(): boolean {
    return RESULT_WINDOWS_MS.some((windowMs) => {
      const tally = knownOf(this.sinceTurn(windowMs));
      return tally.count >= RECOVERED.countMin && shareOf(tally) < RECOVERED.shareBelow;
    });
  }
}

function isFailing(own: Tally, peers: () => Tally): boolean {
  const share = shareOf(own);
  if (own.failed >= EPISODE_ALONE.failedMin && share >= EPISODE_ALONE.shareMin) return true;
  const { failedMin, shareMin } = EPISODE_BESIDE_PEERS;
  if (own.failed < failedMin || share < shareMin) return false;
  return standsOut(share, peers());
}

/** One failure of the peers is assumed, so that peers with little work prove nothing. */
export const standsOut = (share: number, { count, failed }: Tally): boolean =>
  share >= (EPISODE_BESIDE_PEERS.timesPeers * (failed + 1)) / (count + 1);
