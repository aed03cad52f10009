/** A `Site` and the `GroupWorld` as their parts see them. The parts cannot import the classes that import them. */
import type { RaftIntroduction, RaftJoin } from '@muster/contracts';
import type { RaftGroup } from '@muster/raft-node';
import type { GroupStore } from '../platform/ports.js';
import type { SeededRandom } from '../seeded-random.js';
import type { GroupMonitors, MonitoredSite, MonitoredWorld } from './group-monitors.js';
import type { HttpModel, Place } from './http-model.js';

/** Planted defects, which the monitors must detect. */
export type GroupFault =
  | 'forgets its promise'
  | 'tells before it writes'
  | 'founds alone'
  | 'accepts a nonce twice'
  | 'raises unasked';

export interface JoinRequest {
  readonly request: RaftJoin;
  readonly nonce: string;
}

export interface SiteView extends MonitoredSite, Place {
  readonly world: WorldView;
  readonly random: SeededRandom;
  readonly disk: MonitoredSite['disk'] & GroupStore;
  readonly self: RaftJoin;
  readonly address: string;
  readonly fault: GroupFault | null;
  readonly versionMax: number;
  readonly group: RaftGroup | null;
  crash(): void;
  introduceTo(asker: SiteView): RaftIntroduction | null;
}

export interface WorldView extends MonitoredWorld {
  readonly monitors: GroupMonitors;
  readonly http: HttpModel<SiteView>;
  readonly isCalm: boolean;
  discover(by: SiteView): string[];
  capture(request: JoinRequest): void;
}
