/**
 * What gossip adds to the last agreed view while no coordinator can decide. Pure.
 *
 * Gossip gives no verdicts. A member that it lost is SUSPECT, never DOWN, and still gets requests when no other member
 * can take them. An incarnation that the coordinators ended stays ended, and operator actions stay in force.
 */
import { isLive, type MemberStatusView, memberStatusViewSchema } from '@muster/contracts';
import type { Rumour } from '@muster/gossip-node';

/** Nobody has computed the score of a member that only gossip knows. */
const UNKNOWN_SCORE = 50;

/** The member to show; null if gossip adds nothing or describes an invalid member. */
export function withGossip(agreed: MemberStatusView | null, rumour: Rumour, atUnixMs: number): MemberStatusView | null {
  const isNewBoot = agreed === null || rumour.incarnation > agreed.incarnation;
  const member = isNewBoot ? newcomer(agreed, rumour, atUnixMs) : agreed;
  if (member?.incarnation !== rumour.incarnation || !isLive(member.status)) return null;
  const changed = { ...member, changedAtUnixMs: atUnixMs, next: null, healthScore: 0, healthTerms: [] };
  switch (rumour.is) {
    case 'left':
      return { ...changed, failing: undefined, status: 'LEFT', reason: 'gossip: it said that it leaves' };
    case 'failed':
      return { ...changed, status: 'SUSPECT', reason: 'gossip: other members cannot reach it' };
    case 'alive':
      if (rumour.isDraining && !member.marks.includes('draining'))
        return { ...member, marks: [...member.marks, 'draining' as const].toSorted() };
      return isNewBoot ? member : null;
  }
}

function newcomer(before: MemberStatusView | null, rumour: Rumour, atUnixMs: number): MemberStatusView | null {
  const { nodeId, incarnation, service, zone, tags, resources, httpUrl } = rumour;
  const member: MemberStatusView = {
    nodeId,
    incarnation,
    service,
    zone,
    tags,
    resources,
    httpUrl,
    status: 'JOINING',
    reason: 'gossip: it runs, and no coordinator has admitted it yet',
    probeUrl: null,
    marks: before?.marks.filter((mark) => mark !== 'draining') ?? [],
    changedAtUnixMs: atUnixMs,
    index: before?.index ?? 1,
    term: before?.term ?? 1,
    healthScore: UNKNOWN_SCORE,
    healthTerms: [],
    phiScore: 0,
    lastHeartbeatTime: new Date(atUnixMs).toISOString(),
    vitals: null,
    // The key of gossip is shared by all members, and proves nothing about this one's name or service.
    isAuthenticated: false,
  };
  return memberStatusViewSchema.safeParse(member).data ?? null;
}
