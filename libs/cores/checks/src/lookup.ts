/**
 * Finds the checked member that a request means. Ids in Consul's API are unique only on one host, so the address of the
 * caller decides. A request that could mean another replica is refused.
 */
import type { Check, RegistrationTarget } from '@muster/contracts';
import type { Member, Membership, Registered } from '@muster/membership';

export type Found =
  /** `check`: the one that the request names. */
  | { readonly kind: 'found'; readonly registered: Registered; readonly check: Check | undefined }
  | { readonly kind: 'unknown' | 'ambiguous'; readonly reason: string };

const NAMED_MAX = 3;

export function findRegistered(target: RegistrationTarget, members: Pick<Membership, 'member' | 'all'>): Found {
  const { nodeId, caller, id, check } = target;
  const checkOf = ({ registration }: Member): Check | undefined =>
    registration?.checks.find((one) => check !== undefined && (nodeId === undefined ? one.id : one.name) === check);
  const isMeant = (member: Member | undefined): member is Member =>
    member?.registration !== undefined && (check === undefined || checkOf(member) !== undefined);
  const named = (nodeId === undefined ? withId(id, members) : [members.member(nodeId)]).filter(isMeant);
  const own = named.filter(
    ({ record: { nodeId: name, checked } }) =>
      name === (nodeId ?? id) || checked?.consul?.caller === caller || checked?.consul?.host === caller,
  );
  const [member, other] = own;
  if (member !== undefined && other === undefined)
    return { kind: 'found', registered: registeredIn(member), check: checkOf(member) };
  const what = check === undefined ? `member '${nodeId ?? id}'` : `check '${check}'`;
  if (other !== undefined)
    return {
      kind: 'ambiguous',
      reason: `${caller} has registered the ${what} for ${namesOf(own)}: give each its own id, or list the proxy between them and the gateway in accounts.proxies`,
    };
  if (named.length === 0) return { kind: 'unknown', reason: `no ${what} is registered` };
  const remedy = check === undefined ? ': give that name as the id to mean it from here' : '';
  return {
    kind: 'unknown',
    reason: `the ${what} was not registered from ${caller}, but as ${namesOf(named)}${remedy}`,
  };
}

function withId(id: string | undefined, members: Pick<Membership, 'all'>): Member[] {
  return [...members.all()].filter(
    ({ record: { nodeId, checked } }) =>
      checked?.consul !== undefined && (id === undefined || checked.consul.id === id || nodeId === id),
  );
}

function registeredIn({ record, registration }: Member): Registered {
  const { nodeId, service, zone, tags, resources, httpUrl, probeUrl, checked } = record;
  if (checked === undefined || registration === undefined) throw new Error(`${nodeId} is no checked member`);
  return { nodeId, profile: { service, zone, tags, resources, httpUrl, probeUrl }, checked, registration };
}

const namesOf = (members: readonly Member[]): string =>
  members
    .slice(0, NAMED_MAX)
    .map(({ record }) => record.nodeId)
    .join(', ') + (members.length > NAMED_MAX ? ` and ${members.length - NAMED_MAX} more` : '');
