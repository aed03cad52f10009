/** Messages are sent to a pattern or queue. The members that subscribe to it show which service they are for. */
import { isServing } from '@muster/explain';
import { DESTINATION, type Member } from './addresses.js';
import type { Report, ReportsView } from './view.js';

export const destinationsOf = (report: Report | undefined): string[] =>
  (report?.subscriptions.match(/.{6}/g) ?? []).map((digest) => `${DESTINATION}://${digest}`);

export interface Receivers {
  /** By the URL of a destination. */
  readonly ofDestination: ReadonlyMap<string, string>;
  /** By `tcp://HOST:PORT`, for messages that pass no broker. */
  readonly ofPeer: ReadonlyMap<string, string>;
}

/** Where several services have one pattern, it belongs to the only one that is in trouble, or else to none. */
export function receiversAmong(members: readonly Member[], reports: ReportsView): Receivers {
  const subscribers = new Map<string, Set<string>>();
  const [seen, well, present] = [new Set<string>(), new Set<string>(), new Set<string>()];
  const peers = new Map<string, string>();
  for (const member of members) {
    const { service } = member;
    const report = reports.of(member);
    for (const { to, peer } of report?.calls ?? []) if (peer !== undefined) peers.set(to, `tcp://${peer}`);
    if (!report?.subscriptions) continue;
    if (member.status !== 'LEFT') present.add(service);
    if (isServing(member) && report.routes.length + report.waiting.length === 0) well.add(service);
    if (seen.has(service + report.subscriptions)) continue;
    seen.add(service + report.subscriptions);
    for (const url of destinationsOf(report))
      subscribers.set(url, (subscribers.get(url) ?? new Set<string>()).add(service));
  }
  const [ofDestination, ofPeer] = [new Map<string, string>(), new Map<string, string>()];
  for (const [url, all] of subscribers) {
    const staying = [...all].filter((one) => present.has(one));
    const [service] =
      [[...all], staying, staying.filter((one) => !well.has(one))].find(({ length }) => length === 1) ?? [];
    if (service === undefined) continue;
    ofDestination.set(url, service);
    const peer = peers.get(url);
    if (peer !== undefined) ofPeer.set(peer, service);
  }
  return { ofDestination, ofPeer };
}
