/** The problems that a reader finds in its view of the members alone, when no coordinator answers. */
import type { ClusterProblems, ClusterStatus, ConsumerGroup } from '@muster/contracts';
import { withoutTracking } from '../state/conditions.js';
import { OPEN_MAX } from '../state/problem-state.js';
import { worstFirst } from '../state/review.js';
import { majorityLost } from '../text/of-muster.js';
import { diagnose } from './diagnose.js';

export const GRACE_MS_DEFAULT = 60_000;

export interface View {
  readonly status: Pick<ClusterStatus, 'membership' | 'brakes' | 'hasQuorum' | 'ageMs'>;
  readonly groups: readonly ConsumerGroup[];
  readonly nowUnixMs: number;
  /** The name of the reader, if the cluster has coordinators. */
  readonly seenBy: string | null;
}

export function problemsOfView({ status, groups, nowUnixMs, seenBy }: View): ClusterProblems {
  const { membership, brakes, hasQuorum, ageMs } = status;
  const members = Object.values(membership);
  const facts = { members, brakes, groups, kafkas: [], bus: null, minMembers: {}, graceMs: GRACE_MS_DEFAULT };
  const found = diagnose({ ...facts, nowUnixMs, sinceUnixMs: 0 }, []).found.map((finding) => {
    // Without the problem state, only the mark of a stuck member says since when.
    const mark = finding.group === undefined ? undefined : membership[finding.nodeIds[0] ?? '']?.failing;
    return { ...withoutTracking(finding), openedAtUnixMs: mark?.sinceUnixMs ?? finding.openedAtUnixMs };
  });
  const alone =
    hasQuorum || seenBy === null ? [] : [majorityLost(seenBy, [], Math.max(0, Math.round(nowUnixMs - ageMs)))];
  const problems = [...alone, ...found.sort(worstFirst)];
  return {
    hasQuorum,
    problems: problems.slice(0, OPEN_MAX),
    omittedCount: Math.max(0, problems.length - OPEN_MAX),
    closed: [],
    mutes: [],
    receivers: null,
  };
}
