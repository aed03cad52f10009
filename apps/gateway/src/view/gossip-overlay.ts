/**
 * What gossip adds to the last agreed view while no coordinator can decide. Pure.
 *
 * Gossip gives no verdicts. A member that it lost is SUSPECT, never DOWN, and still gets requests when no other member
 * can take them. An incarnation that the coordinators ended stays ended, and operator actions stay in force.
 */
import { isLive, type MemberStatusView, memberStatusViewSchema } from '@muster/contracts';
import type { Rumour } from '@muster/gossip-node';
import {
  afterNaming,
  environmentIn,
  exclusionOf,
  likeliestEnvironment,
  type ServiceEnvironment,
} from '@muster/membership';
import { reasonFields } from '@muster/wording';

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
      return { ...changed, failing: undefined, status: 'LEFT', ...reasonFields({ kind: 'gossip', news: 'leaves' }) };
    case 'failed':
      return { ...changed, status: 'SUSPECT', ...reasonFields({ kind: 'gossip', news: 'unreachable' }) };
    case 'alive':
      if (rumour.isDraining && !member.marks.includes('draining'))
        return { ...member, marks: [...member.marks, 'draining' as const].toSorted() };
      return isNewBoot ? member : null;
  }
}

/**
 * Applies the rule on exclusions to the members that only gossip knows. Gossip carries no token, so where tokens are
 * required it brings back only a member that had shown one, with the same service and address.
 */
export function withExclusions(
  rumoured: readonly MemberStatusView[],
  agreed: readonly MemberStatusView[],
  needsTokens: boolean,
): MemberStatusView[] {
  const known = new Map(agreed.map((member) => [member.nodeId, member]));
  const agreedOf = Map.groupBy(agreed, ({ service }) => service);
  return rumoured.map((member) => {
    const { nodeId, incarnation, service, httpUrl, tags } = member;
    const before = known.get(nodeId);
    if (before?.incarnation === incarnation) return member;
    const isBack = before?.service === service && before.httpUrl === httpUrl && before.excluded?.cause !== 'token';
    const environment =
      environmentAmong(agreedOf.get(service) ?? []) ??
      likeliestEnvironment(rumoured.filter((other) => other.service === service));
    const token = needsTokens && !isBack ? 'missing' : undefined;
    // Nobody asks an address while the coordinators are away, so what they have found there stands for a new process.
    const ofAddress = before?.httpUrl === httpUrl && before.excluded?.cause === 'address' ? before.excluded : undefined;
    const excluded = exclusionOf(member, afterNaming(environment, environmentIn(tags)), token) ?? ofAddress;
    return excluded === undefined ? member : { ...member, excluded };
  });
}

/** The environment of a service as its agreed members show it; undefined if they do not. */
function environmentAmong(members: readonly MemberStatusView[]): ServiceEnvironment | undefined {
  const stray = members.find(({ excluded }) => excluded?.cause === 'environment');
  const included = members.filter(({ excluded }) => excluded === undefined);
  const named = included.filter(({ tags }) => environmentIn(tags) !== undefined);
  if (stray === undefined && included.length === 0) return undefined;
  const name = stray === undefined ? likeliestEnvironment(named).name : (stray.excluded?.environment ?? null);
  // A gateway cannot tell whether an operator chose the name, so it replaces none.
  return name === null ? { name } : { name, isChosen: true };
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
    ...reasonFields({ kind: 'gossip', news: 'runs' }),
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
