/** The first line of the page: whether requests are answered, and if not all is well, what is the matter. Pure. */
import type { Brake, Problem, ServiceStatus } from '@muster/contracts';
import {
  asSentence,
  brakeTitle,
  formatCount,
  formatNames,
  formatNumber,
  formatSeconds,
  stateOf,
} from '@muster/explain';
import { findOwnService, isInRotation, servingOf, takersOf } from '@muster/membership';

import type { Member } from '../../live/brief-message.js';
import type { Link } from '../../live/link.js';
import type { Status } from '../../parts/badge.js';
import { shownServicesOf } from '../service/status.js';

export interface Situation {
  readonly members: readonly Member[];
  readonly brakes: readonly Brake[];
  /** Open problems. Members may all be well while their dependency or one of their routes fails. Undefined: not read. */
  readonly problems: readonly Problem[] | undefined;

  readonly hasQuorum: boolean;
  readonly source?: 'gossip' | undefined;
  /** Members that take part in gossip. */
  readonly gossipNodes?: number | undefined;
  /** False where gateways keep the members in a shared backend. */
  readonly hasCoordinators: boolean;
  readonly link: Link;
  /** Age of the displayed data. Milliseconds. */
  readonly ageMs: number;
  readonly nowUnixMs: number;
}

export interface Headline {
  readonly headline: string;
  readonly rest: string;
  readonly lead: string;
}

const NO_MAJORITY = {
  headline: 'The coordinators have no quorum.',
  cause: 'Too few coordinators can reach each other.',
};
const NO_BACKEND = { headline: 'The shared backend is failing.', cause: 'The Gateways page says why.' };

/** Coordinators and gateways are members too, so a new cluster is never empty. */
export const hasNoService = (members: readonly Member[]): boolean =>
  members.every((member) => ['coordinator', 'gateway'].includes(findOwnService(member) ?? ''));

export function headlineOf(situation: Situation): Headline {
  const { members, hasQuorum, link, ageMs, problems } = situation;
  const present = members.filter(({ status }) => status !== 'LEFT');
  if (link.state === 'lost')
    return {
      headline: 'This page has lost its connection to the gateway.',
      rest: '',
      lead: `${link.why === null ? 'The gateway is not responding.' : asSentence(link.why)} What you see is ${formatSeconds(ageMs)} old; the page keeps retrying.`,
    };
  if (!hasQuorum && situation.source === 'gossip') return byGossip(present, situation);
  // Members alone would blame the victims of a fault, or call a cluster well whose routes fail.
  if (hasQuorum && problems === undefined) return { headline: '', rest: '', lead: '' };
  return ofCluster(present, situation);
}

function ofCluster(present: readonly Member[], situation: Situation): Headline {
  const { brakes, hasQuorum, hasCoordinators, ageMs, nowUnixMs } = situation;
  const share = shareOf(present, brakes);
  const undecided = hasCoordinators ? NO_MAJORITY : NO_BACKEND;
  const failed = hasQuorum ? failedServices(present) : [];
  const silent = unanswered(present, brakes).filter((name) => !failed.some((service) => service.name === name));
  const tail = silent.length === 0 ? 'All services are still available.' : '';
  if (hasQuorum && isExplained(situation, silent.length + failed.length > 0)) return besideProblem(present, situation);
  if (silent.length > 0)
    return {
      headline: `No member is available for ${formatNames(silent)}.`,
      rest: hasQuorum ? '' : undecided.headline,
      lead: [incidentOf(present), share].join(' ').trim(),
    };
  const [worst] = failed;
  if (worst !== undefined)
    return {
      headline: `${formatNames(failed.map(({ name }) => name))} ${failed.length === 1 ? 'is' : 'are'} down.`,
      rest: '',
      lead: asSentence(`In ${worst.name}, ${worst.reason}`),
    };
  if (!hasQuorum)
    return {
      headline: undecided.headline,
      rest: 'Requests are still routed.',
      lead: `${undecided.cause} The page and routing use the state from ${formatSeconds(ageMs)} ago.`,
    };
  const [brake] = brakes;
  if (brake !== undefined)
    return {
      headline: brakeTitle(
        brake.zone === 'default' && present.every(({ zone }) => zone === 'default') ? { ...brake, zone: null } : brake,
      ),
      rest: tail,
      lead: 'A shared cause is more likely than separate failures, so none is marked down yet. Check what they share: a host, a network, power, a Kafka broker.',
    };
  const incident = incidentOf(present);
  if (incident !== '') return { headline: incident, rest: tail, lead: share };
  const unknown = present.filter((member) => stateOf(member) === 'unknown').length;
  if (unknown > 0)
    return {
      headline: `The state of ${formatCount(unknown, 'member')} is unknown.`,
      rest: 'Requests are still routed.',
      lead: 'The coordinator is lagging behind their heartbeats.',
    };
  if (situation.problems?.some(({ affected }) => affected !== undefined)) return besideProblem(present, situation);
  if (hasNoService(present))
    return {
      headline: 'No service has joined yet.',
      rest: '',
      lead: 'The cluster is running, and is waiting for the first one.',
    };
  return wellOf(present, share, nowUnixMs);
}

/** Whether the open problems say the worst. The live view is some seconds ahead of them, and may show something worse. */
function isExplained({ problems = [], brakes }: Situation, hasOutage: boolean): boolean {
  const open = problems.filter(({ kind }) => kind !== 'back');
  const critical = open.filter(({ severity }) => severity === 'critical');
  if (critical.length === 0) return open.length > 0 && !hasOutage && brakes.length === 0;
  // The headline for a brake names the same cause, and adds why no member is declared down.
  return hasOutage || brakes.length === 0 || critical.some(({ kind }) => kind !== 'zone' && kind !== 'silence');
}

/** The problem itself follows as a card, so the headline says only what the members add to it. */
function besideProblem(present: readonly Member[], { brakes }: Situation): Headline {
  const silent = unanswered(present, brakes);
  return {
    headline: silent.length > 0 ? `No member is available for ${formatNames(silent)}.` : '',
    rest: present.some(({ status }) => status === 'DOWN' || status === 'SUSPECT') ? incidentOf(present) : '',
    lead: '',
  };
}

/** The badge of the whole cluster. Undefined while the problems have not been read. */
export function statusOf({
  members,
  brakes,
  problems,
  hasQuorum,
  hasCoordinators,
  link,
}: Situation): Status | undefined {
  const present = members.filter(({ status }) => status !== 'LEFT');
  if (link.state === 'lost') return ['unknown', 'offline'];
  if (!hasQuorum) return ['down', hasCoordinators ? 'no quorum' : 'no backend'];
  if (problems === undefined) return undefined;
  const hasOutage = unanswered(present, brakes).length + failedServices(present).length > 0;
  const isCritical = hasOutage || problems.some(({ severity }) => severity === 'critical');
  if (problems.length > 0) return [isCritical ? 'down' : 'degraded', formatCount(problems.length, 'problem')];
  if (hasOutage) return ['down', 'outage'];
  if (incidentOf(present) !== '' || brakes.length > 0) return ['degraded', 'degraded'];
  if (present.some(({ isUnknown }) => isUnknown)) return ['unknown', 'unknown'];
  return hasNoService(present) ? undefined : ['healthy', 'healthy'];
}

function byGossip(present: readonly Member[], { gossipNodes, ageMs }: Situation): Headline {
  const liveCount = present.filter(({ status }) => status !== 'DOWN').length;
  const isAll = gossipNodes !== undefined && gossipNodes >= liveCount;
  const covered =
    gossipNodes === undefined
      ? 'the members that take part in it'
      : `${formatNumber(gossipNodes)} of ${formatCount(liveCount, 'member')}`;
  const effect = isAll
    ? `Requests go to the members that others can reach. Health scores are ${formatSeconds(ageMs)} old.`
    : `For the others, the page and routing use the state from ${formatSeconds(ageMs)} ago.`;
  return {
    headline: NO_MAJORITY.headline,
    rest: isAll ? 'Gossip keeps the members up to date.' : `Gossip covers only ${covered}.`,
    lead: `${incidentOf(present)} ${effect} Start the missing coordinators, or repair the network to them.`.trim(),
  };
}

/** Describes only the worst state, as in `2 members are down.`; empty if there is no problem. */
function incidentOf(members: readonly Member[]): string {
  const count = (state: ReturnType<typeof stateOf>): number => members.filter((one) => stateOf(one) === state).length;
  const [down, suspected, degraded] = [count('down'), count('suspected'), count('degraded')];
  const be = (many: number): string => (many === 1 ? 'is' : 'are');
  if (down > 0) return `${formatCount(down, 'member')} ${be(down)} down.`;
  if (suspected > 0) return `${formatCount(suspected, 'member')} may be down.`;
  return degraded > 0 ? `${formatCount(degraded, 'member')} ${be(degraded)} degraded.` : '';
}

function wellOf(present: readonly Member[], share: string, nowUnixMs: number): Headline {
  const changedAtUnixMs = Math.max(...present.map((member) => member.changedAtUnixMs));
  const serving = takersOf(present).length;
  return {
    headline:
      present.length === 1 ? 'The only member is healthy.' : `All ${formatNumber(present.length)} members are healthy.`,
    rest: '',
    lead:
      serving < present.length
        ? share
        : `All take requests. Nothing has changed for ${formatSeconds(nowUnixMs - changedAtUnixMs)}.`,
  };
}

const shareOf = (present: readonly Member[], brakes: readonly Brake[]): string =>
  `${formatNumber(takersOf(present, brakes).length)} of ${formatCount(present.length, 'member')} take requests.`;

/**
 * Services in which no member serves. Members protected by a brake may well do so. A service whose members
 * are all leaving gracefully is not reported.
 */
function unanswered(present: readonly Member[], brakes: readonly Brake[]): string[] {
  const isProtected = new Set(brakes.flatMap(({ nodeIds }) => nodeIds));
  const services = Map.groupBy(present, ({ service }) => service);
  return [...services]
    .filter(
      ([, own]) => servingOf(own).length === 0 && !own.some((one) => isInRotation(one) || isProtected.has(one.nodeId)),
    )
    .filter(([, own]) => own.some(({ status }) => status !== 'LEAVING'))
    .map(([service]) => service);
}

/** Services that are down although some of their members run, because those are failing. */
function failedServices(present: readonly Member[]): ServiceStatus[] {
  const failing = present.filter((one) => one.failing?.isTotal === true && one.status !== 'SUSPECT');
  const names = new Set(failing.map(({ service }) => service));
  return shownServicesOf(present.filter(({ service }) => names.has(service))).filter(
    ({ state, faultyCount }) => state === 'down' && faultyCount > 0,
  );
}
