/** The deployments of one service, as its heartbeats show them: new versions, new releases of one version, and restarts. */
import type { Beat, Results } from '@muster/contracts';
import { releaseIn } from '@muster/membership';
import { ROLLOUT_GAP_MS, VERSION_GONE_MS } from './policy.js';
import { trackOf } from './releases.js';
import { type Rollout, Rollouts } from './rollouts.js';
import { ageMsOf, Starts } from './starts.js';

export interface DeploymentsView {
  /** The latest rollout. */
  readonly rollout: Rollout | null;
  /** That of the version and those of other workloads, if they began before it. The newest first. */
  readonly earlier?: readonly Rollout[];
  /** When the latest series of orderly restarts without a rollout began; Infinity if there was none. */
  readonly restartAgoMs: number;
}

const TRACKS_MAX = 16;

export class Deployments {
  readonly starts = new Starts();
  private readonly versions = new Rollouts(({ version }) => version);
  /** By track. */
  private readonly releases = new Map<string, Rollouts>();
  private restarts = { firstMs: -Infinity, lastMs: -Infinity };
  private leftAtMs = -Infinity;

  /** `before`: the results in the previous heartbeat of that process. */
  take(beat: Beat, before: Results | undefined, isFirst: boolean, nowMs: number): void {
    if (beat.state !== 'running' || beat.hasIgnoredStop === true) this.leftAtMs = nowMs;
    const isNewVersion = this.versions.take(beat, before, isFirst, nowMs);
    // A version that returns does not replace its own earlier release.
    if (isNewVersion) this.forgetEndedTracks(nowMs);
    const releases = this.releasesOf(beat, nowMs);
    releases?.take(beat, before, isFirst, nowMs);
    if (!isFirst || isNewVersion || ageMsOf(beat) >= VERSION_GONE_MS) return;
    if (!this.versions.isRollingOut(beat, nowMs) && !releases?.isRollingOut(beat, nowMs)) this.noteStart(nowMs);
  }

  view(nowMs: number): DeploymentsView {
    const [rollout = null, ...earlier] = [this.versions, ...this.releases.values()]
      .flatMap((one) => one.latest(nowMs) ?? [])
      .sort((a, b) => a.agoMs - b.agoMs);
    return { rollout, ...(earlier.length > 0 && { earlier }), restartAgoMs: nowMs - this.restarts.firstMs };
  }

  private releasesOf({ tags }: Beat, nowMs: number): Rollouts | undefined {
    if (releaseIn(tags) === undefined) return undefined;
    const track = trackOf(tags);
    if (!this.releases.has(track)) {
      if (this.releases.size >= TRACKS_MAX) this.forgetEndedTracks(nowMs);
      if (this.releases.size < TRACKS_MAX) this.releases.set(track, new Rollouts(releaseIn, track));
    }
    return this.releases.get(track);
  }

  private forgetEndedTracks(nowMs: number): void {
    for (const [track, releases] of this.releases) if (releases.hasEnded(nowMs)) this.releases.delete(track);
  }

  private noteStart(nowMs: number): void {
    if (nowMs - this.leftAtMs > ROLLOUT_GAP_MS) return;
    const { firstMs, lastMs } = this.restarts;
    this.restarts = { firstMs: nowMs - lastMs < ROLLOUT_GAP_MS ? firstMs : nowMs, lastMs: nowMs };
  }
}
