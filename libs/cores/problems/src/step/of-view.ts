/** Finds problems from the list of members alone. Gateways and the command line do this when no coordinator answers. */
import type { ClusterProblems, ClusterStatus, ConsumerGroup } from '@muster/contracts';
import { removeTrackingFields } from '../state/conditions.js';
import { OPEN_MAX } from '../state/problem-state.js';
import { compareWorstFirst } from '../state/review.js';
import { diagnose } from './diagnose.js';
import { majorityLost } from './finding.js';

export const GRACE_MS_DEFAULT = 60_000;

export interface View {
  readonly status: Pick<ClusterStatus, 'membership' | 'brakes' | 'hasQuorum' | 'ageMs'>;
  readonly groups: readonly ConsumerGroup[];
  readonly nowUnixMs: number;
  /** Holds the name of the gateway or program that has this view. It is null in a cluster without coordinators. */
  readonly seenBy: string | null;
}

export function problemsOfView({ status, groups, nowUnixMs, seenBy }: View): ClusterProblems {
  const { membership, brakes, hasQuorum, ageMs } = status;
  const members = Object.values(membership);
  const facts = { members, brakes, groups, kafkas: [], bus: null, minMembers: {}, graceMs: GRACE_MS_DEFAULT };
  const found = diagnose({ ...facts, nowUnixMs, sinceUnixMs: 0 }, []).found.map((finding) => {
    // The problem of a consumer group begins when its stuck member was marked as failing. Nothing else shows that time,
    // because no problems are stored here.
    const mark = finding.group === undefined ? undefined : membership[finding.nodeIds[0] ?? '']?.failing;
    return { ...removeTrackingFields(finding), openedAtUnixMs: mark?.sinceUnixMs ?? finding.openedAtUnixMs };
  });
  const ofMajority =
    hasQuorum || seenBy === null ? [] : [majorityLost(seenBy, [], Math.max(0, Math.round(nowUnixMs - ageMs)))];
  const problems = [...ofMajority, ...found.sort(compareWorstFirst)];
  return {
    hasQuorum,
    problems: problems.slice(0, OPEN_MAX),
    omittedCount: Math.max(0, problems.length - OPEN_MAX),
    closed: [],
    mutes: [],
    receivers: null,
  };
}
