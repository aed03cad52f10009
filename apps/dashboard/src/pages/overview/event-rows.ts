/** Turns recent events into rows. The same change to several members at about the same time is one row. Pure. */
import type { ClusterEvent, MemberStatus, Reason } from '@muster/contracts';
import {
  brakeHappened,
  formatNumber,
  formatZone,
  happened,
  happenedTogether,
  isOrder,
  reasonOf,
  type State,
  stateOf,
  updateOf,
} from '@muster/explain';
import type { Member } from '../../live/brief-message.js';
import type { LiveChange } from '../../data/store.js';

export interface EventRow {
  readonly key: string;
  readonly index: number;
  readonly atUnixMs: number;
  readonly state: State;
  /** The subject: a member, a group of members or a zone. */
  readonly name: string;
  readonly text: string;
  /** Null unless the row is about a single member. */
  readonly nodeId: string | null;
  /** All affected members. */
  readonly nodeIds: readonly string[];
}

interface Change {
  readonly index: number;
  readonly atUnixMs: number;
  readonly from: MemberStatus | null;
  readonly member: Pick<
    Member,
    'nodeId' | 'service' | 'zone' | 'status' | 'marks' | 'reason' | 'reasonFacts' | 'failing'
  >;
  readonly update?: string | undefined;
  readonly updateFacts?: Reason | undefined;
}

/**
 * Merges live and past changes without duplicates. Inputs and result are newest first. `hasMore` means that older
 * events exist, so the last row may be missing members.
 */
export function eventRowsOf(live: readonly LiveChange[], past: readonly ClusterEvent[], hasMore: boolean): EventRow[] {
  const brakes: EventRow[] = [];
  const changes: Change[] = [];
  for (const event of past) {
    const atUnixMs = Date.parse(event.time);
    if ('member' in event.data) {
      const { from, member, update, updateFacts } = event.data;
      changes.push({ index: member.index, atUnixMs, from, member, update, updateFacts });
    } else {
      const { brake, index } = event.data;
      const step = event.type.includes('engaged') ? 'engaged' : event.type.includes('grown') ? 'grown' : 'released';
      brakes.push({
        key: `brake ${index}`,
        index,
        atUnixMs,
        state: step === 'released' ? 'healthy' : 'suspected',
        name: formatZone(brake.zone === 'default' ? null : brake.zone),
        text: brakeHappened(step, brake, reasonOf(event.data)),
        nodeId: null,
        nodeIds: brake.nodeIds,
      });
    }
  }
  const known = changes[0]?.index ?? 0;
  const newer = live.filter((one) => one.kind === 'member' && one.index > known) as Change[];
  const groups: [Change, ...Change[]][] = [];
  for (const change of withoutEchoes([...newer, ...changes])) {
    const group = groups.at(-1);
    if (group !== undefined && isAlike(group, change)) group.push(change);
    else groups.push([change]);
  }
  const rows = groups.map((group) => rowOf(group, hasMore && group === groups.at(-1)));
  return [...rows, ...brakes].toSorted((a, b) => b.index - a.index);
}

/** The mark `failing` comes and goes a moment before the status that follows from it. One row says both. */
function withoutEchoes(newestFirst: readonly Change[]): Change[] {
  const later = new Map<string, Change>();
  return newestFirst.filter((change) => {
    const { nodeId, status, failing } = change.member;
    const next = later.get(nodeId);
    later.set(nodeId, change);
    const update = updateOf(change);
    if (update === undefined || isOrder(update) || next === undefined || next.update !== undefined) return true;
    const follows = failing === undefined ? 'HEALTHY' : 'DEGRADED';
    return !(status !== 'JOINING' && next.member.status === follows && next.atUnixMs - change.atUnixMs < ECHO_MS);
  });
}

const ECHO_MS = 1000;

/** Maximum gap between changes that are grouped as one failure or one start. Milliseconds. */
const TOGETHER_MS = 10_000;

function isAlike(group: readonly [Change, ...Change[]], change: Change): boolean {
  const [first] = group;
  const [state, last] = [stateOf(first.member), group.at(-1) ?? first];
  // One entry may change members in opposite ways, as when a new one takes the port of another.
  if (state !== stateOf(change.member)) return false;
  if (first.index === change.index) return true;
  // Simultaneous failures are grouped only if they share a service or a zone.
  const isOne =
    state === 'healthy' ||
    state === 'joining' ||
    first.member.service === change.member.service ||
    first.member.zone === change.member.zone;
  return (
    isOne &&
    Math.abs(last.atUnixMs - change.atUnixMs) < TOGETHER_MS &&
    (hasSameFacts(first, change) || textOf(first) === textOf(change))
  );
}

/** Much cheaper than making both sentences, which is done for hundreds of changes several times a second. */
const hasSameFacts = (a: Change, b: Change): boolean =>
  a.from === b.from &&
  a.member.status === b.member.status &&
  a.member.reason === b.member.reason &&
  a.update === b.update;

const factsOf = ({ from, member, update, updateFacts }: Change): Parameters<typeof happened>[0] => ({
  from,
  to: member.status,
  reason: member.reason,
  reasonFacts: member.reasonFacts,
  update,
  updateFacts,
});
const textOf = (change: Change): string => happened(factsOf(change));

function rowOf(changes: readonly [Change, ...Change[]], isCut: boolean): EventRow {
  const [first] = changes;
  const { index, atUnixMs, member } = first;
  const nodeIds = [...new Set(changes.map((one) => one.member.nodeId))];
  const common = {
    key: `${index} ${member.nodeId} ${member.status}`,
    index,
    atUnixMs,
    state: stateOf(member),
    nodeIds,
  };
  if (nodeIds.length === 1) return { ...common, name: member.nodeId, nodeId: member.nodeId, text: textOf(first) };
  const text = happenedTogether(factsOf(first));
  const isShared = (part: 'service' | 'zone'): boolean => changes.every((one) => one.member[part] === member[part]);
  const where = isShared('service')
    ? ` of ${member.service}`
    : isShared('zone') && member.zone !== 'default'
      ? ` of ${formatZone(member.zone)}`
      : '';
  return { ...common, name: `${formatNumber(nodeIds.length)}${isCut ? '+' : ''} members${where}`, nodeId: null, text };
}
