/**
 * This file finds the service that receives the messages sent to a destination, which is a message pattern or a queue.
 * A sender reports only the destination, so the receiver is found from the subscriptions that members report.
 */
import type { CallReport } from '@muster/contracts';
import { isInRotation } from '@muster/membership';
import { type Address, addressIn, type Member, type Owner } from './addresses.js';
import { listDestinations } from '../ledger/flows/queues.js';
import type { Report, ReportsView } from '../view.js';

interface Subscriptions {
  readonly servicesByDestination: Map<string, Set<string>>;
  readonly peerByDestination: Map<string, string>;
  /** These services have a subscribing member that has not left. */
  readonly presentServices: Set<string>;
  /**
   * These services have a subscribing member that serves, and reports no requests, messages or jobs that fail or wait.
   */
  readonly healthyServices: Set<string>;
}

/** Lists the URLs of the message patterns and queues to which the reporting member subscribes. */
export const listSubscribedDestinations = (report: Report | undefined): string[] =>
  listDestinations(report?.subscriptions ?? '');

/** True if the member has a handler for the destination, or any Kafka consumer that subscribes to its topic. */
export function isReaderOf({ to, destination }: CallReport, report: Report | undefined): boolean {
  if (listSubscribedDestinations(report).includes(to)) return true;
  const seats = destination?.isTopic ? [...(report?.seats?.byGroup.values() ?? [])] : [];
  return seats.some(({ topics }) => topics.has(destination?.name ?? ''));
}

/**
 * Maps the URL of each pattern or queue to the service that receives its messages. Messages that pass no broker also
 * map `tcp://HOST:PORT`. If no member subscribes to their pattern, the service at that address is their receiver.
 */
export function findReceivers(
  members: readonly Member[],
  reports: ReportsView,
  findOwner: (address: Address) => Owner | null,
): Map<string, string> {
  const subscriptions = collectSubscriptions(members, reports);
  const receivers = new Map<string, string>();
  for (const [url, services] of subscriptions.servicesByDestination) {
    const receiver = chooseReceiver([...services], subscriptions);
    if (receiver === undefined) continue;
    for (const known of [url, subscriptions.peerByDestination.get(url) ?? url]) receivers.set(known, receiver);
  }
  for (const [url, peer] of subscriptions.peerByDestination) {
    const address = addressIn(peer);
    const receiver = receivers.get(url) ?? (address && findOwner(address))?.service ?? receivers.get(peer);
    if (receiver !== undefined) receivers.set(url, receiver);
  }
  return receivers;
}

function collectSubscriptions(members: readonly Member[], reports: ReportsView): Subscriptions {
  const servicesByDestination = new Map<string, Set<string>>();
  const peerByDestination = new Map<string, string>();
  const presentServices = new Set<string>();
  const healthyServices = new Set<string>();
  const parsedLists = new Set<string>();
  const namedTopics = new Map<string, CallReport>();
  for (const member of members) {
    const { service } = member;
    const report = reports.findReport(member);
    for (const call of report?.calls ?? []) {
      if (call.peer !== undefined) peerByDestination.set(call.to, `tcp://${call.peer}`);
      if (call.destination?.isTopic) namedTopics.set(call.to, call);
    }
    if (!report?.subscriptions) continue;
    if (member.status !== 'LEFT') presentServices.add(service);
    if (isInRotation(member) && report.routes.length + report.waiting.length === 0) healthyServices.add(service);
    const list = service + report.subscriptions;
    if (parsedLists.has(list)) continue;
    parsedLists.add(list);
    for (const url of listSubscribedDestinations(report)) {
      servicesByDestination.set(url, (servicesByDestination.get(url) ?? new Set<string>()).add(service));
    }
  }
  // A consumer without a handler of NestJS may answer too. It is known only by the topics in its assignments.
  for (const [url, call] of namedTopics) {
    const readers = servicesByDestination.has(url)
      ? []
      : members.filter((member) => isReaderOf(call, reports.findReport(member)));
    if (readers.length > 0) servicesByDestination.set(url, new Set(readers.map(({ service }) => service)));
  }
  return { servicesByDestination, peerByDestination, presentServices, healthyServices };
}

/**
 * Chooses the receiver among the services that subscribe to one message pattern or queue. If just one of them still has
 * a subscribing member, that service is the receiver. If several have one, and just one of those is in trouble, the
 * troubled service is the receiver. A sole subscriber is always the receiver. Otherwise there is no receiver.
 */
function chooseReceiver(services: readonly string[], subscriptions: Subscriptions): string | undefined {
  if (services.length === 1) return services[0];
  const present = services.filter((service) => subscriptions.presentServices.has(service));
  if (present.length === 1) return present[0];
  const troubled = present.filter((service) => !subscriptions.healthyServices.has(service));
  return troubled.length === 1 ? troubled[0] : undefined;
}
