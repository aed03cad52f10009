/**
 * Names the parties that a problem can blame.
 *
 * These names are identifiers, although they read like text. Stored silences hold a hash of them, and programs receive
 * them in the field `cause`. They must therefore stay as they are when messages are reworded.
 */
import { formatNames, formatZone, plain } from '@muster/explain';
import { chooseCallNouns } from '@muster/report-texts';
import {
  type Address,
  formatAddressName,
  type Destination,
  findProductName,
  type Rollout,
  type Target,
} from '@muster/reports';
import { listServiceNames, type Watched } from '../input/facts.js';
import { NO_ZONE, type Trait } from '../topology/members.js';
import type { Suspect } from './verdict.js';

export const DNS_SUSPECT: Suspect = { kind: 'dependency', name: 'DNS', product: 'DNS' };

export const MUSTER_SUSPECT: Suspect = { kind: 'muster', name: 'Muster' };

export const blameServer = (address: Address): Suspect => ({
  kind: 'dependency',
  name: formatAddressName(address),
  product: findProductName(address),
});

export const blameTopics = (topics: readonly string[], address: Address): Suspect => ({
  ...blameServer(address),
  name: `the ${topics.length === 1 ? 'topic' : 'topics'} ${formatNames(topics.map(plain))} in ${formatAddressName(address)}`,
});

/** Returns a name such as `the topic orders.get`. */
export function nameDestinations(destinations: readonly Destination[]): string {
  const noun = destinations.every(({ isTopic }) => isTopic) ? 'topic' : 'pattern';
  const names = destinations.map(({ name }) => plain(name)).sort();
  return `the ${noun}${names.length === 1 ? '' : 's'} ${formatNames(names)}`;
}

export const blameDestinations = (destinations: readonly Destination[]): Suspect => ({
  kind: 'dependency',
  name: nameDestinations(destinations),
});

export const blameEgressProxy = (place: string): Suspect => ({
  kind: 'dependency',
  name: `the egress proxy at ${place}`,
  product: 'Proxy',
});

export const blameService = (name: string): Suspect => ({ kind: 'service', name });

export const blameServices = (names: readonly string[]): Suspect => blameService(formatNames(names, 5));

/** Names the last service to which the trouble could be traced, without blaming that service. */
export const blameNobody = (name: string): Suspect => ({ kind: 'unknown', name });

export const blameConnection = (callers: readonly string[], target: Target): Suspect => ({
  kind: 'connection',
  name: `the ${chooseCallNouns(target)[1]} of ${formatNames(callers)} to ${target.name}`,
});

/** Returns true if the suspect is the connection of some callers to this service, as `blameConnection` names it. */
export const isConnectionTo = (suspect: Suspect | undefined, service: string): boolean =>
  suspect?.kind === 'connection' && suspect.name.endsWith(` to ${service}`);

export const blameAbsentMember = (service: string): Suspect => ({
  kind: 'connection',
  name: `a member of ${service} that was away`,
});

/** Returns a name such as `version 2.4.1` or `release 7f9c`. */
export const nameRollout = ({ version, track }: Pick<Rollout, 'version' | 'track'>): string =>
  `${track === undefined ? 'version' : 'release'} ${version}`;

export const blameVersion = (rollout: Rollout, service: string): Suspect => ({
  kind: 'version',
  name: `${nameRollout(rollout)} of ${service}`,
});

/** Returns a name such as `host node-3` or `version 2.4.1`. */
export const nameTrait = (trait: Trait, value: string): string =>
  trait === 'zone' ? formatZone(value) : `${trait} ${value}`;

export const blamePlace = (trait: 'host' | 'zone', value: string): Suspect => ({
  kind: trait,
  name: nameTrait(trait, value),
});

/**
 * Blames a zone only if it has a name. If the lost members belong to all zones or to no zone, it is unknown what they
 * have in common, so nobody is blamed.
 */
export function blameZone(zone: string | null, members: readonly Watched[]): Suspect {
  const name = plain(zone === NO_ZONE ? formatNames(listServiceNames(members), 4) : formatZone(zone));
  return { kind: zone === null || zone === NO_ZONE ? 'unknown' : 'zone', name };
}

export const blameCheck = (check: string): Suspect => ({ kind: 'check', name: `the check ${check}` });

export const blameGroup = (group: string): Suspect => ({ kind: 'group', name: `the consumer group ${group}` });

export const blameEntry = (services: readonly string[]): Suspect => ({
  kind: 'entry',
  name: `the way to ${formatNames(services)}`,
});

export const blameExternalHosts = (service: string): Suspect => ({
  kind: 'external',
  name: `the external hosts of ${service}`,
});
