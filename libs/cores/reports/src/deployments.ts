/** The deployments of one service, as its heartbeats show them, and how its newest version does. */
import type { Beat, Results } from '@muster/contracts';
import { isInTotals } from './routes.js';
import {
  ACCEPTED_AFTER_MS,
  HARM_ACCEPTED_AFTER_MS,
  ORDINARY_SHARE,
  ROLLOUT_GAP_MS,
  TESTED_MS,
  VERSION_GONE_MS,
  WARM_MS,
} from './policy.js';
import { ageMsOf, Starts } from './starts.js';
import { addTo, ALL_ROUTES, type Blame, type Counts, noCounts, VersionTest } from './version-test.js';

export interface Rollout {
  readonly version: string;
  readonly previous: string;
  readonly agoMs: number;
  readonly blame: Blame | null;
  /** Set once its failures have lasted, and count as usual. It then has no blame. */
  readonly acceptedAtMs?: number;
}

export interface DeploymentsView {
  /** The latest rollout. */
  readonly rollout: Rollout | null;
  /** When the latest series of orderly restarts without a new version began; Infinity if there was none. */
  readonly restartAgoMs: number;
}

interface Seen {
  readonly version: string;
  readonly startedMs: number;
  lastSeenMs: number;
}

const INTERVAL_MS = 2000;
/** Intervals from before a rollout. Each stands in for the old version once, after that is gone. */
const HISTORY_MAX = 90;
const VERSIONS_MAX = 8;

export class Deployments {
  readonly starts = new Starts();
  /** The newest first. */
  private versions: Seen[] = [];
  private rollout: {
    readonly of: Seen;
    readonly previous: string;
    readonly test: VersionTest;
    readonly history: Counts[];
  } | null = null;
  private restarts = { firstMs: -Infinity, lastMs: -Infinity };
  private leftAtMs = -Infinity;
  private readonly history: Counts[] = [];
  private interval = intervalFrom(-Infinity);

  /** `before`: the results in the previous heartbeat of that process. */
  take(beat: Beat, before: Results | undefined, isFirst: boolean, nowMs: number): void {
    if (beat.state !== 'running' || beat.hasIgnoredStop === true) this.leftAtMs = nowMs;
    const { version } = beat.tags;
    const seen = this.versions.find((one) => one.version === version);
    const isStart = isFirst && ageMsOf(beat) < VERSION_GONE_MS;
    const isReturn =
      isStart &&
      seen !== undefined &&
      this.versions.some(({ lastSeenMs }) => lastSeenMs - seen.lastSeenMs > VERSION_GONE_MS);
    if (isFirst && version !== undefined && (seen === undefined || isReturn))
      this.addVersion({ version, startedMs: nowMs - ageMsOf(beat), lastSeenMs: nowMs });
    else if (isStart) this.noteStart(version, nowMs);
    if (seen === undefined) return;
    seen.lastSeenMs = nowMs;
    if (nowMs - this.interval.fromMs >= INTERVAL_MS) this.closeInterval(nowMs);
    if (before !== undefined) this.count(beat, before, nowMs);
  }

  view(nowMs: number): DeploymentsView {
    const { rollout } = this;
    return {
      rollout: rollout && {
        version: rollout.of.version,
        previous: rollout.previous,
        agoMs: nowMs - rollout.of.startedMs,
        ...blameAt(nowMs, rollout.test.blame, rollout.of.startedMs + TESTED_MS),
      },
      restartAgoMs: nowMs - this.restarts.firstMs,
    };
  }

  private addVersion(seen: Seen): void {
    this.versions = [seen, ...this.versions.filter(({ version }) => version !== seen.version)]
      .sort((a, b) => b.startedMs - a.startedMs)
      .slice(0, VERSIONS_MAX);
    const [newest = seen, ...older] = this.versions;
    const [previous] = older.sort((a, b) => b.lastSeenMs - a.lastSeenMs);
    if (previous === undefined || newest === this.rollout?.of) return;
    this.interval = intervalFrom(seen.lastSeenMs);
    this.rollout = { of: newest, previous: previous.version, test: new VersionTest(), history: this.history.splice(0) };
  }

  private noteStart(version: string | undefined, nowMs: number): void {
    const isRollout =
      version === this.rollout?.of.version &&
      this.versions.some((one) => one.version !== version && nowMs - one.lastSeenMs < ROLLOUT_GAP_MS);
    if (isRollout || nowMs - this.leftAtMs > ROLLOUT_GAP_MS) return;
    const { firstMs, lastMs } = this.restarts;
    this.restarts = { firstMs: nowMs - lastMs < ROLLOUT_GAP_MS ? firstMs : nowMs, lastMs: nowMs };
  }

  private count(beat: Beat, before: Results, nowMs: number): void {
    const { results, nodeId, tags } = beat;
    if (results === undefined || results.count <= before.count || ageMsOf(beat) < WARM_MS) return;
    if (results.calls?.some(({ n, failures }) => (failures?.failed ?? 0) > ORDINARY_SHARE * n)) return;
    const { interval, rollout } = this;
    const counts = countsBetween(before, results);
    addTo(interval.all, counts);
    if (rollout === null || (nowMs - rollout.of.startedMs > TESTED_MS && rollout.test.blame === null)) return;
    if (tags['version'] === rollout.previous) addTo(interval.old, counts);
    if (tags['version'] === rollout.of.version)
      interval.members.set(nodeId, addTo(interval.members.get(nodeId) ?? noCounts(), counts));
  }

  private closeInterval(nowMs: number): void {
    const { all, old, members } = this.interval;
    const { rollout } = this;
    this.interval = intervalFrom(nowMs);
    if (all.n > 0 && this.history.push(all) > HISTORY_MAX) this.history.shift();
    if (rollout === null || members.size === 0) return;
    const isOldGone = !this.versions.some(
      ({ version, lastSeenMs }) => version === rollout.previous && nowMs - lastSeenMs < VERSION_GONE_MS,
    );
    rollout.test.take(members, old.n > 0 ? old : isOldGone ? rollout.history.pop() : undefined);
  }
}

/** A blame ends as a rise of failures does. An outage stays a problem by the rules for routes. */
function blameAt(nowMs: number, blame: Blame | null, testedUntilMs: number): Pick<Rollout, 'blame' | 'acceptedAtMs'> {
  if (blame === null) return { blame };
  const isHarm = blame.own.failed >= ORDINARY_SHARE * blame.own.count;
  const acceptedAtMs = testedUntilMs + (isHarm ? HARM_ACCEPTED_AFTER_MS : ACCEPTED_AFTER_MS);
  return nowMs < acceptedAtMs ? { blame } : { blame: null, acceptedAtMs };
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
  const n = now.count - before.count;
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
