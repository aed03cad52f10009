/** The problems that a gateway finds by itself. Load it on demand: the diagnosis is large, and coordinators usually answer. */
import { redactStored } from '@muster/base';
import { MemberReports } from '@muster/consumption';
import type { ClusterProblems, ClusterStatus } from '@muster/contracts';
import { problemsOfView, redacted } from '@muster/problems';

/** `seenBy`: the name of this gateway; null in a cluster without coordinators. */
export function problemsFrom(status: ClusterStatus, seenBy: string | null): ClusterProblems {
  const groups = new MemberReports(Object.values(status.membership)).merged([]);
  const nowUnixMs = Date.now();
  const answer = problemsOfView({ status, groups, nowUnixMs, seenBy });
  const measuredAtUnixMs = Math.max(0, Math.round(nowUnixMs - status.ageMs));
  const problems = answer.problems.map((problem) => ({ ...redacted(problem, redactStored), measuredAtUnixMs }));
  return { ...answer, problems };
}
