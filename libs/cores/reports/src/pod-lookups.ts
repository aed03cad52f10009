/** Which pods to ask Kubernetes for, and when. The caller supplies the monotonic time, and makes the requests. */
import type { Beat } from '@muster/contracts';
import { type EndedProcess, type ParseTime, type PodFacts, podFactsOf } from './pod.js';

/** A process in a pod, as of its last heartbeat. */
export interface PodProcess extends Pick<Beat, 'nodeId' | 'service' | 'incarnation' | 'tags'> {
  lastBeatUnixMs: number;
  lastBeatAtMs: number;
  facts?: PodFacts;
}

export interface PodEnd {
  readonly of: PodProcess;
  readonly hasLeft: boolean;
  /** The incarnation that has replaced it. */
  readonly successor?: number;
}

export interface PodLookup extends PodEnd {
  readonly namespace: string;
  readonly path: string;
  readonly sinceMs: number;
  requestCount: number;
  dueAtMs: number;
}

/** `missing`: there is no such pod. `refused`: the token lacks the right. Only `failed` may be temporary. */
export type PodAnswer =
  | { readonly result: 'found'; readonly pod: unknown }
  | { readonly result: 'missing' | 'refused' | 'failed' };

export const POD_TICK_MS = 500;
/** The kubelet reports an end a second or more after it, and the first message is sent after 5 s. */
const ASK_AFTER_MS = [0, 1000, 2000, 3000, 4000, 8000, 16_000, 32_000];
/** Every rollout makes members leave, and few of them are evicted. */
const ASK_AFTER_LEAVE_MS = [0, 4000, 32_000];
const GIVE_UP_MS = 60_000;
const UNDERWAY_MAX = 5;
/** A container ends a little after its process, and later if that runs under npm or a shell. */
const TEARDOWN_MS = 3000;
/** A DNS subdomain, which is safe as a segment of a path. */
const POD_NAME = /^[a-z\d](?:[a-z\d.-]{0,251}[a-z\d])?$/;

/** See ADR 004. */
const bootUnixMsOf = (incarnation: number): number => Math.floor(incarnation / 1024);

export class PodLookups {
  private lookups = new Map<PodProcess, PodLookup>();
  private underwayCount = 0;

  constructor(
    private readonly namespaces: readonly string[],
    private readonly parseTime: ParseTime,
  ) {}

  /** Call every `POD_TICK_MS` with all that have ended, and `take` one answer for each lookup returned. */
  due(ends: readonly PodEnd[], nowMs: number): PodLookup[] {
    const all = ends.flatMap((end) => {
      const known = this.lookups.get(end.of);
      // A process that hangs is DOWN long before it is killed, so its restart is a reason to ask again.
      return known !== undefined && known.successor === end.successor ? known : this.begin(end, nowMs);
    });
    this.lookups = new Map(all.map((lookup) => [lookup.of, lookup]));
    const due = all
      .filter(({ of, dueAtMs, sinceMs }) => !of.facts?.isFinal && dueAtMs <= nowMs && nowMs - sinceMs < GIVE_UP_MS)
      .sort((a, b) => Number(a.hasLeft) - Number(b.hasLeft) || a.dueAtMs - b.dueAtMs)
      .slice(0, UNDERWAY_MAX - this.underwayCount);
    for (const lookup of due) lookup.dueAtMs = Infinity;
    this.underwayCount += due.length;
    return due;
  }

  take(lookup: PodLookup, answer: PodAnswer): void {
    const { of, hasLeft, sinceMs } = lookup;
    this.underwayCount -= 1;
    if (answer.result === 'found') {
      const facts = podFactsOf(answer.pod, endedOf(lookup), this.parseTime);
      if (facts === null) return;
      // A pod keeps only its latest terminations.
      const { exitCode = of.facts?.exitCode, eviction = of.facts?.eviction } = facts;
      if (!of.facts?.isFinal) of.facts = { ...facts, exitCode, eviction };
    } else if (answer.result !== 'failed') return;
    lookup.requestCount += 1;
    const afterMs = (hasLeft ? ASK_AFTER_LEAVE_MS : ASK_AFTER_MS)[lookup.requestCount] ?? Infinity;
    // The nearest tick counts, also if it comes a little early.
    lookup.dueAtMs = sinceMs + afterMs - POD_TICK_MS / 2;
  }

  private begin(end: PodEnd, nowMs: number): PodLookup | [] {
    const { namespace = '', pod = end.of.nodeId } = end.of.tags;
    if (!this.namespaces.includes(namespace) || !POD_NAME.test(pod)) return [];
    const path = `/api/v1/namespaces/${namespace}/pods/${pod}`;
    return { ...end, namespace, path, sinceMs: nowMs, requestCount: 0, dueAtMs: nowMs };
  }
}

function endedOf({ of, successor, sinceMs }: PodLookup): EndedProcess {
  const { service, tags, incarnation, lastBeatUnixMs, lastBeatAtMs } = of;
  const noticedUnixMs = lastBeatUnixMs + Math.max(0, sinceMs - lastBeatAtMs);
  return {
    service,
    container: tags['container'],
    bootUnixMs: bootUnixMsOf(incarnation),
    lastBeatUnixMs,
    endedByUnixMs: successor === undefined ? noticedUnixMs + TEARDOWN_MS : bootUnixMsOf(successor),
    isReplaced: successor !== undefined,
  };
}
