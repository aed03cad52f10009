/**
 * This file decides which pods to look up in Kubernetes, and when. After a process has ended, its pod is
 * requested a few times at growing intervals, until the answer is final. The caller supplies the monotonic time
 * and makes the requests.
 */
import type { Beat } from '@muster/contracts';
import { type EndedProcess, type ParseTime, type PodFacts, readPodFacts } from './pod.js';

/** Describes a process that runs in a pod, as of its last heartbeat. */
export interface PodProcess extends Pick<Beat, 'nodeId' | 'service' | 'incarnation' | 'tags'> {
  lastBeatUnixMs: number;
  lastBeatAtMs: number;
  facts?: PodFacts;
}

export interface PodEnd {
  readonly of: PodProcess;
  readonly hasLeft: boolean;
  /** The successor is the incarnation of the process that has replaced the ended process, if there is one. */
  readonly successor?: number;
}

export interface PodLookup extends PodEnd {
  readonly namespace: string;
  readonly path: string;
  readonly sinceMs: number;
  requestCount: number;
  dueAtMs: number;
}

/**
 * The result `missing` means that the pod does not exist, and `refused` means that the token lacks the permission. Only
 * the result `failed` may be temporary, so the other two errors are not retried.
 */
export type PodAnswer =
  | { readonly result: 'found'; readonly pod: unknown }
  | { readonly result: 'missing' | 'refused' | 'failed' };

export const POD_TICK_MS = 500;
/**
 * A pod is requested at these times after its process has failed. The first requests are close together, because the
 * kubelet reports an end a second or more late, and the first notification is sent after 5 s.
 */
const ASK_AFTER_MS = [0, 1000, 2000, 3000, 4000, 8000, 16_000, 32_000];
/**
 * A pod is requested less often after an orderly leave than after a failure, because every rollout makes members leave,
 * and few of those members were evicted.
 */
const ASK_AFTER_LEAVE_MS = [0, 4000, 32_000];
const GIVE_UP_MS = 60_000;
const UNDERWAY_MAX = 5;
/** A container may end up to this long after its process, especially if the process runs under npm or a shell. */
const TEARDOWN_MS = 3000;
/** A pod name must be a DNS subdomain, which makes the name safe to use as a segment of a URL path. */
const POD_NAME = /^[a-z\d](?:[a-z\d.-]{0,251}[a-z\d])?$/;

/** Extracts the start time of a process from its incarnation number, whose format ADR 004 describes. */
export const readBootUnixMs = (incarnation: number): number => Math.floor(incarnation / 1024);

export class PodLookups {
  private lookups = new Map<PodProcess, PodLookup>();
  private underwayCount = 0;

  constructor(
    private readonly namespaces: readonly string[],
    private readonly parseTime: ParseTime,
  ) {}

  /**
   * Returns the lookups to make now. Call this method every `POD_TICK_MS` with all processes that have ended, and pass
   * exactly one answer to `take` for each returned lookup.
   */
  due(ends: readonly PodEnd[], nowMs: number): PodLookup[] {
    const lookups = ends.flatMap((end) => this.findOrBegin(end, nowMs) ?? []);
    this.lookups = new Map(lookups.map((lookup) => [lookup.of, lookup]));
    const dueLookups = lookups
      .filter((lookup) => isDue(lookup, nowMs))
      .sort(compareUrgency)
      .slice(0, UNDERWAY_MAX - this.underwayCount);
    for (const lookup of dueLookups) lookup.dueAtMs = Infinity;
    this.underwayCount += dueLookups.length;
    return dueLookups;
  }

  take(lookup: PodLookup, answer: PodAnswer): void {
    this.underwayCount -= 1;
    if (answer.result === 'failed') return scheduleNextRequest(lookup);
    if (answer.result !== 'found') return;
    const facts = readPodFacts(answer.pod, describeEndedProcess(lookup), this.parseTime);
    if (facts === null) return;
    updateFacts(lookup.of, facts);
    scheduleNextRequest(lookup);
  }

  private findOrBegin(end: PodEnd, nowMs: number): PodLookup | undefined {
    const known = this.lookups.get(end.of);
    // The pod is looked up anew once its process has been restarted. A hanging process is declared DOWN long before
    // Kubernetes kills it, so the first lookup may have come too early.
    if (known !== undefined && known.successor === end.successor) return known;
    const { namespace = '', pod = end.of.nodeId } = end.of.tags;
    if (!this.namespaces.includes(namespace) || !POD_NAME.test(pod)) return undefined;
    const path = `/api/v1/namespaces/${namespace}/pods/${pod}`;
    return { ...end, namespace, path, sinceMs: nowMs, requestCount: 0, dueAtMs: nowMs };
  }
}

function isDue({ of: podProcess, dueAtMs, sinceMs }: PodLookup, nowMs: number): boolean {
  return !podProcess.facts?.isFinal && dueAtMs <= nowMs && nowMs - sinceMs < GIVE_UP_MS;
}

/**
 * Sorts the lookups for failed processes before those for orderly leaves, and then by the time at which they are due.
 */
function compareUrgency(a: PodLookup, b: PodLookup): number {
  if (a.hasLeft !== b.hasLeft) return a.hasLeft ? 1 : -1;
  return a.dueAtMs - b.dueAtMs;
}

function updateFacts(podProcess: PodProcess, facts: PodFacts): void {
  const known = podProcess.facts;
  if (known?.isFinal) return;
  // An exit code or eviction from an earlier answer is kept, because a pod lists only its latest terminations.
  const { exitCode = known?.exitCode, eviction = known?.eviction } = facts;
  podProcess.facts = { ...facts, exitCode, eviction };
}

function scheduleNextRequest(lookup: PodLookup): void {
  lookup.requestCount += 1;
  const schedule = lookup.hasLeft ? ASK_AFTER_LEAVE_MS : ASK_AFTER_MS;
  const afterMs = schedule[lookup.requestCount] ?? Infinity;
  // Subtract half a tick, so that the request is made at the nearest tick even if that tick comes slightly early.
  lookup.dueAtMs = lookup.sinceMs + afterMs - POD_TICK_MS / 2;
}

function describeEndedProcess({ of: podProcess, successor, sinceMs }: PodLookup): EndedProcess {
  const { service, tags, incarnation, lastBeatUnixMs, lastBeatAtMs } = podProcess;
  const noticedUnixMs = lastBeatUnixMs + Math.max(0, sinceMs - lastBeatAtMs);
  return {
    service,
    container: tags['container'],
    bootUnixMs: readBootUnixMs(incarnation),
    lastBeatUnixMs,
    endedByUnixMs: successor === undefined ? noticedUnixMs + TEARDOWN_MS : readBootUnixMs(successor),
    isReplaced: successor !== undefined,
  };
}
