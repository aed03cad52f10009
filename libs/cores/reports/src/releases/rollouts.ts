/**
 * This file follows the versions of one service, and judges the newest version. It counts requests and failures in
 * intervals of two seconds, and passes each interval to a `VersionTest`. Once the old version is gone, intervals from
 * before the rollout stand in for the old version. The same code follows releases, which this file also calls versions.
 */
import type { Beat, Results } from '@muster/contracts';
import { releaseIn } from '@muster/membership';
import { LifeCycle } from '../learning/life-cycle.js';
import {
  ACCEPTED_AFTER_MS,
  HARM_ACCEPTED_AFTER_MS,
  HEARD_WITHIN_MS,
  OPENING_MS,
  ORDINARY_SHARE,
  SINCE_START_MS,
  WARM_MS,
} from '../policy/index.js';
import { chooseRollbackTarget, isReleasedBefore, type SeenVersion } from './release-order.js';
import { type Comparison, type News, ReleaseRecord, type Work } from './release-record.js';
import { identifyTrack } from './releases.js';
import { isInTotals } from '../ledger/routes.js';
import { computeAgeMs } from './starts.js';
import { addCounts, ALL_ROUTES, type Blame, type Counts, createCounts, VersionTest } from './version-test.js';
import { WarmUps } from './warm-ups.js';

export interface Rollout {
  readonly version: string;
  readonly previous: string;
  /**
   * The track identifies one workload, such as a Deployment, on one version. It is set only if the fields `version` and
   * `previous` name two releases of that workload, rather than two versions.
   */
  readonly track?: string;
  readonly agoMs: number;
  /** True if `version` was released before `previous`, so that the rollout has withdrawn `previous`. */
  readonly isRollback: boolean;
  /** This earlier version is the one to roll back to. The field is null if no earlier version is known to be better. */
  readonly rollbackTarget: string | null;
  readonly blame: Blame | null;
  /** True if the blame was proven while both versions ran, so that nothing else can have changed between them. */
  readonly isSideBySide?: boolean;
  /**
   * This is the time at which the failures of the new version were accepted as usual, because they had lasted so long.
   * From then on, the version is no longer blamed.
   */
  readonly acceptedAtMs?: number;
}

/** True if the process runs the version or release that the rollout has introduced. */
export const isOfRollout = ({ tags }: Pick<Beat, 'tags'>, { version, track }: Rollout): boolean =>
  track === undefined ? tags['version'] === version : releaseIn(tags) === version && identifyTrack(tags) === track;

interface CurrentRollout {
  readonly newest: SeenVersion;
  readonly previous: SeenVersion;
  readonly firstHeardMs: number;
  readonly test: VersionTest;
  readonly warmUps: WarmUps;
  /** The life cycle is held from the start of the new version, and is open while that version is blamed. */
  readonly lifeCycle: LifeCycle;
  /**
   * These are the counts of intervals from before the rollout. Once the old version is gone, the new version is
   * compared with these intervals instead, and each interval is used only once.
   */
  readonly history: Counts[];
  isSideBySide?: boolean;
  acceptedAtMs?: number;
}

interface Interval {
  readonly fromMs: number;
  readonly allVersions: Counts;
  readonly oldVersion: Counts;
  readonly newVersionByMember: Map<string, Counts>;
  /** The members of the new version that are warming up are counted here, and nowhere else. */
  readonly coldByMember: Map<string, Counts>;
}

const INTERVAL_MS = 2000;
/** At most this many past intervals are kept, so that a future version can be compared with them. */
const HISTORY_MAX = 90;
const VERSIONS_MAX = 8;
/** All heartbeats without failures share this empty map, so the map must never be changed. */
const NO_FAILURES = new Map<string, number>();

export class Rollouts {
  /** The versions are ordered by their start, with the newest version first. */
  private versions: SeenVersion[] = [];
  private rollout: CurrentRollout | null = null;
  private readonly history: Counts[] = [];
  private interval = createInterval(-Infinity);

  constructor(
    private readonly readVersion: (tags: Beat['tags']) => string | undefined,
    private readonly track?: string,
  ) {}

  /** Takes a heartbeat, and returns true if its version is new. */
  take(beat: Beat, news: News, nowMs: number): boolean {
    const { previousResults, isFirstBeat } = news;
    const version = this.readVersion(beat.tags);
    const seen = this.findVersion(version);
    const hasJustStarted = isFirstBeat && computeAgeMs(beat) < HEARD_WITHIN_MS;
    const isReturning = hasJustStarted && seen !== undefined && this.wasReplaced(seen);
    const mayAddVersion = isFirstBeat || this.versions.length === 0;
    const isNew = mayAddVersion && version !== undefined && (seen === undefined || isReturning);
    if (isNew) this.addVersion(createSeenVersion(version, nowMs - computeAgeMs(beat), seen, nowMs));
    if (beat.mainLagMs === 0 && (hasJustStarted || !isFirstBeat))
      this.findVersion(version)?.record.take(beat, news, nowMs);
    if (seen === undefined) return isNew;
    seen.lastSeenMs = nowMs;
    seen.hasLeft = beat.state !== 'running';
    if (nowMs - this.interval.fromMs >= INTERVAL_MS) this.closeInterval(nowMs);
    if (previousResults !== undefined) this.countRequests(beat, previousResults, nowMs);
    return isNew;
  }

  /** A fix of a release that was itself worse is compared with the release to which a rollback would go. */
  compare(version: string, work: Work): Comparison {
    if (version !== this.rollout?.newest.version) return 'unknown';
    const { newest, previous } = this.rollout;
    const target = this.findVersion(chooseRollbackTarget(newest, this.versions)) ?? previous;
    const isFix = target !== previous && previous.record.compare(target.record, work) === 'worse';
    const comparison = newest.record.compare((isFix ? target : previous).record, work);
    // The trouble may have begun while the old version was not heard.
    const isEndKnown = previous.hasLeft || newest.startedMs - previous.lastSeenMs <= OPENING_MS;
    // The new version may have done well while it was not heard.
    const isStartKnown = this.rollout.firstHeardMs - newest.startedMs <= OPENING_MS || work.isSideBySide === true;
    return comparison === 'worse' && !(isEndKnown && isStartKnown) ? 'unknown' : comparison;
  }

  describeLatest(nowMs: number): Rollout | null {
    const { rollout, track } = this;
    if (rollout === null) return null;
    const { newest, previous, test, lifeCycle, acceptedAtMs } = rollout;
    return {
      version: newest.version,
      previous: previous.version,
      ...(track !== undefined && { track }),
      agoMs: nowMs - newest.startedMs,
      isRollback: isReleasedBefore(newest, previous),
      rollbackTarget: chooseRollbackTarget(newest, this.versions),
      blame: lifeCycle.isOpen ? test.blame : null,
      ...(rollout.isSideBySide && test.blame && { isSideBySide: true }),
      ...(acceptedAtMs !== undefined && { acceptedAtMs }),
    };
  }

  /**
   * True if the process runs the newest version while another version ran recently, so its start is
   * part of the rollout.
   */
  isRollingOut({ tags }: Beat, nowMs: number): boolean {
    const version = this.readVersion(tags);
    if (version !== this.rollout?.newest.version) return false;
    return this.versions.some((seen) => seen.version !== version && nowMs - seen.lastSeenMs < SINCE_START_MS);
  }

  reject(tags: Beat['tags']): void {
    const seen = this.findVersion(this.readVersion(tags));
    if (seen !== undefined) seen.isRejected = true;
  }

  hasEnded(nowMs: number): boolean {
    return this.versions.every(({ lastSeenMs }) => nowMs - lastSeenMs > HEARD_WITHIN_MS);
  }

  private findVersion(version: string | null | undefined): SeenVersion | undefined {
    return this.versions.find((seen) => seen.version === version);
  }

  private wasReplaced(seen: SeenVersion): boolean {
    return this.versions.some(({ lastSeenMs }) => lastSeenMs - seen.lastSeenMs > HEARD_WITHIN_MS);
  }

  private addVersion(added: SeenVersion): void {
    this.versions = [added, ...this.versions.filter(({ version }) => version !== added.version)]
      .sort((a, b) => b.startedMs - a.startedMs)
      .slice(0, VERSIONS_MAX);
    const [newest = added, ...older] = this.versions;
    const [previous] = older.sort((a, b) => b.lastSeenMs - a.lastSeenMs);
    if (previous === undefined || newest === this.rollout?.newest) return;
    if (this.rollout?.test.blame) this.rollout.newest.isRejected = true;
    for (const other of older) other.isRejected ||= isReleasedBefore(newest, other);
    this.interval = createInterval(added.lastSeenMs);
    this.rollout = {
      newest,
      previous,
      firstHeardMs: added.lastSeenMs,
      test: new VersionTest(),
      warmUps: new WarmUps(),
      lifeCycle: new LifeCycle(),
      history: this.history.splice(0),
    };
  }

  private countRequests(beat: Beat, previousResults: Results, nowMs: number): void {
    const { results, nodeId, tags } = beat;
    if (results === undefined || results.count <= previousResults.count) return;
    if (hasFailingCalls(results)) return;
    const counts = subtractResults(results, previousResults);
    if (counts.n === 0) return;
    const { rollout } = this;
    const { allVersions, oldVersion, newVersionByMember, coldByMember } = this.interval;
    const isWarm = computeAgeMs(beat) >= WARM_MS;
    if (isWarm) addCounts(allVersions, counts);
    if (rollout === null || isTestOver(rollout, nowMs)) return;
    const version = this.readVersion(tags);
    if (isWarm && version === rollout.previous.version) addCounts(oldVersion, counts);
    if (version === rollout.newest.version) {
      const byMember = isWarm ? newVersionByMember : coldByMember;
      byMember.set(nodeId, addCounts(byMember.get(nodeId) ?? createCounts(), counts));
    }
  }

  private closeInterval(nowMs: number): void {
    const { rollout, history, interval } = this;
    const { allVersions, oldVersion, newVersionByMember } = interval;
    this.interval = createInterval(nowMs);
    if (allVersions.n > 0) history.push(allVersions);
    if (history.length > HISTORY_MAX) history.shift();
    if (rollout === null) return;
    const wasBlamed = rollout.test.blame !== null;
    if (newVersionByMember.size > 0)
      rollout.test.take(newVersionByMember, oldVersion.n > 0 ? oldVersion : this.takeStandIn(rollout, nowMs));
    if (oldVersion.n > 0) followWarmUps(rollout, interval);
    if (!wasBlamed) rollout.isSideBySide = oldVersion.n > 0;
    advanceLifeCycle(rollout, nowMs);
  }

  /**
   * Uses up one interval from before the rollout in place of the old version, but only once the old version is gone.
   */
  private takeStandIn(rollout: CurrentRollout, nowMs: number): Counts | undefined {
    const isOldRunning = this.versions.some(
      ({ version, lastSeenMs }) => version === rollout.previous.version && nowMs - lastSeenMs < HEARD_WITHIN_MS,
    );
    return isOldRunning ? undefined : rollout.history.pop();
  }
}

/** Holds back the counts of cold members, and passes on those that have turned out to be no cold start. */
function followWarmUps({ warmUps, test }: CurrentRollout, interval: Interval): void {
  const { oldVersion: old, newVersionByMember, coldByMember } = interval;
  for (const [nodeId, own] of newVersionByMember) {
    // An interval in which a member has become warm holds both kinds of counts, and belongs to its warm-up.
    if (coldByMember.has(nodeId)) continue;
    for (const held of warmUps.release(nodeId, { own, old })) test.take(new Map([[nodeId, held.own]]), held.old, true);
  }
  for (const [nodeId, own] of coldByMember) warmUps.hold(nodeId, { own, old });
}

/**
 * The failures of a blamed version are accepted as usual once they have lasted, like any other rise of failures. That is
 * final, so that a later change in their share cannot revive the blame. A real outage still remains a problem, through
 * the rules for failing routes.
 */
function advanceLifeCycle(rollout: CurrentRollout, nowMs: number): void {
  const { newest, test, lifeCycle } = rollout;
  if (lifeCycle.phase === 'accepted') return;
  const { blame } = test;
  const withoutBlame = lifeCycle.isOpen ? 'usual' : 'doubtful';
  const harmsUsers = blame !== null && blame.own.failed >= ORDINARY_SHARE * blame.own.count;
  const acceptedAfterMs = ACCEPTED_AFTER_MS + (harmsUsers ? HARM_ACCEPTED_AFTER_MS : ACCEPTED_AFTER_MS);
  const elapsedMs = nowMs - newest.startedMs - lifeCycle.lastedMs;
  const action = lifeCycle.advance(blame === null ? withoutBlame : 'trouble', elapsedMs, acceptedAfterMs);
  if (action === 'accept') rollout.acceptedAtMs = nowMs;
}

/** `earlier` describes the previous time that the same version ran. */
function createSeenVersion(
  version: string,
  startedMs: number,
  earlier: SeenVersion | undefined,
  nowMs: number,
): SeenVersion {
  const firstStartedMs = earlier?.firstStartedMs ?? startedMs;
  return { version, startedMs, firstStartedMs, lastSeenMs: nowMs, record: new ReleaseRecord(), isRejected: false };
}

function createInterval(fromMs: number): Interval {
  return {
    fromMs,
    allVersions: createCounts(),
    oldVersion: createCounts(),
    newVersionByMember: new Map(),
    coldByMember: new Map(),
  };
}

const isTestOver = ({ newest, test }: CurrentRollout, nowMs: number): boolean =>
  nowMs - newest.startedMs > ACCEPTED_AFTER_MS && test.blame === null;

const hasFailingCalls = ({ calls }: Results): boolean =>
  calls?.some(({ n, failures }) => (failures?.failed ?? 0) > ORDINARY_SHARE * n) === true;

/** Counts the requests and failures that a process has had between two of its heartbeats. */
function subtractResults(current: Results, previous: Results): Counts {
  // Refused requests are not counted, so that a version that refuses everybody does not look better than its successor.
  const refused = (current.refused ?? 0) - (previous.refused ?? 0);
  const n = Math.max(0, current.count - previous.count - refused);
  const failedCount = Math.min(n, current.failed - previous.failed);
  if (failedCount <= 0) return { n, failed: NO_FAILURES };
  const failed = new Map([[ALL_ROUTES, failedCount]]);
  for (const { route, total, failures } of current.routes ?? []) {
    if (total === undefined || !isInTotals(route)) continue;
    const previousTotal = previous.routes?.find((report) => report.route === route)?.total ?? total - failures.failed;
    const increase = total - previousTotal;
    if (increase > 0) failed.set(route, Math.min(failedCount, increase));
  }
  return { n, failed };
}
