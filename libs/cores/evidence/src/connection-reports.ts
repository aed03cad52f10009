/**
 * Reports of gateways that cannot connect to a member, which they send with their heartbeats.
 *
 * They say how well the member can be used, and not whether it exists, because a gateway may be cut off itself. They are
 * held against the member if half of the gateways agree; otherwise they are only shown.
 */
import type { Beat, FaultDetail, Unreached } from '@muster/contracts';
import { REPORTING_SHARE, REPORTS_SHOWN_MAX } from './policy.js';

export interface UnreachedBy {
  readonly by: string;
  readonly why: Unreached['why'];
}

export class ConnectionReports {
  /** The latest reports of each gateway. */
  private readonly reports = new Map<string, readonly Unreached[]>();

  /** A heartbeat carries all reports of its gateway. */
  takeBeat({ nodeId, state, unreached = [] }: Pick<Beat, 'nodeId' | 'state' | 'unreached'>): void {
    if (state === 'running' && unreached.length > 0) this.reports.set(nodeId, unreached);
    else if (this.reports.size > 0) this.reports.delete(nodeId);
  }

  forget(nodeId: string): void {
    this.reports.delete(nodeId);
  }

  /** There are no reports, which is nearly always so. */
  get isEmpty(): boolean {
    return this.reports.size === 0;
  }

  /** The trusted gateways that report this process. */
  about(nodeId: string, incarnation: number, isTrusted: (by: string) => boolean): UnreachedBy[] {
    const found: UnreachedBy[] = [];
    for (const [by, unreached] of this.reports) {
      const one = unreached.find((it) => it.nodeId === nodeId && it.incarnation === incarnation);
      if (one !== undefined && by !== nodeId && found.length < REPORTS_SHOWN_MAX && isTrusted(by))
        found.push({ by, why: one.why });
    }
    return found;
  }
}

/** Whether enough gateways report the member. `peers`: gateways in service. */
export const isHeldAgainst = (by: readonly UnreachedBy[], peers: number): boolean =>
  by.length > 0 && by.length >= REPORTING_SHARE * peers;

/** The reports as the detail of a mark; null if there are none. */
export function unreachedFault(by: readonly UnreachedBy[], url: string | null): FaultDetail | null {
  const [first] = by;
  return first === undefined ? null : { kind: 'unreached', by: by.slice(0, 3).map((it) => it.by), url, why: first.why };
}
