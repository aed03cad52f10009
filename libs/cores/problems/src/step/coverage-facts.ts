/** Tells the judge of partitions which processes may still consume, and which groups have a problem already. */
import type { CoverageFacts, Reports } from '@muster/reports';
import type { Facts, Watched } from '../input/facts.js';
import type { JudgedProblem } from '../input/past.js';
import { readLossKind } from '../input/reasons.js';
import { isOfUnheldPartitions } from '../symptoms/of-partitions.js';

/** A member that is only silent or frozen may still be in its groups. */
function hasEnded(member: Watched): boolean {
  if (member.status === 'LEFT' || member.isReplaced === true) return true;
  return member.status === 'DOWN' && readLossKind(member) === 'ended';
}

export function collectCoverageFacts(
  { members, groups, nowUnixMs }: Omit<Facts, 'reports'>,
  reports: Reports,
  open: readonly JudgedProblem[],
): CoverageFacts {
  const living = members.filter((member) => !hasEnded(member));
  return {
    processes: living.map((member) => {
      const { nodeId, incarnation, service, httpUrl } = member;
      return { nodeId, incarnation, service, servesHttp: httpUrl !== null, seats: reports.findSeats(member) };
    }),
    unreportedEnds: members
      .filter((member) => hasEnded(member) && reports.findSeats(member) === undefined)
      .map(({ service, httpUrl, changedAtUnixMs }) => ({
        service,
        servesHttp: httpUrl !== null,
        agoMs: nowUnixMs - changedAtUnixMs,
      })),
    groups: groups ?? [],
    openForMs: new Map(
      open
        .filter((problem) => problem.closedAtUnixMs === undefined && isOfUnheldPartitions(problem))
        .map(({ group = '', openedAtUnixMs }) => [group, Math.max(0, nowUnixMs - openedAtUnixMs)]),
    ),
  };
}
