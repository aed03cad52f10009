/**
 * Summarises the problems of many members, worst first: one row per brake, per lost zone, and per problem shared within
 * a service.
 */
import type { Brake, MemberStatusView } from '@muster/contracts';
import {
  asSentence,
  formatCount,
  formatNumber,
  formatReason,
  formatSeconds,
  formatSymptoms,
  formatZone,
  reasonOf,
} from '@muster/wording';
import { briefly, type Listed, type State, stateOf, STATES, symptomOf } from './brief.js';
import { causeOf } from './cause.js';

export type ListedMember = Listed & Pick<MemberStatusView, 'nodeId' | 'service' | 'zone'>;

/** One line in the list of incidents. */
export interface IncidentRow {
  /** Stays the same while the incident lasts. */
  readonly key: string;
  /** One member, several of one service, or a zone. */
  readonly of: 'member' | 'service' | 'zone';
  readonly state: State;
  /** `billing-4`, `6 × search`, `zone-b`. */
  readonly name: string;
  readonly sentence: string;
  /** When the first of the members entered this state. Milliseconds since 1970. */
  readonly sinceUnixMs: number;
  readonly members: readonly ListedMember[];
}

const UNHEALTHY: readonly State[] = ['down', 'suspected', 'degraded'];
/** Smaller zones are never summarised in one row. */
const ZONE_MEMBERS_MIN = 3;

export function incidentRows(
  members: readonly ListedMember[],
  brakes: readonly Brake[],
  nowUnixMs: number,
): IncidentRow[] {
  const rows: IncidentRow[] = [];
  const covered = new Set<string>();
  const add = (row: IncidentRow): void => {
    rows.push(row);
    for (const { nodeId } of row.members) covered.add(nodeId);
  };
  for (const brake of brakes) {
    const protectedIds = new Set(brake.nodeIds);
    const own = members.filter(({ nodeId }) => protectedIds.has(nodeId) && !covered.has(nodeId));
    if (own.length > 0) add(brakeRow(brake, own));
  }
  for (const row of lostZones(
    members.filter(({ nodeId }) => !covered.has(nodeId)),
    members,
  ))
    add(row);
  const alike = Map.groupBy(
    members.filter((member) => !covered.has(member.nodeId) && UNHEALTHY.includes(stateOf(member))),
    (member) => `${stateOf(member)} ${kindOf(member)} ${member.service}`,
  );
  for (const [key, group] of alike) rows.push(groupRow(key, group, nowUnixMs));
  return rows.toSorted(
    (a, b) =>
      STATES.indexOf(a.state) - STATES.indexOf(b.state) || b.sinceUnixMs - a.sinceUnixMs || (a.key < b.key ? -1 : 1),
  );
}

/** The key for grouping members by problem. It excludes measured values. */
function kindOf(member: ListedMember): string {
  const symptom = stateOf(member) === 'degraded' ? symptomOf(member) : null;
  if (symptom !== null) return symptom.kind === 'check' ? `check ${symptom.name}` : symptom.kind;
  const reason = reasonOf(member);
  const { kind } = causeOf(reason);
  return kind === 'other' || kind === 'ordered' ? formatReason(reason) : kind;
}

function groupRow(key: string, members: readonly ListedMember[], nowUnixMs: number): IncidentRow {
  const [first] = members;
  if (first === undefined) throw new Error('a group has at least one member');
  const common = { key, state: stateOf(first), sinceUnixMs: sinceOf(members), members };
  if (members.length === 1) return { ...common, of: 'member', name: first.nodeId, sentence: briefly(first, nowUnixMs) };
  return {
    ...common,
    of: 'service',
    name: `${formatNumber(members.length)} × ${first.service}`,
    sentence: together(members, nowUnixMs),
  };
}

const sinceOf = (members: readonly ListedMember[]): number =>
  Math.min(...members.map(({ changedAtUnixMs }) => changedAtUnixMs));

/** `briefly` for several that share their symptom. */
export function together(members: readonly ListedMember[], nowUnixMs: number): string {
  const [first] = members;
  if (first === undefined) return '';
  const cause = causeOf(reasonOf(first));
  const isDown = stateOf(first) === 'down';
  if (stateOf(first) === 'degraded') {
    if (cause.kind === 'unserved') return 'Requests do not reach them: gateways cannot connect.';
    const symptoms = members.map(symptomOf).filter((symptom) => symptom !== null);
    return symptoms.length === 0
      ? 'They are degraded and get fewer requests.'
      : `${asSentence(formatSymptoms(symptoms))} They get fewer requests.`;
  }
  switch (cause.kind) {
    case 'ended':
      return isDown
        ? 'Their processes have ended: their hosts are up and refuse connections.'
        : 'Connections to them are refused.';
    case 'frozen':
      return isDown
        ? 'Their processes were unresponsive for too long.'
        : 'Their processes exist but are not responding.';
    case 'silent':
    case 'lossy':
      return isDown
        ? 'They are unreachable.'
        : `They have sent no heartbeat for up to ${formatSeconds(cause.kind === 'silent' ? cause.forMs + nowUnixMs - sinceOf(members) : nowUnixMs - sinceOf(members))}, and are being probed.`;
    case 'unserved':
    case 'score':
    case 'ordered':
    case 'other':
      return briefly(first, nowUnixMs);
  }
}

function lostZones(members: readonly ListedMember[], all: readonly ListedMember[]): IncidentRow[] {
  const zones = Map.groupBy(
    all.filter(({ status }) => status !== 'LEFT'),
    ({ zone }) => zone,
  );
  if (zones.size < 2) return [];
  return [...zones].flatMap(([zone, own]) => {
    const lost = members.filter((member) => member.zone === zone && isLost(member));
    if (zone === 'default' || own.length < ZONE_MEMBERS_MIN || lost.length < own.length) return [];
    const isDown = lost.every(({ status }) => status === 'DOWN');
    return [
      {
        key: `zone ${zone}`,
        of: 'zone',
        state: isDown ? 'down' : 'suspected',
        name: zone,
        sentence: zoneLost(zone, lost.length, isDown),
        sinceUnixMs: sinceOf(lost),
        members: lost,
      } as const,
    ];
  });
}

const isLost = ({ status }: ListedMember): boolean => status === 'DOWN' || status === 'SUSPECT';

/** A zone of which nobody responds. */
const zoneLost = (zone: string, count: number, isDown: boolean): string =>
  `All ${formatCount(count, 'member')} of ${formatZone(zone)} ${isDown ? 'are down' : 'have stopped sending heartbeats'}: check what they share, such as a network, power or a host.`;

function brakeRow(brake: Brake, members: readonly ListedMember[]): IncidentRow {
  return {
    key: `brake ${brake.zone ?? ''}`,
    of: 'zone',
    state: 'suspected',
    name: brake.zone === 'default' ? 'many members' : (brake.zone ?? 'many zones'),
    sentence: `${brakeTitle(brake)} ${BRAKE_MEANING}`,
    sinceUnixMs: brake.sinceUnixMs,
    members,
  };
}

/** `35 of 40 members of zone-b stopped sending heartbeats at once.` */
export function brakeTitle({ zone, reasonFacts, nodeIds }: Pick<Brake, 'zone' | 'reasonFacts' | 'nodeIds'>): string {
  const protectedOnes = nodeIds.length === 0 ? 'Many members' : formatCount(nodeIds.length, 'member');
  const who =
    reasonFacts?.kind === 'mass-silence'
      ? `${formatNumber(reasonFacts.silent)} of ${formatCount(reasonFacts.members, 'member')}`
      : protectedOnes;
  return `${who} of ${formatZone(zone)} stopped sending heartbeats at once.`;
}

const BRAKE_MEANING =
  'That looks like a network fault between them and the coordinators, so none of them is marked down for missing heartbeats alone.';

/** Explains a brake: what it protects, until when, and what to check. `clock` formats a time of day. */
export function brakeSentences(
  brake: Pick<Brake, 'zone' | 'reasonFacts' | 'nodeIds' | 'holdsUntilUnixMs'>,
  { nowUnixMs, clock }: { readonly nowUnixMs: number; readonly clock: (unixMs: number) => string },
): string[] {
  const isHolding = brake.holdsUntilUnixMs > nowUnixMs;
  return [
    brakeTitle(brake),
    BRAKE_MEANING,
    isHolding
      ? `This lasts until they are back, or until ${clock(brake.holdsUntilUnixMs)}; then those that still send no heartbeats are marked down one by one.`
      : 'Those that still send no heartbeats are now marked down one by one.',
    'Check what they share: a network, a rack, power, or a Kafka broker.',
  ];
}
