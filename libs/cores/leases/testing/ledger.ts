/** A table of leases with a log of its own, and short ways to write steps. */
import type { LeaseResult } from '@muster/contracts';
import { Lessor } from '../src/lessor.js';
import type { DeadlineRules } from '../src/deadlines.js';
import type { HolderStep, LeaderStep, LeasesCommand, MembershipChange } from '../src/lease.js';
import { type Applied, LeaseTable } from '../src/lease-table.js';

type Of<K> = Extract<HolderStep, { kind: K }>;
const by = (owner: string) => ({ service: 'billing', name: 'nightly', owner, nodeId: owner, incarnation: 1 });

export const acquire = (owner: string, more: Partial<Of<'acquire'>> = {}): HolderStep => ({
  kind: 'acquire',
  ...by(owner),
  requestId: owner,
  use: 'lead',
  ttlMs: 30_000,
  afterCrashMs: 0,
  ...more,
});
export const renew = (owner: string, more: Partial<Of<'renew'>> = {}): HolderStep => ({
  kind: 'renew',
  ...by(owner),
  ttlMs: 30_000,
  ...more,
});
export const release = (owner: string, more: Partial<Of<'release'>> = {}): HolderStep => ({
  kind: 'release',
  ...by(owner),
  keepMs: 0,
  ...more,
});

export class Ledger {
  table = new LeaseTable();
  index = 0;
  nowMs = 0;
  head: Pick<LeasesCommand, 'group' | 'atUnixMs' | 'limits'> = {
    group: 'g1',
    atUnixMs: 1,
    limits: { perServiceMax: 500, totalMax: 1000 },
  };
  readonly lessor: Lessor;

  constructor(rules: Partial<DeadlineRules> = {}) {
    this.lessor = new Lessor(() => this.table, { freeOnCrash: false, pauseMs: 30_000, ...rules }, 0);
    this.lessor.elected(0);
  }

  get lease() {
    return this.table.lease({ service: 'billing', name: 'nightly' });
  }

  apply(steps: readonly HolderStep[], own: readonly LeaderStep[] = []): readonly LeaseResult[] {
    const command = { kind: 'leases', term: 1, ...this.head, own, steps } as const;
    const { results, changes } = this.table.apply(command, { index: ++this.index, term: 1 }) as Applied;
    this.lessor.follow(changes, this.nowMs);
    return results;
  }

  kindsOf(...steps: HolderStep[]): string[] {
    return steps.flatMap((step) => this.apply([step]).map(({ kind }) => kind));
  }

  crash(nodeId: string, incarnation = 1): void {
    this.follow({ kind: 'transition', member: { nodeId, incarnation }, failure: 'crashed' });
  }

  follow(...changes: MembershipChange[]): void {
    this.lessor.follow(this.table.followMembership(changes), this.nowMs);
  }

  /** Moves the clock, and applies what the leader would propose then. Returns who holds the lease afterwards. */
  holderAt(nowMs: number): string | null {
    this.nowMs = nowMs;
    this.apply([], this.lessor.due(nowMs));
    return this.lease?.holding?.owner ?? null;
  }
}
