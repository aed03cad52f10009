/** The store of a coordinator. It survives every crash, and the process may crash before and after each write. */
import type { FoundingPromise } from '@muster/contracts';
import type { Restored } from '@muster/raft';
import type { GroupStore } from '../platform/ports.js';
import type { RaftMember } from '../raft/raft-member.js';
import type { SiteView } from './types.js';

export class SimulatedDisk implements GroupStore {
  clusterId: string | null = null;
  /** A release that does not support this version of the state does not open the store. */
  stateVersion = 1;
  /** The only note is the founding promise. */
  private promise: string | null = null;

  constructor(
    private readonly site: SiteView,
    readonly storeId: string,
    readonly member: RaftMember,
  ) {}

  get identity(): GroupStore['identity'] {
    return this;
  }

  note(): string | null {
    return this.site.fault === 'forgets its promise' ? null : this.promise;
  }

  putNote(_name: string, value: string): void {
    const { site } = this;
    if (site.fault === 'tells before it writes' && site.random.chance(0.8)) return;
    this.mayCrash();
    this.promise = value;
    site.world.monitors.promised(site, JSON.parse(value) as FoundingPromise);
    this.mayCrash();
  }

  found(clusterId: string, first: Restored): void {
    const { site } = this;
    this.mayCrash();
    this.member.store.write(first);
    this.clusterId = clusterId;
    if (first.snapshot !== null) site.world.monitors.founds(site, first.snapshot);
    site.world.monitors.belongs(site, clusterId);
    this.mayCrash();
  }

  restore(): Restored {
    return this.member.store.restore();
  }

  close(): void {}

  /** The exception only stops the code of the process that has just ended. */
  private mayCrash(): void {
    const { world, random } = this.site;
    if (world.isCalm || !random.chance(world.settings.crashInStepRate)) return;
    this.site.crash();
    throw new Error('the process has ended');
  }
}
