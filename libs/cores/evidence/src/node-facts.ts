/**
 * What one observer knows of one process of a node. One record per node, which `Facts` changes in place because every
 * heartbeat writes to it. All others may only read it.
 */
import type { CheckReading } from '@muster/checks';
import type { Beat, FaultDetail, MemberRecord, Vitals } from '@muster/contracts';
import type { HealthTracker } from '@muster/health-score';
import type { Fault, Profile } from '@muster/membership';
import type { UnreachedBy } from './connection-reports.js';
import type { ProbeHistory } from './probe-history.js';
import type { ResultHistory } from './result-history.js';

export interface NodeFacts {
  readonly nodeId: string;
  readonly incarnation: number;
  readonly health: Pick<HealthTracker, 'grade' | 'score' | 'shown'>;
  /** Highest sequence number; 0 before its first heartbeat. */
  readonly seq: number;
  readonly state: Beat['state'];
  /** A heartbeat has said that it ignores a request to stop. */
  readonly hasIgnoredStop: boolean;
  /** It has sent last words, so it ends by itself. */
  readonly hasReportedExit: boolean;
  /** The incarnation that it has replaced, if a kill of that one was expected; else null. */
  readonly killedIncarnation: number | null;
  readonly profile: Profile;
  /** The agreed record has the same address and tags, as far as that was checked. */
  readonly isProfileAgreed: boolean;
  readonly vitals: Vitals | null;
  /** Which of its last heartbeats were received, see `beat-history.ts`. */
  readonly received: number;
  /** Some of its last heartbeats were lost. */
  readonly isLossy: boolean;
  /** Heartbeats are lost again and again, so a single one is no recovery. */
  readonly isUnsteady: boolean;
  /** Heartbeats that it must deliver without a gap since its last outage; 0 when it is not on probation. */
  readonly probationBeats: number;
  readonly probeHistory: ProbeHistory;
  /** Its last heartbeat was delayed on a direct lane by more than an interval, so it is outdated. */
  readonly isDelayed: boolean;
  readonly lastBeatUnixMs: number;
  /** When its last heartbeat or answer arrived. Gaps in our observation do not move this. */
  readonly aliveAtMs: number;
  /** Gaps in our observation since then. Count. */
  readonly excuses: number;
  /** When its lane was closed, if it can be probed and has shown no life since; else null. */
  readonly hungUpAtMs: number | null;
  /** Our monotonic clock minus its own, as estimated from its last heartbeat. NaN before the first. */
  readonly clockOffsetMs: number;
  readonly joiningBeats: number;
  readonly joiningSinceMs: number;
  /** Since when its signs of life have arrived without interruption. */
  readonly steadySinceMs: number;
  /** When there was last a finding against it, or silence past its deadline. */
  readonly lastFindingAtMs: number;
  /** A stall counts from here at the earliest: a brake ended, or another coordinator had a later heartbeat. */
  readonly stallCountsFromMs: number;
  /** Which gateways cannot connect to it, and the reason if that is held against it. */
  readonly unreachedBy: readonly UnreachedBy[];
  readonly unserved: FaultDetail | null;
  /** Why the node is failing, as of its last heartbeat; null if it is not. */
  readonly fault: Fault | null;
  /** When it was suspected, while it is; Infinity otherwise. */
  readonly suspectedAtMs: number;
  /** The main-loop stall that the node last reported, and when. */
  readonly mainLagMs: number;
  readonly mainLagAtMs: number;
  /** Partition that carries its heartbeats; -1 while that is unknown. */
  readonly partition: number;
  /** A heartbeat of it came through the bus. */
  readonly isOnBus: boolean;
  /** When its last heartbeat came without the bus; -Infinity when none did. */
  readonly directAtMs: number;
  /** It had a direct lane to us, which was closed. */
  readonly hadLane: boolean;
  /** Since when it answers probes while its heartbeats are missing; Infinity when it does not. */
  readonly answeringSinceMs: number;
  /** It has answered a probe before, so a refused connection is evidence. */
  readonly isProbeable: boolean;
  /** It has answered a probe of our own. Otherwise its address may lead elsewhere from here, as behind NAT. */
  readonly hasAnsweredUs: boolean;
  /** Its sequence number when it was proved to be gone; 0 when it was not. */
  readonly crashedSeq: number;
  /** Null for a member that sends heartbeats. For a checked one, `seq` counts the readings in which it answered. */
  readonly reading: CheckReading | null;
}

/** The same record for those who write it: `Facts` and its table of nodes. */
export type WritableFacts = { -readonly [Name in keyof Omit<NodeFacts, 'health'>]: NodeFacts[Name] } & {
  readonly health: HealthTracker;
  /** Null until it reports results. */
  results: ResultHistory | null;
};

export function profileOf({ service, zone, tags, resources, httpUrl, probeUrl }: Profile): Profile {
  return { service, zone, tags, resources, httpUrl, probeUrl };
}

export function isSameProfile(a: Profile, b: Profile): boolean {
  if (a.httpUrl !== b.httpUrl || a.probeUrl !== b.probeUrl || a.zone !== b.zone || a.service !== b.service)
    return false;
  if (a.resources.cores !== b.resources.cores || a.resources.memoryBytes !== b.resources.memoryBytes) return false;
  return a.tags === b.tags || (isWithin(a.tags, b.tags) && isWithin(b.tags, a.tags));
}

/** A supervisor kills a process that does not stop when asked. Such an end is no failure. */
export function isKillExpected({ hasIgnoredStop, hasReportedExit }: NodeFacts): boolean {
  return hasIgnoredStop && !hasReportedExit;
}

export function stateOf(status: MemberRecord['status']): Beat['state'] {
  if (status === 'LEFT') return 'left';
  return status === 'LEAVING' ? 'leaving' : 'running';
}

function isWithin(tags: Profile['tags'], others: Profile['tags']): boolean {
  // Avoids allocating a list of keys, because this runs for every heartbeat.
  for (const name in tags) if (tags[name] !== others[name]) return false;
  return true;
}
