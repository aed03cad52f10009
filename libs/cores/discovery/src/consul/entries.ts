/**
 * Instances in the format of Consul's HTTP API. Every member is a node of its own, with one service on it that has the
 * node's name as its id. A member that was registered by this API has the id, name, tags and meta that it wrote.
 */
import type { Health, Instance } from '../instance.js';

export interface NodeEntry {
  readonly ID: string;
  readonly Node: string;
  readonly Address: string;
  readonly Datacenter: string;
  readonly TaggedAddresses: Readonly<Record<string, string>>;
  readonly Meta: Readonly<Record<string, string>>;
  readonly CreateIndex: number;
  readonly ModifyIndex: number;
}

export interface ServiceEntry {
  readonly ID: string;
  readonly Service: string;
  readonly Tags: readonly string[];
  readonly Address: string;
  readonly Port: number;
  readonly Meta: Readonly<Record<string, string>>;
  readonly Weights: { readonly Passing: number; readonly Warning: number };
  readonly EnableTagOverride: false;
  readonly CreateIndex: number;
  readonly ModifyIndex: number;
}

export interface CheckEntry {
  readonly Node: string;
  readonly CheckID: string;
  readonly Name: string;
  readonly Status: Health;
  readonly Notes: string;
  readonly Output: string;
  readonly ServiceID: string;
  readonly ServiceName: string;
  readonly ServiceTags: readonly string[];
  readonly Type: string;
  readonly CreateIndex: number;
  readonly ModifyIndex: number;
}

/** Consul's tags are plain strings, so a tag with a value becomes `name=value`. */
export const tagsOf = ({ member }: Instance): readonly string[] =>
  member.checked?.consul?.tags ??
  Object.entries(member.tags).map(([name, value]) => (value === '' ? name : `${name}=${value}`));

const idOf = ({ member }: Instance): string => member.checked?.consul?.id ?? member.nodeId;
const nameOf = ({ member }: Instance): string => member.checked?.consul?.name ?? member.service;
const hostOf = ({ member, address }: Instance): string => address?.host ?? member.checked?.consul?.host ?? '';

const indexes = ({ member }: Instance): { readonly CreateIndex: number; readonly ModifyIndex: number } => ({
  CreateIndex: member.index,
  ModifyIndex: member.index,
});

export function nodeEntry(instance: Instance, datacenter: string): NodeEntry {
  const host = hostOf(instance);
  return {
    ID: '',
    Node: instance.member.nodeId,
    Address: host,
    Datacenter: datacenter,
    TaggedAddresses: { lan: host, wan: host },
    Meta: { zone: instance.member.zone },
    ...indexes(instance),
  };
}

export function serviceEntry(instance: Instance): ServiceEntry {
  const { member, address, weight } = instance;
  return {
    ID: idOf(instance),
    Service: nameOf(instance),
    Tags: tagsOf(instance),
    Address: hostOf(instance),
    Port: address?.port ?? 0,
    Meta: member.checked?.consul?.meta ?? {
      ...member.tags,
      zone: member.zone,
      state: member.status,
      scheme: address?.isSecure === true ? 'https' : 'http',
    },
    Weights: { Passing: weight, Warning: 1 },
    EnableTagOverride: false,
    ...indexes(instance),
  };
}

export function checkEntry(instance: Instance): CheckEntry {
  const { member, health } = instance;
  // Clients recognise maintenance mode by the id or the name of the check.
  const isInMaintenance = member.marks.includes('cordoned');
  const why = member.failing === undefined ? member.reason : `failing: ${member.failing.detail}`;
  return {
    Node: member.nodeId,
    CheckID: isInMaintenance ? `_service_maintenance:${idOf(instance)}` : `muster:${member.nodeId}`,
    Name: isInMaintenance ? 'Service Maintenance Mode' : 'Muster',
    Status: health,
    Notes: '',
    Output: [member.status, ...member.marks, why].join(', '),
    ServiceID: idOf(instance),
    ServiceName: nameOf(instance),
    ServiceTags: tagsOf(instance),
    Type: 'muster',
    ...indexes(instance),
  };
}

/** One line of `/v1/health/service/:name`. */
export const healthEntry = (instance: Instance, datacenter: string): object => ({
  Node: nodeEntry(instance, datacenter),
  Service: serviceEntry(instance),
  Checks: [checkEntry(instance)],
});

/** One line of `/v1/catalog/service/:name`. */
export function catalogEntry(instance: Instance, datacenter: string): object {
  const { Meta: NodeMeta, ...node } = nodeEntry(instance, datacenter);
  const { ID, Service, Tags, Address, Port, Meta, Weights } = serviceEntry(instance);
  return {
    ...node,
    NodeMeta,
    ServiceKind: '',
    ServiceID: ID,
    ServiceName: Service,
    ServiceTags: Tags,
    ServiceAddress: Address,
    ServicePort: Port,
    ServiceMeta: Meta,
    ServiceWeights: Weights,
    ServiceEnableTagOverride: false,
  };
}

/** `/v1/catalog/services`: every service, with the tags that any of its instances has. */
export function catalogServices(instances: readonly Instance[]): Readonly<Record<string, readonly string[]>> {
  const tags = new Map<string, Set<string>>();
  for (const instance of instances) {
    const service = nameOf(instance);
    const all = tags.get(service) ?? new Set();
    for (const tag of tagsOf(instance)) all.add(tag);
    tags.set(service, all);
  }
  return Object.fromEntries([...tags].map(([service, all]) => [service, [...all].toSorted()]));
}

/** The instances that a client has registered: what its own agent would list. */
export const registeredBy = (caller: string, instances: readonly Instance[]): readonly Instance[] =>
  instances.filter(({ member: { checked } }) => checked?.consul?.caller === caller || checked?.consul?.host === caller);

/** The checks that were registered for an instance, with their results, and its maintenance mode. */
export function registeredChecks(instance: Instance): CheckEntry[] {
  const { checked, vitals, marks } = instance.member;
  const entry = checkEntry(instance);
  const checks = (checked?.checks ?? []).flatMap(({ name, id, url }): CheckEntry[] => {
    const { ok = false, critical = true, detail = '' } = vitals?.checks.find((one) => one.name === name) ?? {};
    const Status = ok ? 'passing' : critical ? 'critical' : 'warning';
    const Type = url?.replace(/s?:.*/s, '') ?? 'ttl';
    return id === undefined ? [] : [{ ...entry, CheckID: id, Name: name, Status, Output: detail, Type }];
  });
  return marks.includes('cordoned') ? [...checks, entry] : checks;
}
