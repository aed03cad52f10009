/** Formats the status of the Raft group as text and tables. Pure. */
import type { RaftPeer, RaftStatus } from '@muster/contracts';
import { formatDuration, formatHindrance } from '@muster/explain';
import { countVoters, hindranceOf, type VoterCount } from '@muster/membership';
import type { RaftView } from '../cluster-client/raft-client.js';
import { stateVersionsOf, upgradeAdvice } from './state-version.js';
import { layOutTable, layOutWithin } from './layout.js';
import type { Colours } from './terminal.js';

/** Who counts. A voter that does not answer this command, or says that it takes no part, does not. */
export function votersOf({ best, members }: RaftView): VoterCount {
  const away = members.filter(({ status }) => whyAway(status) !== null || status?.hasQuorum === false);
  return countVoters(
    best,
    away.map(({ peer }) => peer.nodeId),
  );
}

/** What is wrong with the group, most urgent first; empty when nothing is. */
export function problems(view: RaftView): string[] {
  const { answers, leader, best, members } = view;
  const { state, detail } = best;
  const groups = groupsOf(answers);
  if (best.peers.length === 0)
    return [`no group yet: ${best.nodeId} is ${state}${detail === '' ? '' : ` (${detail})`}`];
  const { voters, needed, mayFail } = votersOf(view);
  const answering = members.filter(({ peer, status }) => peer.voter && whyAway(status) === null).length;
  return [
    ...(groups.length > 1
      ? [
          `there are ${groups.length} groups: ${groups.join(', and ')}: each decides for itself. Compare cluster.coordinators and raft.expect of all of them; those that founded one by mistake must start over with an empty data folder`,
        ]
      : []),
    ...(leader === null ? [`nobody leads: ${answering} of ${voters.length} voters answer, ${needed} are needed`] : []),
    ...(leader !== null && !leader.hasQuorum ? [`'${leader.nodeId}' claims to lead but cannot reach a majority`] : []),
    ...members.flatMap(({ peer, status }) => {
      const why = whyAway(status) ?? (leader === null ? null : whyNotCounted(peer, status, leader));
      if (why === null) return [];
      const isLast = leader !== null && mayFail === 0 && peer.voter;
      return [`${peer.nodeId} ${why}${isLast ? ': the quorum is at risk' : ''}`];
    }),
    ...members.flatMap(({ peer, status }) =>
      peer.voter || status === null ? [] : [`${peer.nodeId} has no vote yet: it is catching up`],
    ),
  ];
}

/** Why a member takes no part in the group, according to its own status; null if it does. */
function whyAway(status: RaftStatus | null): string | null {
  if (status === null) return 'does not answer';
  const { state, detail } = status;
  const isAway = state === 'forming' || state === 'joining' || state === 'removed' || state === 'shutdown';
  return isAway ? `is not participating (${detail === '' ? state : detail})` : null;
}

/** Why a member that answers this command does not count; null if it does, or if the whole group has no quorum. */
function whyNotCounted(peer: RaftPeer, status: RaftStatus | null, leader: RaftStatus): string | null {
  if (!leader.hasQuorum) return null;
  const hindrance = hindranceOf(peer, leader) ?? (status?.hasQuorum === false ? { kind: 'no-quorum' } : null);
  if (hindrance === null) return null;
  return hindrance.kind === 'behind'
    ? `is ${behind(leader, peer.matchIndex)} entries behind`
    : formatHindrance(hindrance);
}

/** Describes which coordinators are in which group. */
function groupsOf(answers: RaftView['answers']): string[] {
  const groups = new Map<string, string[]>();
  for (const { status } of answers)
    if (typeof status.clusterId === 'string')
      groups.set(status.clusterId, [...(groups.get(status.clusterId) ?? []), status.nodeId]);
  return [...groups].map(([clusterId, nodeIds]) => `${nodeIds.join(', ')} in ${clusterId}`);
}

/** Columns to drop on a narrow terminal. `raft peers` shows the addresses too. */
const DISPENSABLE = ['ADDRESS', 'RTT', 'TERM'];

/** `width`: count of characters, null for any. */
export function describeRaft(
  view: RaftView,
  { bold, dim, green, red, yellow }: Colours,
  width: number | null = null,
): string[] {
  const { leader, best, members } = view;
  const wrong = problems(view);
  const versions = stateVersionsOf(view);
  const advice = upgradeAdvice(versions);
  const verdict =
    wrong.length === 0 ? green('healthy') : leader === null ? red('has no quorum') : yellow('needs attention');
  const fact = (name: string, value: string): string => `  ${dim(name.padEnd(9))}${value}`;
  const { voters, needed, mayFail } = votersOf(view);
  const rows = members.map(({ peer, status }) => [
    peer.nodeId,
    status === null ? red('no answer') : status.state === 'leader' ? bold(status.state) : status.state,
    peer.voter ? 'yes' : 'no',
    String(status?.term ?? '–'),
    String(status?.appliedIndex ?? '–'),
    leader === null || peer.nodeId === leader.nodeId ? '–' : String(behind(leader, peer.matchIndex)),
    peer.silentMs === null ? '–' : formatDuration(peer.silentMs),
    peer.rttMs === null ? '–' : `${peer.rttMs.toFixed(1)} ms`,
    peer.httpUrl,
  ]);
  const columns = [
    { title: 'COORDINATOR' },
    { title: 'STATE' },
    { title: 'VOTE' },
    ...['TERM', 'APPLIED', 'BEHIND', 'SILENT', 'RTT'].map((title) => ({ title, align: 'right' as const })),
    { title: 'ADDRESS' },
  ];
  const [titles = '', ...lines] = layOutWithin(width, columns, rows, DISPENSABLE);
  return [
    `${bold(`Raft group of ${best.cluster}`)}  ${verdict}`,
    fact('leader', leader === null ? red('none') : `${leader.nodeId}, term ${leader.term}`),
    fact('log', `committed up to ${best.commitIndex}, last entry ${best.lastIndex}, snapshot at ${best.snapshotIndex}`),
    fact(
      'voters',
      voters.length === 0
        ? '–'
        : voters.length < 3
          ? `${voters.length}: none may fail`
          : `${voters.length}: ${needed} have to agree, ${mayFail === 0 ? 'none' : mayFail} may fail`,
    ),
    ...(best.clusterId === null ? [] : [fact('id', best.clusterId)]),
    fact('state', `version ${versions.stateVersion}${advice === null ? '' : `; ${advice}`}`),
    ...wrong.map((line) => fact('!', yellow(line))),
    ...(rows.length === 0 ? [] : ['', dim(titles), ...lines]),
  ];
}

export function describePeers({ best, members }: RaftView, { dim }: Colours): string[] {
  const columns = [
    { title: 'COORDINATOR' },
    { title: 'VOTE' },
    { title: 'HTTP' },
    { title: 'RAFT' },
    { title: 'STORE' },
  ];
  const [titles = '', ...lines] = layOutTable(
    columns,
    members.map(({ peer }) => [peer.nodeId, peer.voter ? 'yes' : 'no', peer.httpUrl, peer.raftUrl, peer.storeId]),
  );
  return members.length === 0 ? [dim(`no members yet: ${best.nodeId} is ${best.state}`)] : [dim(titles), ...lines];
}

const behind = ({ lastIndex }: RaftStatus, matchIndex: number | null): number =>
  matchIndex === null ? 0 : Math.max(0, lastIndex - matchIndex);
