/** Which version the agreed state of the coordinators has, and which it could have. Pure. */
import type { RaftView } from '../cluster-client/raft-client.js';

export interface StateVersions {
  readonly stateVersion: number;
  /** The newest version that any of the coordinators reads. */
  readonly newest: number;
  /** Descriptions of the members that do not support the newest version or do not answer. */
  readonly waitsFor: readonly string[];
}

export function stateVersionsOf({ best, members }: Pick<RaftView, 'best' | 'members'>): StateVersions {
  const { stateVersion = 1, stateVersionMax = 1 } = best;
  const newest = Math.max(stateVersion, stateVersionMax, ...members.map(({ status }) => status?.stateVersionMax ?? 1));
  const waitsFor = members.flatMap(({ peer, status }) => {
    if (status === null) return [`${peer.nodeId}, which does not answer`];
    const { stateVersionMax: versionMax = 1 } = status;
    return versionMax < newest ? [`${peer.nodeId}, which reads up to version ${versionMax}`] : [];
  });
  return { stateVersion, newest, waitsFor };
}

/** What an operator may do about it; null when there is nothing. */
export function upgradeAdvice({ stateVersion, newest, waitsFor }: StateVersions): string | null {
  if (stateVersion === newest) return null;
  return waitsFor.length === 0
    ? `all coordinators read ${newest}: \`muster raft upgrade\` raises it`
    : `version ${newest} waits for ${waitsFor.join(', and ')}`;
}
