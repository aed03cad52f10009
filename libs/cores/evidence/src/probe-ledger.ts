/** Which probes are under way, and by whom. Limits their number, and gives up those without a result. Reads no clock. */
import { PROBE_LOST_MS, UNDERWAY_MAX, UNDERWAY_PER_MEMBER_MAX } from './policy.js';

interface PendingProbe {
  readonly nodeId: string;
  readonly by: string;
  readonly giveUpAtMs: number;
}

export class ProbeLedger {
  /** The pending probes, oldest first, and the same by target. Both collections are small. */
  private readonly pending = new Set<PendingProbe>();
  private readonly about = new Map<string, PendingProbe[]>();
  private readonly perMember = new Map<string, number>();
  private othersCount = 0;

  constructor(private readonly ownId: string) {}

  /** Returns whether that probe may begin. If so, `done` must follow. */
  take(nodeId: string, by: string, limits: { readonly nowMs: number; readonly timeLimitMs: number }): boolean {
    if (this.isUnderway(nodeId, by) || !this.hasRoom(by)) return false;
    const pending: PendingProbe = { nodeId, by, giveUpAtMs: limits.nowMs + limits.timeLimitMs + PROBE_LOST_MS };
    this.pending.add(pending);
    const others = this.about.get(nodeId);
    if (others === undefined) this.about.set(nodeId, [pending]);
    else others.push(pending);
    this.count(by, 1);
    return true;
  }

  done(nodeId: string, by: string): void {
    const about = this.about.get(nodeId);
    const pending = about?.find((it) => it.by === by);
    if (about === undefined || pending === undefined) return;
    if (about.length === 1) this.about.delete(nodeId);
    else about.splice(about.indexOf(pending), 1);
    this.pending.delete(pending);
    this.count(by, -1);
  }

  isUnderway(nodeId: string, by: string): boolean {
    return this.about.get(nodeId)?.some((it) => it.by === by) === true;
  }

  hasRoom(by: string): boolean {
    if (by === this.ownId) return this.ownRoom > 0;
    return this.othersCount < UNDERWAY_MAX && (this.perMember.get(by) ?? 0) < UNDERWAY_PER_MEMBER_MAX;
  }

  /** Probes of our own that may begin. Count. */
  get ownRoom(): number {
    return UNDERWAY_MAX - (this.pending.size - this.othersCount);
  }

  /** Gives up probes without a result. Returns the targets of our own ones. */
  expire(nowMs: number): string[] {
    const own: string[] = [];
    for (const { nodeId, by, giveUpAtMs } of this.pending) {
      if (nowMs < giveUpAtMs) continue;
      this.done(nodeId, by);
      if (by === this.ownId) own.push(nodeId);
    }
    return own;
  }

  get size(): number {
    return this.pending.size;
  }

  private count(by: string, change: 1 | -1): void {
    if (by === this.ownId) return;
    this.othersCount += change;
    const left = (this.perMember.get(by) ?? 0) + change;
    if (left === 0) this.perMember.delete(by);
    else this.perMember.set(by, left);
  }
}
