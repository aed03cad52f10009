/**
 * An address is not an identity: when a newer member of another service announces the address of a dead member, that
 * address is taken. It stays taken while the newer member lives, or until the old one starts or registers again. It is
 * never taken between services that were alive together at it, as behind a proxy (ADR 041).
 */
import type { MemberRecord } from '@muster/contracts';
import { activeStatusOf, isGone, type Member, type Tenancy } from './member.js';

/** The state version from which coordinators apply the rule. */
export const ADDRESS_RULE_FROM = 5;
/**
 * A process listens before it announces its address, and may answer the checks of its predecessor in between. So a
 * return by checks alone is in doubt for this long. Milliseconds.
 */
export const RETURN_IN_DOUBT_MS = 15_000;
/** A member remembers this many services at its address. With a full list, it shares the address with any. */
export const SHARED_WITH_MAX = 64;

/** A member from before the rule is older than all that came after. */
const UNKNOWN_TENANCY: Tenancy = { sinceMs: 0, sharedWith: [] };
const URL_PARTS = /^(\w+):\/\/(?:[^/?#@]*@)?(\[[^\]]+\]|[^:/?#]+)(?::(\d+))?/;
const DEFAULT_PORTS: Readonly<Record<string, string>> = { http: '80', https: '443' };

export const tenancyOf = (member: Member): Tenancy => member.tenancy ?? UNKNOWN_TENANCY;

/** Each `host:port` at which the member takes requests or messages. */
export const addressesOf = ({ httpUrl, tags }: Pick<MemberRecord, 'httpUrl' | 'tags'>): string[] =>
  [httpUrl, tags['rpc-url']].flatMap((url) => addressOf(url) ?? []);

/** The `host:port` of a URL. */
export function addressOf(url: string | null | undefined): string | undefined {
  const [, scheme = '', host, givenPort] = URL_PARTS.exec(url?.toLowerCase() ?? '') ?? [];
  const port = givenPort ?? DEFAULT_PORTS[scheme];
  return host === undefined || port === undefined ? undefined : `${host}:${port}`;
}

/** Whether any process could pass the member's checks. Heartbeats and reports to a TTL name their sender. */
export const isCheckedByUrl = ({ registration }: Member): boolean =>
  registration?.checks.some(({ url }) => url !== undefined) ?? false;

/** Whether the member is in service, and nobody has taken its address. */
export const isPresent = ({ record }: Member): boolean =>
  activeStatusOf(record.status) !== null && record.addressTakenBy === undefined;

/**
 * Of the members at one address, those that `takerOf` needs: the newest living one of each service, and the newest that
 * is surely alive. Comparing all with all would be slow where many members announce one proxy.
 */
export function representativesOf(members: readonly Member[], nowMs: number): Member[] {
  const living = members
    .filter(({ record }) => !isGone(record.status))
    .sort((member, other) => tenancyOf(member).sinceMs - tenancyOf(other).sinceMs);
  const newestOfEachService = (sorted: readonly Member[]): Iterable<Member> =>
    new Map(sorted.map((member) => [member.record.service, member])).values();
  return [
    ...newestOfEachService(living.filter((member) => isSurelyAlive(member, nowMs))),
    ...newestOfEachService(living),
  ];
}

/** The member that has taken the address of `member`; null if none has. `others` represent that address. */
export function takerOf(member: Member, others: readonly Member[], nowMs: number): Member | null {
  if (!mayBeDead(member, nowMs)) return null;
  let taker: Member | null = null;
  for (const other of others) {
    if (mayShareAddress(member, other)) {
      // The address still leads to the member's own service, or to the proxy in front of it.
      if (isSurelyAlive(other, nowMs)) return null;
    } else if (tenancyOf(other).sinceMs > tenancyOf(taker ?? member).sinceMs) taker = other;
  }
  return taker;
}

const isSurelyAlive = (member: Member, nowMs: number): boolean => isPresent(member) && !mayBeDead(member, nowMs);

function mayBeDead(member: Member, nowMs: number): boolean {
  const { status, addressTakenBy } = member.record;
  if (activeStatusOf(status) === null) return status !== 'LEFT';
  const { returnedAtMs = -Infinity } = tenancyOf(member);
  return isCheckedByUrl(member) && (addressTakenBy !== undefined || nowMs - returnedAtMs < RETURN_IN_DOUBT_MS);
}

const mayShareAddress = (member: Member, other: Member): boolean =>
  member.record.service === other.record.service || hasMet(member, other) || hasMet(other, member);

function hasMet(member: Member, other: Member): boolean {
  const { sharedWith } = tenancyOf(member);
  return sharedWith.length >= SHARED_WITH_MAX || sharedWith.includes(other.record.service);
}
