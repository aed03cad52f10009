/** A succession of versions, or of the releases of one track, and how the newest does. Both are called versions here. */
import type { Beat, Results } from '@muster/contracts';
import { releaseIn } from '@muster/membership';
import { sumOf } from './failing.js';
import { compareShares, findChange } from './outcomes/chance.js';
import { trackOf } from './releases.js';
import { isInTotals } from './routes.js';
import {
  ACCEPTED_AFTER_MS,
  BEGAN_EARLIER_FROM,
  HARM_ACCEPTED_AFTER_MS,
  ORDINARY_SHARE,
  ROLLOUT_GAP_MS,
  TESTED_MS,
  VERSION_GONE_MS,
  WARM_MS,
} from './policy.js';
import { ageMsOf } from './starts.js';
import { addTo, ALL_ROUTES, type Blame, type Counts, noCounts, VersionTest, type Tally } from './version-test.js';

export interface Rollout {
  readonly version: string;
  readonly previous: string;
  /** Set if those two are releases of this track. */
  readonly track?: string;
  readonly agoMs: number;
  readonly blame: Blame | null;
  /** Set once its failures have lasted, and count as usual. It then has no blame. */
  readonly acceptedAtMs?: number;
}

export const isOfRollout = ({ tags }: Pick<Beat, 'tags'>, { version, track }: Rollout): boolean =>
  track === undefined ? tags['version'] === version : releaseIn(tags) === version && trackOf(tags) === track;

interface Seen {
  readonly version: string;
  readonly startedMs: number;
  lastSeenMs: number;
}

const INTERVAL_MS = 2000;
/** A burst of one second shows in so many intervals, because the heartbeats of members come at different times. */
const BURST_INTERVALS = 2;
/** Intervals from before a rollout. Each stands in for the old version once, after that is gone. */
const HISTORY_MAX = 90;
const VERSIONS_MAX = 8;

export class Rollouts {
  /** The newest first. */
  private versions: Seen[] = [];
  private rollout: {
    readonly of: Seen;
    readonly previous: string;
    readonly test: VersionTest;
    readonly history: Counts[];
    acceptedAtMs?: number | undefined;
  } | null = null;
  private readonly history: Counts[] = [];
  private interval = intervalFrom(-Infinity);

  constructor(
    private readonly versionIn: (tags: Beat['tags']) => string | undefined,
    private readonly track?: string,
  ) {}

  /** Returns whether its version is new. `before`: the results in the previous heartbeat of that process. */
  take(beat: Beat, before: Results | undefined, isFirst: boolean, nowMs: number): boolean {
    const version = this.versionIn(beat.tags);
    const seen = this.versions.find((one) => one.version === version);
    const isStart = isFirst && ageMsOf(beat) < VERSION_GONE_MS;
    const isReturn =
      isStart &&
      seen !== undefined &&
      this.versions.some(({ lastSeenMs }) => lastSeenMs - seen.lastSeenMs > VERSION_GONE_MS);
    const isNew = (isFirst || this.versions.length === 0) && version !== undefined && (seen === undefined || isReturn);
    if (isNew) this.addVersion({ version, startedMs: nowMs - ageMsOf(beat), lastSeenMs: nowMs });
    if (seen === undefined) return isNew;
    seen.lastSeenMs = nowMs;
    if (nowMs - this.interval.fromMs >= INTERVAL_MS) this.closeInterval(nowMs);
    if (before !== undefined) this.count(beat, before, nowMs);
    return isNew;
  }

  latest(nowMs: number): Rollout | null {
    const { rollout, track } = this;
    return (
      rollout && {
        version: rollout.of.version,
        previous: rollout.previous,
        ...(track !== undefined && { track }),
        agoMs: nowMs - rollout.of.startedMs,
        ...this.blameAt(nowMs),
      }
    );
  }

  /** Whether the start of that process is a step of the latest rollout. */
  isRollingOut({ tags }: Beat, nowMs: number): boolean {
    const version = this.versionIn(tags);
    return (
      version === this.rollout?.of.version &&
      this.versions.some((one) => one.version !== version && nowMs - one.lastSeenMs < ROLLOUT_GAP_MS)
    );
  }

  hasEnded(nowMs: number): boolean {
    return this.versions.every(({ lastSeenMs }) => nowMs - lastSeenMs > VERSION_GONE_MS);
  }

  private addVersion(seen: Seen): void {
    this.versions = [seen, ...this.versions.filter(({ version }) => version !== seen.version)]
      .sort((a, b) => b.startedMs - a.startedMs)
      .slice(0, VERSIONS_MAX);
    const [newest = seen, ...older] = this.versions;
    const [previous] = older.sort((a, b) => b.lastSeenMs - a.lastSeenMs);
    if (previous === undefined || newest === this.rollout?.of) return;
    this.interval = intervalFrom(seen.lastSeenMs);
    const history = omitBeforeChange(this.history.splice(0));
    this.rollout = { of: newest, previous: previous.version, test: new VersionTest(), history };
  }

  /** A blame ends as a rise of failures does. An outage stays a problem by the rules for routes. */
  private blameAt(nowMs: number): Pick<Rollout, 'blame' | 'acceptedAtMs'> {
    const { rollout } = this;
    const blame = rollout?.test.blame;
    if (!rollout || !blame) return { blame: null };
    const isHarm = blame.own.failed >= ORDINARY_SHARE * blame.own.count;
    const dueMs = rollout.of.startedMs + TESTED_MS + (isHarm ? HARM_ACCEPTED_AFTER_MS : ACCEPTED_AFTER_MS);
    // A share that falls only later is accepted from then on.
    const acceptedAtMs = rollout.acceptedAtMs ?? Math.max(dueMs, this.interval.fromMs);
    return nowMs < acceptedAtMs ? { blame } : { blame: null, acceptedAtMs };
  }

  private count(beat: Beat, before: Results, nowMs: number): void {
    const { results, nodeId, tags } = beat;
    if (results === undefined || results.count <= before.count || ageMsOf(beat) < WARM_MS) return;
    if (results.calls?.some(({ n, failures }) => (failures?.failed ?? 0) > ORDINARY_SHARE * n)) return;
    const { interval, rollout } = this;
    const counts = countsBetween(before, results);
    if (counts.n === 0) return;
    addTo(interval.all, counts);
    if (rollout === null || (nowMs - rollout.of.startedMs > TESTED_MS && rollout.test.blame === null)) return;
    if (this.versionIn(tags) === rollout.previous) addTo(interval.old, counts);
    if (this.versionIn(tags) === rollout.of.version)
      interval.members.set(nodeId, addTo(interval.members.get(nodeId) ?? noCounts(), counts));
  }

  private closeInterval(nowMs: number): void {
    const { all, old, members } = this.interval;
    const { rollout } = this;
    // The share goes on moving, and must not bring back a blame.
    if (rollout !== null) rollout.acceptedAtMs ??= this.blameAt(nowMs).acceptedAtMs;
    this.interval = intervalFrom(nowMs);
    if (all.n > 0 && this.history.push(all) > HISTORY_MAX) this.history.shift();
    if (rollout === null || members.size === 0) return;
    const isOldGone = !this.versions.some(
      ({ version, lastSeenMs }) => version === rollout.previous && nowMs - lastSeenMs < VERSION_GONE_MS,
    );
    rollout.test.take(members, old.n > 0 ? old : isOldGone ? rollout.history.pop() : undefined);
  }
}

/** A version is compared with how the old one did last, so that it is not blamed for failures that began before it. */
function omitBeforeChange(history: readonly Counts[]): Counts[] {
  const tallies = history.map(({ n, failed }) => ({ count: n, failed: failed.get(ALL_ROUTES) ?? 0 }));
  const changedAt = findChange(tallies, BEGAN_EARLIER_FROM);
  // One burst of errors is no change, and would leave too little history to judge any version by.
  const withoutBurst = tallies
    .slice(changedAt)
    .sort((a, b) => b.failed / b.count - a.failed / a.count)
    .slice(BURST_INTERVALS);
  const hasChanged =
    withoutBurst.length > 0 &&
    compareShares(addUp(tallies.slice(0, changedAt)), addUp(withoutBurst)) >= BEGAN_EARLIER_FROM;
  return history.slice(hasChanged ? changedAt : 0);
}

function addUp(tallies: readonly Tally[]): Tally {
  return { count: sumOf(tallies, ({ count }) => count), failed: sumOf(tallies, ({ failed }) => failed) };
}

interface Interval {
  readonly fromMs: number;
  readonly all: Counts;
  readonly old: Counts;
  /** The counts of each member of the new version. */
  readonly members: Map<string, Counts>;
}

const intervalFrom = (fromMs: number): Interval => ({ fromMs, all: noCounts(), old: noCounts(), members: new Map() });

/** Shared by the heartbeats without failures, and never changed. */
const NO_FAILURES = new Map<string, number>();

function countsBetween(before: Results, now: Results): Counts {
  // A version that refuses everybody fails nothing, and must not make its successor look bad.
  const refused = (now.refused ?? 0) - (before.refused ?? 0);
  const n = Math.max(0, now.count - before.count - refused);
  const all = Math.min(n, now.failed - before.failed);
  if (all <= 0) return { n, failed: NO_FAILURES };
  const failed = new Map([[ALL_ROUTES, all]]);
  for (const { route, total, failures } of now.routes ?? []) {
    if (total === undefined || !isInTotals(route)) continue;
    const more = total - (before.routes?.find((one) => one.route === route)?.total ?? total - failures.failed);
    if (more > 0) failed.set(route, Math.min(all, more));
  }
  return { n, failed };
}
