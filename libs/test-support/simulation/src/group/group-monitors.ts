/**
 * Invariants of formation and membership: only one group, no promise taken back, no founding without all promises, one
 * vote per name, no removal without an operator action. Includes the invariants of Raft.
 */
import type { FoundingPromise } from '@muster/contracts';
import type { Message, Snapshot } from '@muster/raft';
import { compareRank, type Directory, RaftUnavailable, stateVersionOf } from '@muster/raft-group';
import { GroupMachine } from '@muster/raft-node';
import type { VirtualClock } from '@muster/testing';
import { RaftMonitors } from '../raft/raft-monitors.js';
import type { RaftMember } from '../raft/raft-member.js';
import type { GroupSettings } from './group-settings.js';
import { Tally } from './tally.js';

export type GroupCounts = {
  starts: number;
  crashes: number;
  wipes: number;
  moves: number;
  removals: number;
  replacements: number;
  replays: number;
  /** State version upgrades, and processes that exited because the version was too new. */
  raises: number;
  turnedAway: number;
  founded: number;
  joined: number;
  acknowledged: number;
  messages: number;
};

export interface MonitoredSite {
  readonly nodeId: string;
  readonly disk: { readonly storeId: string; readonly clusterId: string | null; readonly member: RaftMember };
  readonly appliedIndex: number;
}

export interface MonitoredWorld {
  readonly clock: VirtualClock;
  readonly settings: GroupSettings;
  readonly counts: GroupCounts;
  readonly sites: readonly MonitoredSite[];
}

interface Watched {
  readonly members: Map<string, RaftMember>;
  readonly raft: RaftMonitors;
}

export class GroupMonitors {
  private readonly own: RaftMonitors;
  private readonly groups = new Map<string, Watched>();
  /** Everything that a store ever promised. */
  private readonly promises = new Map<string, FoundingPromise[]>();
  /** The store that voted, by cluster, name and term. */
  private readonly voters = new Map<string, string>();
  /** Stores whose removal an operator requested, or that were wiped. */
  private readonly mayGo = new Set<string>();
  private readonly readers = new Map<string, number>();
  /** Highest state version applied anywhere. */
  version = 1;
  private latest: { readonly index: number; readonly directory: Directory } | null = null;

  constructor(private readonly world: MonitoredWorld) {
    this.own = new RaftMonitors(new Map(), () => world.clock.nowMs());
  }

  get violations(): string[] {
    return [...this.own.violations, ...[...this.groups.values()].flatMap(({ raft }) => raft.violations)];
  }

  get elections(): number {
    return [...this.groups.values()].reduce((sum, { raft }) => sum + raft.elections, 0);
  }

  /** The directory with the highest applied index. */
  get directoryNow(): Directory | null {
    return this.latest?.directory ?? null;
  }

  violate(what: string): void {
    this.own.violate(what);
  }

  /** An action may be refused or time out; any other error is a defect. */
  rejected(error: unknown): void {
    if (!(error instanceof RaftUnavailable)) this.violate(`an order fails with ${String(error)}`);
  }

  /** The Raft monitors of this site's group. */
  of({ disk: { clusterId } }: MonitoredSite): RaftMonitors | null {
    return clusterId === null ? null : (this.groups.get(clusterId)?.raft ?? null);
  }

  /** A promise has become durable. */
  promised({ nodeId, disk: { storeId } }: MonitoredSite, promise: FoundingPromise): void {
    const before = this.promises.get(storeId) ?? [];
    const last = before.at(-1);
    if (last !== undefined && compareRank(promise, last) > 0)
      this.violate(`${nodeId} goes back from ${textOf(last)} to ${textOf(promise)}`);
    this.promises.set(storeId, [...before, promise]);
  }

  /** Every founder must have promised this set of members. */
  founds(site: MonitoredSite, { data, index }: Snapshot): void {
    const machine = new GroupMachine(new Tally(), () => undefined);
    machine.restore(data, index);
    const members = machine.directory.peers;
    if (members.length !== this.world.settings.expect)
      this.violate(`${site.nodeId} founds a group of ${members.length}`);
    for (const { storeId, nodeId } of members) {
      const isPromised = this.promises
        .get(storeId)
        ?.some(
          (promise) =>
            promise.members.length === members.length &&
            promise.members.every((member, at) => member.storeId === members[at]?.storeId),
        );
      if (isPromised !== true)
        this.violate(`${site.nodeId} founds a group with ${nodeId} (${storeId}), which never promised it`);
    }
  }

  /** Records that a store founded or joined this group. */
  belongs(site: MonitoredSite, clusterId: string): void {
    let watched = this.groups.get(clusterId);
    if (watched === undefined) {
      const members = new Map<string, RaftMember>();
      this.groups.set(
        clusterId,
        (watched = { members, raft: new RaftMonitors(members, () => this.world.clock.nowMs()) }),
      );
    }
    watched.members.set(site.nodeId, site.disk.member);
    const groups = new Set(this.world.sites.flatMap(({ disk }) => disk.clusterId ?? []));
    if (groups.size > 1)
      this.violate(
        `there are ${groups.size} groups: ${this.world.sites.map(({ nodeId, disk }) => `${nodeId} in ${disk.clusterId ?? 'none'}`).join(', ')}`,
      );
    if (site.disk.member.store.lastIndex === 0) this.world.counts.joined += 1;
    else this.world.counts.founded += 1;
  }

  said(site: MonitoredSite, message: Message): void {
    this.of(site)?.said(site.nodeId, message);
    const isVote =
      (message.kind === 'vote' && !message.isPre) ||
      (message.kind === 'vote-reply' && !message.isPre && message.granted);
    if (!isVote) return;
    const key = `${site.disk.clusterId ?? ''} ${site.nodeId} ${message.term}`;
    const before = this.voters.get(key);
    if (before === undefined) this.voters.set(key, site.disk.storeId);
    else if (before !== site.disk.storeId)
      this.violate(`${before} and ${site.disk.storeId} vote in term ${message.term} under one name`);
  }

  applied(site: MonitoredSite, index: number, hash: number): void {
    this.of(site)?.applied(site.nodeId, index, hash);
  }

  /** Permits the removal of this store, after an operator action or a wipe. */
  allowRemoval(storeId: string): void {
    this.mayGo.add(storeId);
  }

  /** Checks a directory that a member has applied. */
  directory(site: MonitoredSite, directory: Directory): void {
    const index = site.appliedIndex;
    if (stateVersionOf(directory) > this.version) this.raised(directory);
    if (this.latest === null || index >= this.latest.index) this.latest = { index, directory };
    for (const { storeId, leaving, nodeId } of directory.peers) {
      if (leaving && !this.mayGo.has(storeId))
        this.violate(`${nodeId} (${storeId}) is put out of the group, and nobody ordered it`);
      if (directory.tombstones.includes(storeId))
        this.violate(`${nodeId} belongs with the store ${storeId}, which was removed for good`);
    }
    for (const storeId of directory.tombstones)
      if (!this.mayGo.has(storeId)) this.violate(`the store ${storeId} was removed, and nobody ordered it`);
  }

  /** The member with this store has run a release that supports this version. */
  reads(storeId: string, versionMax: number): void {
    this.readers.set(storeId, Math.max(versionMax, this.readers.get(storeId) ?? 1));
  }

  /** Checks that every member has run a release that supports the new state version. */
  private raised(directory: Directory): void {
    const version = stateVersionOf(directory);
    this.world.counts.raises += 1;
    this.version = version;
    for (const { nodeId, storeId } of directory.peers)
      if ((this.readers.get(storeId) ?? 1) < version)
        this.violate(`the state has version ${version}, and ${nodeId} (${storeId}) never ran a release that reads it`);
  }

  crashed(site: MonitoredSite): void {
    this.of(site)?.crashed(site.nodeId);
  }
}

function textOf({ round, members }: FoundingPromise): string {
  return `${round}: ${members.map(({ storeId }) => storeId).join(' ')}`;
}
