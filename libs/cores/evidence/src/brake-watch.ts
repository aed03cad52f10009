/** Decides when a brake is needed and when it may end. Caches the count of silent members for `CENSUS_MS`. */
import type { Brake, Reason } from '@muster/contracts';
import type { Member } from '@muster/membership';
import type { AgreedView } from './rules.js';
import { areTooManySilent, type Census, census, mayRelease, whereToBrake } from './census.js';
import { CENSUS_MS } from './policy.js';

export interface BrakeRequest {
  readonly zone: string | null;
  readonly nodeIds: readonly string[];
  readonly reason: Reason;
}

/**
 * Which members count as silent. `late`: their heartbeat is late. `overdue`: it is past the deadline. `still`: it is late,
 * or their process stands still.
 */
export type Extent = 'late' | 'overdue' | 'still';

type IsSilent = (nodeId: string, extent: Extent) => boolean;

interface Taken {
  readonly late: Census;
  readonly overdue: Census;
  readonly still: Census;
}

/** Which silent members each verdict is compared with. */
const EXTENT_OF = { suspect: 'overdue', down: 'late', hung: 'still' } as const;

export class BrakeWatch {
  private coveredNow: ReadonlySet<string> | null = null;
  private taken: (Taken & { readonly atMs: number }) | null = null;
  /** The highest number of living members in the area of each brake, to know how many were removed meanwhile. */
  private readonly most = new Map<string | null, number>();

  /** Since when other members have shown signs of life during a brake; Infinity while none does. */
  private othersSinceMs = -Infinity;

  constructor(
    private readonly membership: Pick<AgreedView, 'all' | 'brakes'>,
    private readonly fraction: number,
  ) {}

  /** The brake that is needed before a verdict about that member; null if none is, or it is protected already. */
  wanted(
    nodeId: string,
    zone: string,
    about: keyof typeof EXTENT_OF,
    isSilent: IsSilent,
    nowMs: number,
  ): BrakeRequest | null {
    if (this.fraction >= 1) return null;
    if (this.isCovered(nodeId)) return null;
    const taken = this.census(isSilent, nowMs);
    const where = whereToBrake(taken[EXTENT_OF[about]], zone, this.fraction);
    if (where === undefined) return null;
    const { silent, all } = where.count;
    return {
      zone: where.zone,
      nodeIds: silent,
      reason: { kind: 'mass-silence', silent: silent.length, members: all, zone: where.zone },
    };
  }

  isCovered(nodeId: string): boolean {
    this.coveredNow ??= new Set(this.membership.brakes().flatMap((brake) => brake.nodeIds));
    return this.coveredNow.has(nodeId);
  }

  /** Brakes that may end. `isStillAway`: there was no sign of life of that suspect. */
  releasable(isSilent: IsSilent, isStillAway: (member: Member) => boolean, nowMs: number): readonly Brake[] {
    const brakes = this.membership.brakes();
    if (brakes.length === 0) {
      this.most.clear();
      this.othersSinceMs = -Infinity;
      return brakes;
    }
    const { late, still } = this.census(isSilent, nowMs);
    this.noteOthers(late, nowMs);
    const away = new Set<string>();
    for (const member of this.membership.all()) if (isStillAway(member)) away.add(member.record.nodeId);
    return brakes.filter((brake) => {
      const area = brake.zone === null ? still.cluster : (still.zones.get(brake.zone) ?? { silent: [], all: 0 });
      const most = Math.max(area.all, this.most.get(brake.zone) ?? 0);
      this.most.set(brake.zone, most);
      return mayRelease(
        brake,
        { silent: [...new Set([...area.silent, ...away])], all: area.all },
        { removed: most - area.all, fraction: this.fraction },
      );
    });
  }

  /**
   * Whether other members have shown signs of life for `forMs`. Without them, silence under a brake proves nothing,
   * however long it lasts. And when the first member returns, the others may follow in a moment.
   */
  seesOthers(isSilent: IsSilent, forMs: number, nowMs: number): boolean {
    this.noteOthers(this.census(isSilent, nowMs).late, nowMs);
    return nowMs - this.othersSinceMs >= forMs;
  }

  /** Whether a proposed brake is still needed. */
  stillHolds(
    request: { readonly nodeIds: readonly string[]; readonly zone: string | null },
    isSilent: IsSilent,
    nowMs: number,
  ): boolean {
    this.taken = null;
    const { still } = this.census(isSilent, nowMs);
    const area = request.zone === null ? still.cluster : still.zones.get(request.zone);
    return area !== undefined && areTooManySilent(area, this.fraction);
  }

  /** The agreed state has changed. */
  changed(): void {
    this.taken = null;
    this.coveredNow = null;
  }

  private noteOthers({ cluster }: Census, nowMs: number): void {
    if (cluster.all - cluster.silent.length < 2) this.othersSinceMs = Infinity;
    else if (this.othersSinceMs === Infinity) this.othersSinceMs = nowMs;
  }

  private census(isSilent: IsSilent, nowMs: number): Taken {
    if (this.taken !== null && nowMs - this.taken.atMs < CENSUS_MS) return this.taken;
    const of = (extent: Extent): Census => census(this.membership.all(), (nodeId) => isSilent(nodeId, extent));
    this.taken = { atMs: nowMs, late: of('late'), overdue: of('overdue'), still: of('still') };
    return this.taken;
  }
}
