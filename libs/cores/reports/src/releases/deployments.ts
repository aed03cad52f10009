/**
 * This file recognizes the deployments of one service from its heartbeats. A deployment is a new version, a new release
 * of the same version, or a series of orderly restarts.
 */
import type { Beat } from '@muster/contracts';
import type { Refuse } from '@muster/explain';
import { releaseIn } from '@muster/membership';
import { HEARD_WITHIN_MS, SINCE_START_MS } from '../policy/index.js';
import { RecentChanges } from './recent-changes.js';
import { identifyTrack } from './releases.js';
import type { Comparison, News, Work } from './release-record.js';
import { type Rollout, Rollouts } from './rollouts.js';
import { computeAgeMs, Starts } from './starts.js';

export interface DeploymentsView {
  /** This is the latest rollout of the service, or null if no rollout has been seen. */
  readonly rollout: Rollout | null;
  /**
   * These rollouts began before the latest rollout, and come newest first. Each is the latest change of the service's
   * version, or of the release of one workload.
   */
  readonly earlier?: readonly Rollout[];
  /** This is the time since the latest series of orderly restarts outside a rollout began, or Infinity if none did. */
  readonly restartAgoMs: number;
}

const TRACKS_MAX = 16;

export class Deployments {
  readonly starts = new Starts();
  readonly recentChanges = new RecentChanges();
  private readonly versions = new Rollouts(({ version }) => version);
  private readonly releasesByTrack = new Map<string, Rollouts>();
  private restarts = { firstMs: -Infinity, lastMs: -Infinity };
  private leftAtMs = -Infinity;

  constructor(private readonly refuse: Refuse = () => undefined) {}

  take(beat: Beat, news: News, nowMs: number): void {
    if (beat.state !== 'running' || beat.hasIgnoredStop === true) this.leftAtMs = nowMs;
    const isNewVersion = this.versions.take(beat, news, nowMs);
    // The releases of workloads that no longer run are forgotten here. Otherwise a version that returns would be
    // compared with its own earlier release.
    if (isNewVersion) this.forgetEndedTracks(nowMs);
    const releases = this.findOrAddReleases(beat, nowMs);
    releases?.take(beat, news, nowMs);

    const hasJustStarted = news.isFirstBeat && computeAgeMs(beat) < HEARD_WITHIN_MS;
    if (!hasJustStarted || isNewVersion) return;
    const isStepOfRollout = this.versions.isRollingOut(beat, nowMs) || releases?.isRollingOut(beat, nowMs);
    if (!isStepOfRollout) this.noteRestart(nowMs);
  }

  buildView(nowMs: number): DeploymentsView {
    const [rollout = null, ...earlier] = [this.versions, ...this.releasesByTrack.values()]
      .flatMap((rollouts) => rollouts.describeLatest(nowMs) ?? [])
      .sort((a, b) => a.agoMs - b.agoMs);
    return { rollout, ...(earlier.length > 0 && { earlier }), restartAgoMs: nowMs - this.restarts.firstMs };
  }

  /** Rules out the version and the release with these tags as the target of a rollback. */
  rejectRelease(tags: Beat['tags']): void {
    this.versions.reject(tags);
    this.releasesByTrack.get(identifyTrack(tags))?.reject(tags);
  }

  compare({ track, version }: Rollout, work: Work): Comparison | undefined {
    return (track === undefined ? this.versions : this.releasesByTrack.get(track))?.compare(version, work);
  }

  private findOrAddReleases({ service, tags }: Beat, nowMs: number): Rollouts | undefined {
    if (releaseIn(tags) === undefined) return undefined;
    const { releasesByTrack } = this;
    const track = identifyTrack(tags);
    if (!releasesByTrack.has(track)) {
      if (releasesByTrack.size >= TRACKS_MAX) this.forgetEndedTracks(nowMs);
      if (releasesByTrack.size < TRACKS_MAX) releasesByTrack.set(track, new Rollouts(releaseIn, track));
      else this.refuse('workloads-of-service', service);
    }
    return releasesByTrack.get(track);
  }

  private forgetEndedTracks(nowMs: number): void {
    for (const [track, releases] of this.releasesByTrack) {
      if (releases.hasEnded(nowMs)) this.releasesByTrack.delete(track);
    }
  }

  /** Counts a start as an orderly restart only if a member was recently told to stop, so a crash is no deployment. */
  private noteRestart(nowMs: number): void {
    if (nowMs - this.leftAtMs > SINCE_START_MS) return;
    const { firstMs, lastMs } = this.restarts;
    const continuesSeries = nowMs - lastMs < SINCE_START_MS;
    this.restarts = { firstMs: continuesSeries ? firstMs : nowMs, lastMs: nowMs };
  }
}
