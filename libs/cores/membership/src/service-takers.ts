/**
 * The only answer to "who takes requests". Router, client, discovery, history, diagnosis, page and command line read it.
 *
 * Each member has a tier, and the best tier that has a member takes all requests of the service. So the answer for one
 * member depends on the others: if all are drained, they go on taking requests. A caller may avoid a member by the
 * outcomes of its own requests, which is no part of this answer.
 */
import type { Brake, MemberMark, MemberRecord, MemberStatus } from '@muster/contracts';

/** The fields of a member that decide whether it takes requests. */
export interface Standing extends Pick<MemberRecord, 'status'> {
  readonly marks: readonly MemberMark[];
  readonly failing?: { readonly isOut: boolean; readonly isTotal?: boolean } | undefined;
  readonly addressTakenBy?: string | undefined;
  readonly excluded?: object | undefined;
}

export interface PossibleTaker extends Standing, Pick<MemberRecord, 'nodeId'> {
  /** May be left out if all members are of one service. */
  readonly service?: string;
  /** Null for a member without an HTTP server. May be left out if all members have an address. */
  readonly httpUrl?: string | null;
  readonly tags?: Readonly<Record<string, string>>;
}

/**
 * The order of preference: the first tier that has a member gets the request.
 *
 * `braked`: so many are silent that the coordinators withhold verdicts; the outcomes of the caller's requests decide.
 * `ejected`: routable, but the caller's connections failed. `failing` is out by its mark; if a shared dependency takes
 * out every member, they are still tried. `leaving` (also draining), `cordoned` and `damped` are known to run.
 * `down` is tried only by a caller whose view is stale.
 */
export const TIERS = [
  'routable',
  'braked',
  'ejected',
  'failing',
  'leaving',
  'cordoned',
  'damped',
  'suspect',
  'down',
] as const;
export type Tier = (typeof TIERS)[number];

/** The members that take requests, in the given order. The members may be of several services. */
export function takersOf<M extends PossibleTaker>(
  members: readonly M[],
  brakes: readonly Pick<Brake, 'nodeIds'>[] = [],
): M[] {
  const braked = new Set(brakes.flatMap(({ nodeIds }) => nodeIds));
  const bestRanks = new Map<string, number>();
  const ranked = members.flatMap((member) => {
    const [tier, protocol] = [tierOf(member, braked.has(member.nodeId)), protocolOf(member)];
    if (tier === null || tier === 'down') return [];
    // Nobody sends requests to a worker, so nobody falls back on one.
    if (protocol === 'none' && tier !== 'routable' && tier !== 'braked') return [];
    const [pool, rank] = [`${protocol} ${member.service}`, TIERS.indexOf(tier)];
    bestRanks.set(pool, Math.min(rank, bestRanks.get(pool) ?? rank));
    return [{ member, pool, rank }];
  });
  return ranked.filter(({ pool, rank }) => rank === bestRanks.get(pool)).map(({ member }) => member);
}

/** The members that take requests and can answer them. A service is up while it has one. */
export const servingOf = <M extends PossibleTaker>(
  members: readonly M[],
  brakes?: Parameters<typeof takersOf>[1],
): M[] => takersOf(members, brakes).filter(canAnswer);

/** True if the member takes requests whatever becomes of the others. */
export const isInRotation = (member: Standing): boolean => tierOf(member) === 'routable';

/** False for a member that is silent, is shutting down, or fails nearly all that it gets. */
export const canAnswer = ({ status, failing }: Standing): boolean => isRunning(status) && failing?.isTotal !== true;

const isRunning = (status: MemberStatus): boolean =>
  status === 'HEALTHY' || status === 'DEGRADED' || status === 'JOINING';

/** Members of one service that have the same key take requests, and answer them, at the same times. */
export const standingKeyOf = (member: PossibleTaker): string =>
  `${protocolOf(member)} ${tierOf(member)} ${canAnswer(member)}`;

/** Members stand in for each other only if callers reach them in the same way. */
function protocolOf({ httpUrl, tags }: PossibleTaker): 'http' | 'rpc' | 'none' {
  if (httpUrl !== null) return 'http';
  return tags?.['rpc-url'] === undefined ? 'none' : 'rpc';
}

/**
 * Null for a member that never gets a request: it has left, is excluded, or its address leads to another service.
 * `isBraked`: a brake protects it from being declared dead.
 */
export function tierOf(member: Standing, isBraked = false): Exclude<Tier, 'ejected'> | null {
  const { status, marks, failing } = member;
  if (member.excluded !== undefined || hasLostAddress(member)) return null;
  switch (status) {
    case 'HEALTHY':
    case 'DEGRADED':
    case 'JOINING':
      return tierOfMarks(marks) ?? (failing?.isOut === true ? 'failing' : 'routable');
    case 'LEAVING':
      return tierOfMarks(marks) ?? 'leaving';
    case 'SUSPECT':
      return isBraked && marks.length === 0 ? 'braked' : 'suspect';
    case 'DOWN':
      return 'down';
    case 'LEFT':
      return null;
  }
}

/** The status counts too, because an older gateway that keeps the members leaves the field on one that has recovered. */
const hasLostAddress = ({ status, addressTakenBy }: Standing): boolean =>
  addressTakenBy !== undefined && (status === 'SUSPECT' || status === 'DOWN' || status === 'LEAVING');

/** Of several marks the worst counts. */
function tierOfMarks(marks: readonly MemberMark[]): 'leaving' | 'cordoned' | 'damped' | null {
  if (marks.includes('damped')) return 'damped';
  if (marks.includes('cordoned')) return 'cordoned';
  return marks.includes('draining') ? 'leaving' : null;
}
