/**
 * Finds who owns a service or a consumer group. An owner is a team in a namespace of Kubernetes. Muster's own routing
 * reads the team, and Alertmanager's routes read either.
 */
import type { Problem } from '@muster/contracts';
import { teamsByService } from '@muster/explain';
import { namespaceIn } from '@muster/membership';
import { buildConsumerGroupKey, extractKeyName, type Facts, type Watched } from '../input/facts.js';
import type { Owner, OwnersByKey } from '../state/problem-state.js';

/** Each owner gets an alert of its own, so the limit bounds the alerts of one problem and the size of its log entry. */
const OWNERS_MAX = 50;
const UNKNOWN_OWNER: Owner = {};

const identify = ({ namespace = '', team = '' }: Owner): string => JSON.stringify([namespace, team]);

export const listDistinctOwners = (owners: readonly Owner[]): Owner[] =>
  [...new Map(owners.map((owner) => [identify(owner), owner])).values()].slice(0, OWNERS_MAX);

/** Lists the owners that are recorded for a key. Without any, the key has one owner of whom nothing is known. */
export const listOwnersOf = (owners: OwnersByKey | undefined, key: string): readonly Owner[] =>
  owners?.[key] ?? [UNKNOWN_OWNER];

/** Combines records of owners. A key of whose owners nothing is known is left out, which keeps the log small. */
export function combineOwners(...records: readonly (OwnersByKey | undefined)[]): OwnersByKey | undefined {
  const isKnown = (owner: Owner): boolean => identify(owner) !== identify(UNKNOWN_OWNER);
  const combined = new Map<string, Owner[]>();
  for (const [key, owners] of records.flatMap((record) => Object.entries(record ?? {})))
    if (owners.some(isKnown)) combined.set(key, listDistinctOwners([...(combined.get(key) ?? []), ...owners]));
  return combined.size === 0 ? undefined : Object.fromEntries(combined);
}

export class Owners {
  private readonly teamByService: ReadonlyMap<string, string>;
  private readonly serviceByNodeId: ReadonlyMap<string, string>;
  private readonly membersByService: ReadonlyMap<string, readonly Watched[]>;

  constructor(private readonly directory: Pick<Facts, 'members' | 'groups'>) {
    this.teamByService = teamsByService(directory.members);
    this.serviceByNodeId = new Map(directory.members.map(({ nodeId, service }) => [nodeId, service]));
    this.membersByService = Map.groupBy(directory.members, ({ service }) => service);
  }

  /** Lists the owners of the service or group with this key. A consumer group belongs to the owners of its consumers. */
  ofSubject(key: string, problem: Problem): Owner[] {
    const services = key.startsWith('service/') ? [extractKeyName(key)] : this.listConsumingServices(key, problem);
    return services.length === 0
      ? [UNKNOWN_OWNER]
      : listDistinctOwners(services.flatMap((name) => this.ofService(name)));
  }

  /** A service has one team, and one owner for each namespace in which it runs. */
  ofService(service: string): Owner[] {
    const team = this.teamByService.get(service);
    const owner = team === undefined ? UNKNOWN_OWNER : { team };
    const namespaces = listNamespaces(this.membersByService.get(service) ?? []);
    return namespaces.length === 0 ? [owner] : namespaces.map((namespace) => ({ namespace, ...owner }));
  }

  listServicesOf(nodeIds: readonly string[]): string[] {
    return [...new Set(nodeIds.flatMap((nodeId) => this.serviceByNodeId.get(nodeId) ?? []))];
  }

  private listConsumingServices(key: string, problem: Problem): string[] {
    if (!key.startsWith('group/')) return [];
    const consumers = (this.directory.groups ?? []).flatMap((group) =>
      buildConsumerGroupKey(group) === key ? group.members : [],
    );
    return this.listServicesOf([...consumers, ...(key === problem.key ? problem.nodeIds : [])]);
  }
}

/**
 * Lists the namespaces in which a service runs. An excluded member does not count, because a copy in a test namespace
 * must not attract the alerts of production. Members that have left count only if no others remain.
 */
function listNamespaces(members: readonly Watched[]): string[] {
  const included = members.filter(({ excluded }) => excluded === undefined);
  const present = included.filter(({ status }) => status !== 'LEFT');
  const namespaces = (present.length > 0 ? present : included).flatMap(({ tags }) => namespaceIn(tags)?.trim() || []);
  return [...new Set(namespaces)].sort();
}
