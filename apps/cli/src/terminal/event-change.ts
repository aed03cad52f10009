/** Filters cluster events and converts them to timeline changes. Pure. */
import type { ClusterEvent, MemberEvent, ServiceChange } from '@muster/contracts';
import { reasonOf, updateOf } from '@muster/explain';
import { marksOf } from './marks.js';
import type { MembershipChange } from './timeline.js';

export interface EventFilter {
  /** An empty list matches everything, here and in the other fields. */
  readonly nodes: readonly string[];
  readonly services: readonly string[];
  readonly zones: readonly string[];
  /** Upper case. */
  readonly states: readonly string[];
}

/** Avoids the guard of `@muster/contracts`, whose schemas take longer to load than the request takes. */
const isOfMember = (event: ClusterEvent): event is MemberEvent => 'member' in event.data;
const fits = (wanted: readonly string[], value: string): boolean => wanted.length === 0 || wanted.includes(value);

/** Brake events concern a zone or the whole cluster, so a filter by node, service or state excludes them. */
export function isMeant(event: ClusterEvent, { nodes, services, zones, states }: EventFilter): boolean {
  if (!isOfMember(event)) {
    const { zone } = event.data.brake;
    const isNarrow = nodes.length + services.length + states.length > 0;
    return !isNarrow && (zones.length === 0 || (zone !== null && zones.includes(zone)));
  }
  const { to, member } = event.data;
  return fits(nodes, member.nodeId) && fits(services, member.service) && fits(zones, member.zone) && fits(states, to);
}

export function changeOf(event: ClusterEvent): MembershipChange {
  const atUnixMs = Date.parse(event.time);
  if (!isOfMember(event)) {
    const { brake } = event.data;
    const step = event.type.split('.')[3] as Extract<MembershipChange, { kind: 'brake' }>['step'];
    return { ...brake, kind: 'brake', atUnixMs, step, reason: reasonOf(event.data) };
  }
  const { from, to, member } = event.data;
  const [{ nodeId }, reason, update] = [member, reasonOf(member), updateOf(event.data)];
  const marks = marksOf(member);
  if (update === undefined) return { kind: 'status', atUnixMs, nodeId, from, to, reason };
  return {
    kind: 'update',
    atUnixMs,
    nodeId,
    what: marks.length === 0 ? 'changed' : marks.join(', '),
    marks,
    reason: update,
  };
}

/** A new service that serves is left out, because the line of its first member says as much. */
export const serviceChangesOf = (event: ClusterEvent): readonly ServiceChange[] =>
  isOfMember(event) ? (event.data.services ?? []).filter(({ from, to }) => from !== null || to !== 'serving') : [];
