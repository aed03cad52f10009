/** Binds callers to members by rendezvous hashing: all gateways agree, and a member that goes moves only its callers. */

export interface Affinity {
  /** Identifies the caller, such as by its address. */
  readonly key: string;
}

export function boundMember<T extends { readonly nodeId: string }>(members: readonly T[], to: Affinity): T | null {
  let best: T | null = null;
  let bestRank = -1;
  for (const member of members) {
    const rank = hash(`${to.key} ${member.nodeId}`);
    if (rank > bestRank) [best, bestRank] = [member, rank];
  }
  return best;
}

/** FNV-1a, mixed once more because node ids often differ in their last letter only. */
export function hash(text: string): number {
  let value = 0x811c9dc5;
  for (let at = 0; at < text.length; at++) value = Math.imul(value ^ text.charCodeAt(at), 0x01000193);
  value = Math.imul(value ^ (value >>> 16), 0x85ebca6b);
  value = Math.imul(value ^ (value >>> 13), 0xc2b2ae35);
  return (value ^ (value >>> 16)) >>> 0;
}
