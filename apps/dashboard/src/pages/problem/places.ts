/** The pages that show more of a problem. Pure. */
import type { Problem } from '@muster/contracts';
import { queryFor } from '../../data/filter.js';
import { groupLink, logsLink, serviceLink } from '../../data/links.js';

export type Place = readonly [href: string, text: string];

export function placesOf({ key, kafka, nodeIds, service, openedAtUnixMs: aroundUnixMs }: Problem): Place[] {
  // A script is no member, and its output goes to no log of the cluster.
  if (key.startsWith('script/')) return placesOfKey(key);
  if (key.startsWith('dependency/')) return placesOfKey(key);
  const [nodeId] = nodeIds;
  const isOfMembers = /^(service|group|job)\//.test(key);
  const logs: Place =
    isOfMembers && nodeId !== undefined
      ? [logsLink({ nodeId, aroundUnixMs }), `The log of ${nodeId} when it began`]
      : [logsLink({ ...(service === undefined ? {} : { service }), aroundUnixMs }), 'The log when it began'];
  // The cause of the trouble of a service or a job is most often in the log of its member.
  return /^(service|job)\//.test(key) && nodeId !== undefined
    ? [logs, ...placesOfKey(key)]
    : [...placesOfKey(key, kafka), logs];
}

export function placesOfKey(key: string, kafka?: string): Place[] {
  const [, kind, name = ''] = /^(\w+)\/(.+)$/s.exec(key) ?? [];
  const events = (of: Parameters<typeof queryFor>[0]): Place => [`/events${queryFor(of)}`, 'What happened before'];
  if (kind === 'service') return [[serviceLink(name), `The service ${name}`], events({ service: name })];
  if (kind === 'dependency') return [['/topology', 'The topology']];
  if (kind === 'group') return [[groupLink(name, kafka), `The partitions of ${name}`]];
  if (kind === 'job' || kind === 'script') return [['/leases', 'The leases']];
  if (kind === 'zone')
    return [[`/members${queryFor({ zone: name })}`, `The members of ${name}`], events({ zone: name })];
  if (kind === 'kafka' || key === 'cluster/bus') return [['/groups', 'The consumer groups']];
  return key === 'cluster/majority' ? [['/coordinators', 'The coordinators']] : [['/', 'The overview'], events({})];
}
