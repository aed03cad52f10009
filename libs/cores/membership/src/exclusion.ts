/** The only rule on which listed members get no requests and no discovery answers, and why. */
import type { Exclusion, MemberRecord, ViaTag } from '@muster/contracts';
import { afterNaming, isStray, type ServiceEnvironment } from './environments.js';
import type { ForeignAddress, TokenState } from './member.js';
import { environmentIn } from './origin.js';
import { asAnnounced, markAsTeams } from './own-services.js';

/** The state version from which members are excluded. */
export const EXCLUSIONS_FROM = 6;

const ADDRESS_LENGTH_MAX = 200;

/** What a token vouches for. A process that changes any of it must show its token again. */
export type Identity = Pick<MemberRecord, 'incarnation' | 'service' | 'httpUrl' | 'tags'>;

type Judged = Pick<MemberRecord, 'service' | 'tags'>;

/** Undefined for a member that is not excluded. The environment comes first, because it also withholds leases. */
export function exclusionOf(
  { service, tags }: Judged,
  environment: ServiceEnvironment | undefined,
  token?: TokenState,
  foreignAddress?: ForeignAddress,
): Exclusion | undefined {
  const name = environmentIn(tags);
  // A member whose name would replace the environment of its service lacks nothing but its token.
  const lacksOnlyToken = token === 'missing' && !isStray(name, afterNaming(environment, name));
  if (environment !== undefined && isStray(name, environment) && !lacksOnlyToken) {
    const own =
      environment.name === null ? `the members of ${service} name none` : `${service} is in ${environment.name}`;
    const detail = `it names the environment ${name}, and ${own}`;
    return { cause: 'environment', detail, ...(environment.name !== null && { environment: environment.name }) };
  }
  if (token === 'missing') return { cause: 'token', detail: `it has shown no valid token for ${service}` };
  return (
    foreignAddress && { cause: 'address', detail: formatForeignAddress({ service }, foreignAddress), ...foreignAddress }
  );
}

/** The address is cut, so that the longest names still fit into a record. */
export function formatForeignAddress(
  { service }: Pick<Judged, 'service'>,
  { address, answeredBy }: ForeignAddress,
): string {
  const other =
    answeredBy.service === service ? `environment ${answeredBy.environment}` : `service ${answeredBy.service}`;
  return `${answeredBy.nodeId} of the ${other} has answered at its address ${address.slice(-ADDRESS_LENGTH_MAX)}`;
}

/** Ignores what the cluster itself adds to the name and the tags of a member. */
export function isSameIdentity(a: Identity, b: Identity): boolean {
  if (a.incarnation !== b.incarnation || a.httpUrl !== b.httpUrl) return false;
  return isSameName(a, b) || isSameName(markAsTeams(asAnnounced(a)), markAsTeams(asAnnounced(b)));
}

/** The way by which a member reports is no part of its name: it keeps its requests while it moves to another. */
const VIA_TAG: ViaTag = 'muster-via';
const listNamingTags = ({ tags }: Judged): string[] => Object.keys(tags).filter((name) => name !== VIA_TAG);

function isSameName(a: Judged, b: Judged): boolean {
  const names = listNamingTags(a);
  return (
    a.service === b.service &&
    names.length === listNamingTags(b).length &&
    names.every((name) => a.tags[name] === b.tags[name])
  );
}
