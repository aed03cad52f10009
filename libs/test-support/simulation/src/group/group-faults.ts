/**
 * Injects faults during and after formation: crashes, pauses, partitions, wiped disks, address changes, operator
 * actions and replayed join requests.
 */
import type { Configuration } from '@muster/raft';
import { peerNamed } from '@muster/raft-group';
import type { RaftGroup } from '@muster/raft-node';
import { haveQuorum } from '../raft/quorums.js';
import { Recurring } from '../recurring.js';
import type { SeededRandom } from '../seeded-random.js';
import type { GroupWorld } from './group-world.js';
import { sendJoin } from './simulated-peer-client.js';
import type { Site } from './site.js';

const PAUSE_MS_MAX = 8000;
/** Long enough for all answers that a site gave with its old disk to expire. */
const WIPE_AWAY_MS = 6000;
const SITES_MAX = 8;

export class GroupFaults {
  private readonly faults: Recurring;
  private readonly builds: SeededRandom;
  /** Earliest restart time of each site. */
  private readonly awayUntilMs = new Map<Site, number>();

  constructor(
    private readonly world: GroupWorld,
    private readonly random: SeededRandom,
  ) {
    this.faults = new Recurring(world.clock, random);
    this.builds = random.fork('builds');
    world.onCrashed = (site) => this.crashed(site);
  }

  begin(): void {
    const { world, random } = this;
    const { settings, clock } = world;
    for (const site of world.sites) clock.at(random.between(0, settings.startSpreadMs), () => this.start(site));
    this.faults.often(settings.crashEveryMs, () => this.any().crash());
    this.faults.often(settings.pauseEveryMs, () => this.any().pause(random.between(0, PAUSE_MS_MAX)));
    this.faults.often(settings.cutEveryMs, () => this.cut());
    this.faults.often(settings.wipeEveryMs, () => this.wipe());
    this.faults.often(settings.moveEveryMs, () => this.move());
    this.faults.often(settings.removeEveryMs, () => this.remove());
    this.faults.often(settings.replaceEveryMs, () => this.replace());
    this.faults.often(settings.handOverEveryMs, () =>
      world.leader()?.perform((group) => group.transfer(this.any().nodeId)),
    );
    this.faults.often(settings.replayEveryMs, () => this.replay());
    this.faults.often(settings.raiseEveryMs, () => world.leader()?.perform((group) => group.upgrade()));
  }

  /** Stops injecting faults. */
  end(): void {
    this.faults.end();
  }

  private any(): Site {
    const { sites } = this.world;
    const site = sites[this.random.nextInt(sites.length)];
    if (site === undefined) throw new Error('there is no site');
    return site;
  }

  private start(site: Site): void {
    if (this.faults.isOver || this.world.clock.nowMs() < (this.awayUntilMs.get(site) ?? 0)) return;
    this.world.counts.starts += 1;
    if (!site.isRunning) site.versionMax = this.builds.chance(this.world.settings.olderRate) ? 1 : 2;
    site.start();
  }

  private crashed(site: Site): void {
    if (this.faults.isOver) return;
    const { clock, settings } = this.world;
    clock.after(1 + this.random.exponential(settings.awayMsMean), () => this.start(site));
  }

  private cut(): void {
    const { network, clock, settings, sites } = this.world;
    const lonely = this.any();
    const shape = this.random.nextInt(4);
    const side = new Set(this.random.sample(sites, 1 + this.random.nextInt(sites.length)));
    const pairs = sites.flatMap((from) =>
      sites
        .filter((to) => to !== from && this.isCut(shape, from, to, lonely, side))
        .map((to): [string, string] => [from.place, to.place]),
    );
    for (const [from, to] of pairs) network.change(from, to, { isCut: true });
    clock.after(this.random.exponential(settings.cutMsMean), () => {
      if (!this.faults.isOver) for (const [from, to] of pairs) network.change(from, to, { isCut: false });
    });
  }

  /** Shapes: one node in both directions, one node outbound, a partition, or random links. */
  private isCut(shape: number, from: Site, to: Site, lonely: Site, side: ReadonlySet<Site>): boolean {
    switch (shape) {
      case 0:
        return from === lonely || to === lonely;
      case 1:
        return from === lonely;
      case 2:
        return side.has(from) !== side.has(to);
      default:
        return this.random.chance(0.3);
    }
  }

  /** A machine returns with an empty disk, unless that would destroy the majority. */
  private wipe(): void {
    const { world } = this;
    const site = this.any();
    if (!canLose(world, site)) return;
    const startsAtMs = world.clock.nowMs() + WIPE_AWAY_MS + this.random.exponential(world.settings.awayMsMean);
    this.awayUntilMs.set(site, startsAtMs);
    site.crash();
    world.clock.at(startsAtMs, () => {
      // Check again: the majority may need this site by now. If so, it keeps its disk.
      if (!this.faults.isOver && !site.isRunning && canLose(world, site)) {
        world.counts.wipes += 1;
        world.monitors.allowRemoval(site.disk.storeId);
        site.wipe();
      }
      this.start(site);
    });
  }

  /** Changes the address of one machine or of all, or swaps two. */
  private move(): void {
    const { world, random } = this;
    world.counts.moves += 1;
    const moving = random.chance(0.3) ? [...world.sites] : [this.any()];
    const other = this.any();
    const [first] = moving;
    if (moving.length === 1 && first !== undefined && first !== other && random.chance(0.4)) world.swap(first, other);
    else for (const site of moving) world.move(site);
    for (const site of new Set([...moving, other]))
      if (!site.isRunning) world.clock.after(1 + random.exponential(world.settings.awayMsMean), () => this.start(site));
  }

  private remove(): void {
    const leader = this.world.leader();
    const site = this.any();
    if (leader === null || !canLose(this.world, site)) return;
    this.removeSite(leader, site, 'removals', (group) => group.removePeer(site.nodeId));
  }

  /** Replaces a member with a new machine. */
  private replace(): void {
    const { world } = this;
    const leader = world.leader();
    if (leader === null || world.sites.length >= SITES_MAX || strangers(world) + 1 >= world.settings.expect) return;
    const old = this.any();
    const by = world.addSite();
    by.fault = old.fault;
    this.start(by);
    this.removeSite(leader, old, 'replacements', (group) => group.replacePeer(old.nodeId, by.self));
  }

  private removeSite(
    leader: Site,
    { nodeId }: Site,
    count: 'removals' | 'replacements',
    action: (group: RaftGroup) => Promise<void>,
  ): void {
    const { monitors, counts } = this.world;
    leader.perform(async (group) => {
      const storeId = peerNamed(leader.directory, nodeId)?.storeId;
      if (storeId !== undefined) monitors.allowRemoval(storeId);
      await action(group);
      counts[count] += 1;
      if (nodeId !== leader.nodeId && monitors.directoryNow?.peers.some((peer) => peer.storeId === storeId) === true)
        monitors.violate(`the removal of ${nodeId} is confirmed, and it is still a member`);
    });
  }

  /** Replays a captured join request between random sites. */
  private replay(): void {
    const { world, random } = this;
    const request = world.joinRequests[random.nextInt(Math.max(1, world.joinRequests.length))];
    if (request === undefined) return;
    world.counts.replays += 1;
    const from = this.any();
    void sendJoin(from, this.any().httpUrl, request);
  }
}

/** Counts the machines without a group. `expect` of them could found a second one. */
function strangers({ sites }: GroupWorld): number {
  return sites.filter(({ disk }) => disk.clusterId === null).length;
}

/** Whether the intact others are a majority in every configuration that any member may hold. */
function canLose(world: GroupWorld, lost: Site): boolean {
  const { sites, monitors } = world;
  const founded = sites.filter(({ disk }) => disk.clusterId !== null);
  if (founded.length === 0) return true;
  if (lost.disk.clusterId !== null && strangers(world) + 1 >= world.settings.expect) return false;
  const directory = monitors.directoryNow;
  const isWhole = (nodeId: string): boolean => {
    const site = founded.find((other) => other.nodeId === nodeId);
    if (site === undefined || site === lost) return false;
    const known = directory?.peers.find((peer) => peer.nodeId === nodeId);
    return known === undefined || (known.storeId === site.disk.storeId && !known.leaving);
  };
  const configs = founded
    .flatMap(({ disk: { member } }): Configuration[] => [
      member.store.config,
      member.store.configBefore(member.store.lastIndex),
    ])
    .filter(({ voters }) => voters.length > 0);
  // Also count the members that will soon be voters.
  const coming = [
    ...(directory?.peers.map(({ nodeId }) => nodeId) ?? []),
    ...configs.flatMap(({ learners }) => learners),
  ];
  configs.push(
    ...configs.map((config): Configuration => ({ ...config, voters: [...new Set([...config.voters, ...coming])] })),
  );
  return configs.every((config) => haveQuorum(config, isWhole));
}
