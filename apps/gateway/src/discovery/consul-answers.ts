/** The answers of the Consul API, by path. */
import {
  catalogEntry,
  catalogServices,
  checkEntry,
  type ConsulQuery,
  healthEntry,
  hostPort,
  type Instance,
  nodeEntry,
  selected,
  serviceEntry,
} from '@muster/discovery';
import type { Catalogue, Listing, Vouched } from './catalogue.js';

/** The whole API is served under each prefix. */
export const CONSUL_PATHS = ['/v1', '/cluster/discovery/consul/v1'] as const;

export interface AnswerParts {
  readonly catalogue: Catalogue;
  readonly self: { readonly nodeId: string; readonly zone: string; readonly version: string };
}

interface Asked {
  readonly listing: Listing;
  readonly query: ConsulQuery;
  /** The `:name` path parameter, or empty. */
  readonly name: string;
}

export interface Answer {
  /** What ends a blocking query: a change of the service in the path, or of any service. */
  readonly waitsFor: 'service' | 'all' | 'nothing';
  readonly body: (asked: Asked) => unknown;
}

export function answersOf({ self, catalogue }: AnswerParts, datacenter: string): Readonly<Record<string, Answer>> {
  const find = ({ listing, query, name }: Asked): readonly Instance[] =>
    selected(
      listing.instances.filter(({ member }) => member.service === name),
      query,
      self,
    );
  const nodeOf = ({ listing, name }: Asked): Instance | undefined =>
    listing.instances.find(({ member }) => member.nodeId === name);
  return {
    '/health/service/:name': {
      waitsFor: 'service',
      body: (asked) => find(asked).map((of) => healthEntry(of, datacenter)),
    },
    '/health/checks/:name': { waitsFor: 'service', body: (asked) => find(asked).map(checkEntry) },
    '/health/state/:name': {
      waitsFor: 'all',
      body: ({ listing, query, name }) =>
        selected(listing.instances, query, self)
          .filter(({ health }) => name === 'any' || health === name)
          .map(checkEntry),
    },
    '/health/node/:name': {
      waitsFor: 'all',
      body: (asked) => [nodeOf(asked)].flatMap((of) => (of ? [checkEntry(of)] : [])),
    },
    '/catalog/service/:name': {
      waitsFor: 'service',
      body: (asked) => find(asked).map((of) => catalogEntry(of, datacenter)),
    },
    '/catalog/services': { waitsFor: 'all', body: ({ listing }) => catalogServices(listing.instances) },
    '/catalog/nodes': {
      waitsFor: 'all',
      body: ({ listing, query }) => selected(listing.instances, query, self).map((of) => nodeEntry(of, datacenter)),
    },
    '/catalog/node/:name': {
      waitsFor: 'all',
      body: (asked) => {
        const of = nodeOf(asked);
        return of ? { Node: nodeEntry(of, datacenter), Services: { [of.member.nodeId]: serviceEntry(of) } } : null;
      },
    },
    '/catalog/datacenters': { waitsFor: 'nothing', body: () => [datacenter] },
    '/status/leader': {
      waitsFor: 'nothing',
      body: ({ listing }) => leaderIn(listing, catalogue.vouched(), self.nodeId),
    },
    '/agent/self': {
      waitsFor: 'nothing',
      body: () => ({
        Config: { Datacenter: datacenter, NodeName: self.nodeId, Server: true, Version: self.version },
        Member: { Name: self.nodeId, Status: 1 },
        Meta: { zone: self.zone },
      }),
    },
  };
}

/** Empty without a quorum. Without coordinators there is no leader, so this gateway names itself. */
function leaderIn({ instances }: Listing, { hasQuorum, leaderId }: Vouched, selfId: string): string {
  if (!hasQuorum) return '';
  const address = instances.find(({ member }) => member.nodeId === (leaderId ?? selfId))?.address;
  return address ? hostPort(address) : (leaderId ?? selfId);
}
