/** The pages that show more of a problem. Pure. */
import type { Problem } from '@muster/contracts';
import { queryFor } from '../../data/filter.js';
import { groupLink, logsLink, type LogsPlace, serviceLink, subjectLink } from '../../data/links.js';

export type Place = readonly [href: string, text: string];

/** The records that may explain a problem, the most specific first. */
export function logsOf({ key, nodeIds: [nodeId], service, openedAtUnixMs: aroundUnixMs }: Problem): LogsPlace[] {
  // A script is no member, and its output goes to no log of the cluster.
  if (!/^(service|group|job|check)\//.test(key)) return [];
  return [
    ...(nodeId === undefined ? [] : [{ nodeId, aroundUnixMs }]),
    ...(service === undefined ? [] : [{ service, aroundUnixMs }]),
  ];
}

/** `logs`: the first of `logsOf` that has records. */
export function placesOf({ key, kafka, fault, service }: Problem, logs: LogsPlace | null): Place[] {
  // A scheduled job is listed on the page of its service. Only one under a lease has no fault.
  const isScheduledJob = key.startsWith('job/') && fault === 'job';
  const places = placesOfKey(isScheduledJob ? `service/${service}` : key, kafka);
  if (logs === null) return places;
  const log: Place = [logsLink(logs), `The log of ${logs.nodeId ?? logs.service} when it started`];
  // The cause of the trouble of a service or a job is most often in the log of its member.
  return key.startsWith('group/') ? [...places, log] : [log, ...places];
}

export function placesOfKey(key: string, kafka?: string): Place[] {
  const [, kind, name = ''] = /^(\w+)\/(.+)$/s.exec(key) ?? [];
  const events = (of: Parameters<typeof queryFor>[0]): Place => [`/events${queryFor(of)}`, 'Recent events'];
  if (kind === 'service') return [[serviceLink(name), `The service ${name}`], events({ service: name })];
  if (kind === 'dependency')
    return [
      [subjectLink(key), 'Its callers and figures'],
      ['/topology', 'The topology'],
    ];
  if (kind === 'group') return [[groupLink(name, kafka), `The partitions of ${name}`]];
  if (kind === 'job' || kind === 'script') return [['/leases', 'The leases']];
  if (kind === 'check' || kind === 'host' || key === 'zone/default')
    return [[`/members${queryFor({ states: ['down', 'suspected', 'degraded'] })}`, 'Unhealthy members'], events({})];
  if (kind === 'zone')
    return [[`/members${queryFor({ zone: name })}`, `The members of ${name}`], events({ zone: name })];
  if (kind === 'kafka' || key === 'cluster/bus') return [['/groups', 'The consumer groups']];
  return key === 'cluster/majority' || key === 'cluster/behind'
    ? [['/coordinators', 'The coordinators']]
    : [['/', 'The overview'], events({})];
}
