/** The instances as routing stands to them: put together when somebody asks, and kept until the view changes. */
import type { Brake, ClusterStatus, MemberStatusView } from '@muster/contracts';
import { Changes, type Instance, instancesOf } from '@muster/discovery';
import { tierOf, weightOf } from '@muster/routing';
import { knownStatus } from '../view/known-status.js';
import type { MembershipView } from '../view/membership-view.js';

export interface Listing {
  /** By service and name. */
  readonly instances: readonly Instance[];
  readonly changes: Pick<Changes, 'of'>;
}

/** Who vouches for it. */
export type Vouched = Pick<ClusterStatus, 'hasQuorum' | 'leaderId' | 'ageMs'>;

/** Many ask at once when something changed, and the status is put together anew each time. */
const VOUCHED_MS = 250;

export class Catalogue {
  private members: readonly MemberStatusView[] = [];
  private brakes: readonly Brake[] = [];
  private kept: Listing | null = null;
  private vouchedFor: Vouched | null = null;
  private vouchedAtMs = Number.NEGATIVE_INFINITY;
  private readonly changes = new Changes();
  private readonly listeners = new Set<() => void>();

  constructor(private readonly view: Pick<MembershipView, 'status' | 'readiness' | 'subscribe'>) {
    view.subscribe((members, brakes) => {
      this.members = members;
      this.brakes = brakes;
      this.kept = null;
      for (const listener of this.listeners) listener();
    });
  }

  /** Throws a refusal while nothing is known: an empty answer would take all members away from who asks. */
  listing(): Listing {
    return (this.kept ??= this.made());
  }

  instances(): readonly Instance[] {
    return this.listing().instances;
  }

  /** Null while nothing is known. */
  known(): readonly Instance[] | null {
    return this.kept === null && this.view.status() === null ? null : this.instances();
  }

  /** Throws like `listing`. */
  vouched(): Vouched {
    const nowMs = performance.now();
    if (this.vouchedFor === null || nowMs - this.vouchedAtMs >= VOUCHED_MS) {
      this.vouchedFor = knownStatus(this.view);
      this.vouchedAtMs = nowMs;
    }
    return this.vouchedFor;
  }

  /** Called when the view changed. */
  onChange(listener: () => void): void {
    this.listeners.add(listener);
  }

  private made(): Listing {
    const { index } = knownStatus(this.view);
    const braked = new Set(this.brakes.flatMap(({ nodeIds }) => nodeIds));
    const instances = instancesOf(this.members, (member) => ({
      tier: tierOf(member, braked.has(member.nodeId)),
      weight: weightOf(member),
    }));
    this.changes.note(instances, index);
    return { instances, changes: this.changes };
  }
}
