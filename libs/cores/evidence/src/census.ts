/**
 * Counts silent members per zone, to find out whether so many are silent at once that the cause is the network or this
 * coordinator. What a brake then forbids is decided by `membership`.
 */
import type { Brake } from '@muster/contracts';
import { isGone, type Member } from '@muster/membership';
import { SILENT_MANY_MIN } from './policy.js';

/** Silent and living members, per zone and together. */
export interface Census {
  readonly zones: ReadonlyMap<string, Count>;
  readonly cluster: Count;
}

export interface Count {
  readonly silent: readonly string[];
  readonly all: number;
}

export function census(members: Iterable<Member>, isSilent: (nodeId: string) => boolean): Census {
  const zones = new Map<string, { silent: string[]; all: number }>();
  const cluster: { silent: string[]; all: number } = { silent: [], all: 0 };
  for (const { record } of members) {
    if (isGone(record.status) || record.status === 'LEAVING') continue;
    const zone = zones.get(record.zone) ?? { silent: [], all: 0 };
    zones.set(record.zone, zone);
    zone.all += 1;
    cluster.all += 1;
    if (!isSilent(record.nodeId)) continue;
    zone.silent.push(record.nodeId);
    cluster.silent.push(record.nodeId);
  }
  return { zones, cluster };
}

export function areTooManySilent({ silent, all }: Count, fraction: number): boolean {
  return fraction < 1 && silent.length >= SILENT_MANY_MIN && silent.length > fraction * all;
}

/**
 * Where a brake is needed for a silent member of that zone: in the zone, if it is the only silent one and there are others
 * to compare it with, otherwise in the cluster. Undefined if none is needed.
 */
export function whereToBrake(
  { zones, cluster }: Census,
  zone: string,
  fraction: number,
): { readonly zone: string | null; readonly count: Count } | undefined {
  const own = zones.get(zone);
  const isOwnMass = own !== undefined && areTooManySilent(own, fraction);
  const isClusterMass = areTooManySilent(cluster, fraction);
  if (isOwnMass && zones.size > 1 && (!isClusterMass || own.silent.length === cluster.silent.length))
    return { zone, count: own };
  return isClusterMass ? { zone: null, count: cluster } : undefined;
}

/** Whether enough of the protected members are back. Members removed despite the brake count as still silent. */
export function mayRelease(
  brake: Brake,
  area: Count,
  { removed, fraction }: { readonly removed: number; readonly fraction: number },
): boolean {
  const covered = new Set(brake.nodeIds);
  let silent = removed;
  for (const nodeId of area.silent) if (covered.has(nodeId)) silent += 1;
  return silent < SILENT_MANY_MIN || silent <= fraction * (area.all + removed);
}
