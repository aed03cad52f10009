/** This file keeps the latest heartbeats of one process, and turns them into the `Report` that rules read. */
import type { Beat, CallReport, Exit, NearLimit, Peers, Results, RouteReport } from '@muster/contracts';
import { WINDOW_MS } from '../ledger/window.js';
import { CallJumps } from './call-jumps.js';
import type { Deployments } from '../releases/deployments.js';
import { Durations } from './durations.js';
import { type Observation, readObservation } from './observation.js';
import { OwnStreaks } from './own-streaks.js';
import { type Seats, updateSeats } from '../partitions/seats.js';
import type { PodProcess } from './pod-lookups.js';
import { RECENT_MS } from '../policy/index.js';
import { keepNewer, readIfRecent, type RecentOf } from './recent-work.js';
import type { Start } from '../releases/starts.js';
import { Strain } from './strain.js';
import { inferLastWords } from './last-words.js';
import type { Tally } from '../learning/chance.js';
import type { Report } from '../view.js';

/** Holds everything that this coordinator has received from one process. */
export interface Received {
  readonly incarnation: number;
  readonly firstAtMs: number;
  readonly earlierLastWords: Exit | undefined;
  readonly pod: PodProcess | undefined;
  /** This is the pod of the previous process with the same node id, unless that process left gracefully. */
  readonly earlierPod: PodProcess | undefined;
  readonly deployments: Deployments;
  readonly start: Start;
  /** Each sample holds the request totals of the process at one recent moment. The oldest sample comes first. */
  readonly samples: (Tally & { readonly refused: number; readonly atMs: number })[];
  observation: Observation;
  isLeaving: boolean;
  hasIgnoredStop: boolean;
  hasWork: boolean;
  hasVersion: boolean;
  seq: number;
  freshUntilMs: number;
  results: Beat['results'];
  /** These calls come from the most recent heartbeat that listed calls. */
  lastCalls: readonly CallReport[] | undefined;
  peers: Peers | undefined;
  seats: Seats | undefined;
  lastRoutes: { readonly routes: readonly RouteReport[]; readonly atMs: number } | undefined;
  /** This field is set only while routes fail. */
  streaks: OwnStreaks | undefined;
  nearLimits: Beat['nearLimits'];
  nearSinceMs: number;
  shed: Beat['shed'];
  turnedAway: Beat['turnedAway'];
  /** The warning lists the limits that the process was near, at most `RECENT_MS` before its latest heartbeat. */
  warning: { readonly limits: readonly NearLimit[]; readonly atMs: number } | undefined;
  durations: Durations | undefined;
  operations: RecentOf<'operations'>;
  usage: RecentOf<'usage'>;
  errors: RecentOf<'errors'>;
  readonly strain: Strain;
  jumps: CallJumps | undefined;
  blockedAt: string | undefined;
  stallGrowth: Beat['stallGrowth'];
  memory: number;
  lastWords: Exit | undefined;
}

const SAMPLES = { everyMs: 1900, keptMs: 9000 };
const NONE: readonly never[] = [];

/** Creates the record for a new process. `earlier` is the record of the previous process with the same node id. */
export function createReceived(
  beat: Beat,
  earlier: Received | undefined,
  { deployments, start }: Pick<Received, 'deployments' | 'start'>,
  nowMs: number,
): Received {
  const { nodeId, service, incarnation, tags, sentUnixMs } = beat;
  const failedEarlier = earlier !== undefined && hasEndedByFailure(earlier) ? earlier : undefined;
  const isInPod = tags['namespace'] !== undefined;
  return {
    incarnation,
    firstAtMs: nowMs,
    earlierLastWords: failedEarlier && inferLastWords(failedEarlier, true),
    pod: isInPod ? { nodeId, service, incarnation, tags, lastBeatUnixMs: sentUnixMs, lastBeatAtMs: nowMs } : undefined,
    earlierPod: failedEarlier?.pod,
    deployments,
    start,
    samples: [],
    observation: readObservation(beat),
    isLeaving: false,
    hasIgnoredStop: false,
    hasWork: earlier?.hasWork === true,
    hasVersion: false,
    seq: 0,
    freshUntilMs: nowMs,
    results: undefined,
    lastCalls: earlier?.lastCalls,
    peers: earlier?.peers,
    seats: undefined,
    lastRoutes: undefined,
    streaks: undefined,
    nearLimits: undefined,
    nearSinceMs: nowMs,
    shed: undefined,
    turnedAway: undefined,
    warning: undefined,
    durations: undefined,
    operations: undefined,
    usage: undefined,
    errors: undefined,
    strain: new Strain(),
    jumps: undefined,
    blockedAt: undefined,
    stallGrowth: undefined,
    memory: 0,
    lastWords: undefined,
  };
}

/**
 * True if a process that has ended did not leave on purpose. A process that ignored a request to stop counts as failed
 * only if it has also sent an exit report.
 */
function hasEndedByFailure({ isLeaving, hasIgnoredStop, lastWords }: Received): boolean {
  return !isLeaving && (!hasIgnoredStop || lastWords !== undefined);
}

/**
 * True if the heartbeat has left before the process's busy main thread could add its results. A process that has counted
 * a request always has results, so their absence does not mean that its failures have ended.
 */
export const lacksResults = (beat: Beat, { results }: Received): boolean =>
  beat.results === undefined && (results?.count ?? 0) > 0;

/** Stores the parts of a heartbeat that are valid even while the event loop of the process is blocked. */
export function updateState(received: Received, beat: Beat, nowMs: number): void {
  received.observation = readObservation(beat, received.observation);
  received.isLeaving = beat.state !== 'running';
  received.hasIgnoredStop ||= beat.hasIgnoredStop === true;
  received.hasVersion ||= beat.tags['version'] !== undefined;
  received.seq = beat.seq;
  received.blockedAt = beat.blockedAt;
  received.stallGrowth = beat.stallGrowth;
  received.strain.take(beat, nowMs);
  received.memory = beat.vitals.memory;
  if (received.pod !== undefined) {
    received.pod.lastBeatUnixMs = beat.sentUnixMs;
    received.pod.lastBeatAtMs = nowMs;
  }
  if (beat.nearLimits !== undefined) received.warning = { limits: beat.nearLimits, atMs: nowMs };
  else if (isOlderThan(received.warning, RECENT_MS, nowMs)) received.warning = undefined;
}

export function updateRecentWork(received: Received, { results }: Beat, nowMs: number): void {
  received.operations = keepNewer(received.operations, results?.operations, nowMs);
  received.usage = keepNewer(received.usage, results?.usage, nowMs);
  received.errors = keepNewer(received.errors, results?.errors, nowMs);
}

/** Stores the figures of a heartbeat. Call this function only for a process whose event loop is not blocked. */
export function updateFigures(received: Received, beat: Beat, nowMs: number): void {
  const { results } = beat;
  if (received.nearLimits === undefined) received.nearSinceMs = nowMs;
  received.nearLimits = beat.nearLimits;
  received.shed = beat.shed;
  received.turnedAway = beat.turnedAway;
  received.results = results;
  received.seats = updateSeats(received.seats, beat, nowMs);
  if (results !== undefined) {
    sampleTotals(received, results, nowMs);
    updateWorkAndCalls(received, results, beat, nowMs);
  }
  updateStreaks(received, results);
  if (results?.routes?.length) received.lastRoutes = { routes: results.routes, atMs: nowMs };
  else if (isOlderThan(received.lastRoutes, RECENT_MS, nowMs)) received.lastRoutes = undefined;
  received.freshUntilMs = nowMs + beat.intervalMs + WINDOW_MS;
}

function updateStreaks(received: Received, results: Results | undefined): void {
  if (results?.routes?.length) (received.streaks ??= new OwnStreaks()).take(results);
  else received.streaks = undefined;
}

const isOlderThan = (entry: { readonly atMs: number } | undefined, ageMs: number, nowMs: number): boolean =>
  entry !== undefined && nowMs - entry.atMs > ageMs;

function updateWorkAndCalls(received: Received, results: Results, beat: Beat, nowMs: number): void {
  received.hasWork ||= Boolean(results.count || results.usage?.n || results.routes?.length);
  if (results.durations) {
    received.durations ??= new Durations();
    received.durations.take(results.durations);
  }
  if (results.calls) {
    received.jumps ??= new CallJumps(isNewLoad(beat, received, nowMs));
    received.jumps.take(results.calls, nowMs);
  }
  received.peers = results.peers ?? received.peers;
  received.lastCalls = results.calls ?? received.lastCalls;
}

/**
 * True if the process adds load that did not exist before, like a job that has just begun. That is assumed if the
 * process serves no HTTP and was seen from its start. A new server adds no load, because it only takes over
 * traffic from other servers.
 */
function isNewLoad({ httpUrl, seq, intervalMs }: Beat, { firstAtMs }: Received, nowMs: number): boolean {
  const wasSeenFromStart = seq * intervalMs < nowMs - firstAtMs + WINDOW_MS;
  return httpUrl === null && wasSeenFromStart;
}

const countRefused = ({ refused = 0, unmatched = 0 }: Partial<Results> = {}): number => refused - unmatched;

function sampleTotals({ samples, firstAtMs }: Received, results: Results, nowMs: number): void {
  const { count, failed } = results;
  // If the earlier heartbeats of the process had no results, its requests are counted from zero.
  if (samples.length === 0 && firstAtMs < nowMs) samples.push({ count: 0, failed: 0, refused: 0, atMs: nowMs });
  const sampledAtMs = samples.at(-1)?.atMs ?? -Infinity;
  if (nowMs - sampledAtMs >= SAMPLES.everyMs)
    samples.push({ count, failed, refused: countRefused(results), atMs: nowMs });
  while (nowMs - (samples[1]?.atMs ?? nowMs) >= SAMPLES.keptMs) samples.shift();
}

function countRequests({ results, samples }: Received, fromMs = -Infinity): Report['requests'] {
  const base = samples.find(({ atMs }) => atMs >= fromMs) ?? results;
  const count = Math.max(0, (results?.count ?? 0) - (base?.count ?? 0));
  const failed = Math.max(0, (results?.failed ?? 0) - (base?.failed ?? 0));
  return { count, failed: Math.min(count, failed), status: results?.status };
}

const countRecentRefusals = ({ results, samples: [oldest] }: Received): number =>
  oldest === undefined ? 0 : Math.max(0, countRefused(results) - oldest.refused);

function listEarlierRoutes({ results, lastRoutes }: Received): readonly RouteReport[] {
  return results?.routes?.length ? NONE : (lastRoutes?.routes ?? NONE);
}

export function buildReport(received: Received, nowMs: number): Report {
  const { results } = received;
  return {
    observation: received.observation,
    calls: results?.calls ?? NONE,
    routes: received.streaks?.routes ?? NONE,
    earlierRoutes: listEarlierRoutes(received),
    waiting: results?.waiting ?? NONE,
    unmatched: results?.unmatched ?? 0,
    failedChecks: results?.failedChecks ?? NONE,
    subscriptions: results?.subscriptions ?? '',
    seats: received.seats,
    peers: received.peers,
    durations: received.durations,
    operations: readIfRecent(received.operations, nowMs),
    busiest: readIfRecent(received.usage, nowMs)?.busiest,
    errors: readIfRecent(received.errors, nowMs),
    threadPool: received.strain.readThreadPool(nowMs),
    hotFunction: received.strain.readHotFunction(nowMs),
    hasStoppedStalling: received.strain.hasStoppedStalling(nowMs),
    jumps: received.jumps,
    requests: countRequests(received),
    refusedCount: countRecentRefusals(received),
    countRequestsWithin: (ms) => countRequests(received, nowMs - ms),
    hasWork: received.hasWork,
    nearLimits: received.nearLimits ?? NONE,
    nearForMs: nowMs - received.nearSinceMs,
    shed: received.shed ?? NONE,
    turnedAway: received.turnedAway ?? NONE,
    blockedAt: received.blockedAt,
    unobserved: received.start.environment?.unobserved,
    isEjected: results?.isEjected === true,
    isStale: nowMs > received.freshUntilMs || received.lastWords !== undefined,
  };
}
