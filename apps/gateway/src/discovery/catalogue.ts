/** The instances with their health and weight. Built on demand and cached until the view changes. */
import { withinMs } from '@muster/base';
import type { Brake, ClusterStatus, MemberStatusView } from '@muster/contracts';
import { Changes, type Instance, instancesOf } from '@muster/discovery';
import { weightOf } from '@muster/routing';
import { knownStatus } from '../view/known-status.js';
import type { MembershipView } from '../view/membership-view.js';

export interface Listing {
  /** Sorted by service and name. */
  readonly instances: readonly Instance[];
  readonly changes: Pick<Changes, 'of'>;
}

/** How reliable the listing is. */
export type Freshness = Pick<ClusterStatus, 'hasQuorum' | 'leaderId' | 'ageMs'>;

/** How long the status is cached. Each read rebuilds it, and many clients ask at once after a change. */
const FRESHNESS_MS = 250;

export class Catalogue {
  private members: readonly MemberStatusView[] = [];
  private brakes: readonly Brake[] = [];
  private kept: Listing | null = null;
  private cachedFreshness: Freshness | null = null;
  private cachedAtMs = Number.NEGATIVE_INFINITY;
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

  /** Throws while there is no view: an empty answer would make clients drop all members. */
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
  freshness(): Freshness {
    const nowMs = performance.now();
    if (this.cachedFreshness === null || nowMs - this.cachedAtMs >= FRESHNESS_MS) {
      this.cachedFreshness = knownStatus(this.view);
      this.cachedAtMs = nowMs;
    }
    return this.cachedFreshness;
  }

  /** Called when the view changed. */
  onChange(listener: () => void): void {
    this.listeners.add(listener);
  }

  /** Resolves when the view has that change of a member, or a later one, and after `limitMs` at the latest. */
  async shows(nodeId: string, index: number, limitMs: number): Promise<void> {
    const { promise, resolve } = Promise.withResolvers<void>();
    const poll = (): void => {
      if (this.members.some((member) => member.nodeId === nodeId && member.index >= index)) resolve();
    };
    this.listeners.add(poll);
    poll();
    await withinMs(promise, limitMs);
    this.listeners.delete(poll);
  }

  private made(): Listing {
    const { index } = knownStatus(this.view);
    const instances = instancesOf(this.members, this.brakes, weightOf);
    this.changes.note(instances, index);
    return { instances, changes: this.changes };
  }
}
