/**
 * One seeded run of coordinators with empty disks. Invariants must hold during the faults. Afterwards all must belong
 * to one group, know each other's addresses, and commit new entries.
 */
import { membersOf } from '@muster/raft';
import { SeededRandom } from '../seeded-random.js';
import { ANY } from '../simulated-network.js';
import { GroupFaults } from './group-faults.js';
import { drawGroupSettings, type GroupSettings } from './group-settings.js';
import { GroupWorld } from './group-world.js';
import type { Site } from './site.js';
import type { GroupFault } from './types.js';

export interface GroupRun {
  readonly seed: number;
  readonly minutes: number;
  /** Number of founders. Default: drawn from the seed. */
  readonly members?: number;
  readonly settings?: Partial<GroupSettings>;
  /** A planted defect, which the monitors must detect. */
  readonly fault?: GroupFault;
}

export interface GroupRunResult {
  readonly seed: number;
  readonly settings: GroupSettings;
  readonly hash: string;
  readonly violations: readonly string[];
  readonly counts: Readonly<Record<string, number>>;
  readonly rerun: string;
}

/** Time to found, elect, find each other, and complete all joins and removals. */
const SETTLE_MS = 90_000;
const LAG_MAX = 20;

export async function simulateGroup(run: GroupRun): Promise<GroupRunResult> {
  const { seed, minutes, members, fault } = run;
  const random = new SeededRandom(seed);
  const settings = { ...drawGroupSettings(random.fork('settings'), members), ...run.settings };
  const world = new GroupWorld(settings, random, fault ?? null);
  const faults = new GroupFaults(world, random.fork('faults'));
  try {
    world.begin();
    faults.begin();
    await world.clock.settleUntil(minutes * 60_000);
    faults.end();
    await recover(world);
  } catch (error) {
    world.monitors.violate(error instanceof Error ? (error.stack ?? error.message) : String(error));
  }
  const { counts, monitors } = world;
  const { violations } = monitors;
  if (violations.length > 0) violations.push(JSON.stringify(settings));
  const rerun = `npm run simulate -- group --seed ${seed} --minutes ${minutes}${members === undefined ? '' : ` --members ${members}`}`;
  return {
    seed,
    settings,
    hash: world.digest(),
    violations,
    rerun,
    counts: { ...counts, elections: monitors.elections },
  };
}

async function recover(world: GroupWorld): Promise<void> {
  const { clock, sites, network, monitors, counts, settings } = world;
  world.isCalm = true;
  for (const from of sites) for (const to of sites) network.change(from.place, to.place, null);
  network.change(ANY, ANY, { lossRate: 0, delayMsTail: 1, delayMsMax: 50 });
  for (const { disk } of sites) disk.member.isCalm = true;
  await clock.settleUntil(Math.max(clock.nowMs(), ...sites.map(({ disk }) => disk.member.stillUntilMs)) + 1);
  const isRaised = settings.raiseEveryMs !== Infinity;
  for (const site of sites) {
    // In the end all run the new release.
    if (isRaised && site.versionMax === 1) site.crash();
    if (isRaised) site.versionMax = 2;
    site.start();
  }
  const acknowledged = counts.acknowledged;
  const deadlineMs = clock.nowMs() + SETTLE_MS;
  const problems = (): string[] => [
    ...unsettled(world),
    ...(counts.acknowledged > acknowledged ? [] : ['nothing more is agreed on']),
    ...(isRaised && monitors.version === 1 ? ['the state still has version 1'] : []),
  ];
  while (problems().length > 0 && clock.nowMs() < deadlineMs) {
    await clock.settleUntil(clock.nowMs() + 250);
    if (isRaised && monitors.version === 1) world.leader()?.perform((group) => group.upgrade());
  }
  for (const problem of problems())
    monitors.violate(`${problem}, ${(SETTLE_MS / 1000).toFixed(0)} s after the faults ended`);
}

/** Describes how the group still differs from the expected final state. */
function unsettled(world: GroupWorld): string[] {
  const leader = world.leader();
  const config = leader?.disk.member.raft?.config;
  if (leader === null || config === undefined)
    return [
      'nobody leads',
      ...world.sites.map((site) => `${site.nodeId}: ${site.group?.status().detail ?? 'does not run'}`),
    ];
  const {
    directory,
    appliedIndex,
    disk: { clusterId },
  } = leader;
  const problems: string[] = [];
  if (config.outgoing.length > 0 || config.learners.length > 0)
    problems.push(`the configuration is ${JSON.stringify(config)}`);
  const names = world.sites
    .filter(({ disk }) => !directory.tombstones.includes(disk.storeId))
    .map(({ nodeId }) => nodeId);
  for (const stranger of membersOf(config).filter((member) => !names.includes(member)))
    problems.push(`${stranger} has a place and should have none`);
  for (const site of world.sites) {
    const problem = names.includes(site.nodeId) ? problemOf(site, clusterId, appliedIndex) : unawareOfRemoval(site);
    const peer = directory.peers.find(({ nodeId }) => nodeId === site.nodeId);
    if (problem !== null) problems.push(`${site.nodeId} ${problem}`);
    else if (names.includes(site.nodeId) && !config.voters.includes(site.nodeId))
      problems.push(`${site.nodeId} has no vote`);
    else if (
      names.includes(site.nodeId) &&
      (peer?.storeId !== site.disk.storeId ||
        peer.httpUrl !== site.httpUrl ||
        peer.raftUrl !== site.self.raftUrl ||
        peer.leaving)
    )
      problems.push(`of ${site.nodeId} it is agreed ${JSON.stringify(peer)}`);
  }
  return problems;
}

function problemOf({ group, disk, appliedIndex }: Site, clusterId: string | null, index: number): string | null {
  if (disk.clusterId === null) return `belongs to no group: ${group?.status().detail ?? ''}`;
  if (disk.clusterId !== clusterId) return `belongs to ${disk.clusterId}, the leader to ${clusterId}`;
  return index - appliedIndex > LAG_MAX ? `has applied ${appliedIndex} of ${index}` : null;
}

/** A removed member must learn of its removal. */
function unawareOfRemoval({ group, disk }: Site): string | null {
  return disk.clusterId === null || group?.status().state === 'removed' ? null : 'does not know that it was removed';
}
