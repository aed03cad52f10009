/**
 * Detects node ids shared by two running processes: the older one still beats after the newer one has started. After a
 * restart, old heartbeats may arrive after the first new ones. But on a path that already carried the new process, a
 * later heartbeat of the old one was also sent later, which is proof. The count outlives both processes, because an old
 * process may overlap several newer ones. Decides nothing about membership.
 */
import type { Beat, ReasonOf } from '@muster/contracts';
import { formatAddresses, formatReason } from '@muster/explain';
import type { Now } from './input.js';
import type { NodeFacts } from './node-facts.js';
import {
  ADDRESS_LENGTH_MAX,
  DUPLICATE_BEATS_MIN,
  DUPLICATE_KEPT_MS,
  DUPLICATE_LIVE_INTERVALS,
  DUPLICATE_LIVE_MS_MIN,
  DUPLICATE_MS_MIN,
  DUPLICATE_REPORT_MS,
} from './policy.js';

export interface Process {
  readonly incarnation: number;
  readonly httpUrl: string | null;
  readonly probeUrl: string | null;
}

export interface DuplicateId {
  readonly older: Process;
  readonly newer: Process;
  /** When the older process was last seen. Wall time, milliseconds since 1970. */
  readonly seenUnixMs: number;
  /** Whether the older process still sends heartbeats. */
  readonly isLive: boolean;
  /** For people, with both addresses. */
  readonly detail: string;
}

/** The newer process, and the paths on which its heartbeats arrived. */
type Newer = Pick<NodeFacts, 'nodeId' | 'incarnation' | 'profile' | 'partition' | 'isOnBus' | 'directAtMs'>;

interface Kept {
  older: Process;
  newer: Process;
  seq: number;
  intervalMs: number;
  count: number;
  readonly firstMs: number;
  last: Now;
  reportedAtMs: number;
}

export class DuplicateIds {
  private readonly kept = new Map<string, Kept>();

  /** Takes a heartbeat of a process that is older than the known one. */
  olderBeat(beat: Beat, node: Newer, partition: number | null, now: Now): void {
    // A process that leaves makes room for the newer one.
    if (beat.state !== 'running' || !isReceivedThere(node, partition)) return;
    // The same process continues under a greater incarnation.
    if (beat.probeUrl !== null && beat.probeUrl === node.profile.probeUrl) return;
    const known = this.kept.get(node.nodeId);
    const before = known !== undefined && now.ms - known.last.ms < DUPLICATE_KEPT_MS ? known : undefined;
    // The same heartbeat came by another path.
    if (before?.older.incarnation === beat.incarnation && beat.seq <= before.seq) return;
    const { intervalMs, seq } = beat;
    const latest = {
      older: processOf(beat),
      newer: processOf({ ...node.profile, incarnation: node.incarnation }),
      seq,
      intervalMs,
      last: now,
    };
    if (before === undefined)
      this.kept.set(node.nodeId, { ...latest, count: 1, firstMs: now.ms, reportedAtMs: -Infinity });
    else Object.assign(before, latest, { count: before.count + 1 });
  }

  /** What is to be reported now; null if there is nothing, or it was reported lately. */
  toReport(nodeId: string, nowMs: number): DuplicateId | null {
    const kept = this.kept.get(nodeId);
    return kept === undefined || nowMs - kept.reportedAtMs < DUPLICATE_REPORT_MS ? null : this.get(nodeId, nowMs);
  }

  reported(nodeId: string, nowMs: number): void {
    const kept = this.kept.get(nodeId);
    if (kept !== undefined) kept.reportedAtMs = nowMs;
  }

  /** Null if there is no proof of two processes. */
  get(nodeId: string, nowMs: number): DuplicateId | null {
    const kept = this.kept.get(nodeId);
    if (kept === undefined) return null;
    const { older, newer, count, firstMs, last, intervalMs } = kept;
    const silenceMs = nowMs - last.ms;
    if (count < DUPLICATE_BEATS_MIN || last.ms - firstMs < DUPLICATE_MS_MIN || silenceMs >= DUPLICATE_KEPT_MS)
      return null;
    return {
      older,
      newer,
      seenUnixMs: last.unixMs,
      isLive: silenceMs < Math.max(DUPLICATE_LIVE_INTERVALS * intervalMs, DUPLICATE_LIVE_MS_MIN),
      detail: formatReason(duplicateReason(kept)),
    };
  }

  /** Maps each node id under which two processes beat at present to their addresses. */
  listLive(nowMs: number): Record<string, string> {
    const live = [...this.kept.keys()].flatMap((nodeId) => {
      const duplicate = this.get(nodeId, nowMs);
      return duplicate?.isLive ? [[nodeId, formatAddresses(duplicateReason(duplicate))] as const] : [];
    });
    return Object.fromEntries(live);
  }

  forget(nodeId: string): void {
    this.kept.delete(nodeId);
  }

  /** To be called from time to time. */
  forgetOld(nowMs: number): void {
    for (const [nodeId, { last }] of this.kept) if (nowMs - last.ms >= DUPLICATE_KEPT_MS) this.kept.delete(nodeId);
  }
}

/** Whether that path has already carried a heartbeat of the newer process. */
function isReceivedThere({ partition, isOnBus, directAtMs }: Newer, by: number | null): boolean {
  return by === null ? directAtMs !== -Infinity : isOnBus && partition === by;
}

const processOf = ({ incarnation, httpUrl, probeUrl }: Process): Process => ({ incarnation, httpUrl, probeUrl });

/** Processes with a common HTTP port, such as the workers of a cluster, differ by their probe ports. */
export function duplicateReason({ older, newer }: Pick<DuplicateId, 'older' | 'newer'>): ReasonOf<'duplicate-id'> {
  const isShared = older.httpUrl === newer.httpUrl;
  const addressOf = ({ httpUrl, probeUrl, incarnation }: Process): string =>
    ((isShared ? probeUrl : httpUrl) ?? `an unknown address (incarnation ${incarnation})`).slice(0, ADDRESS_LENGTH_MAX);
  const sharedUrl = isShared ? older.httpUrl?.slice(0, ADDRESS_LENGTH_MAX) : undefined;
  return { kind: 'duplicate-id', older: addressOf(older), newer: addressOf(newer), ...(sharedUrl && { sharedUrl }) };
}
