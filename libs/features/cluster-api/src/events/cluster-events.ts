/** Converts changes to CloudEvents. An event keeps its id when it is published again. Pure. */
import {
  type Brake,
  type BrakeEventType,
  type ClusterEvent,
  EVENT_NODES_MAX,
  MEMBER_UPDATED,
  memberEventType,
} from '@muster/contracts';
import type { Change, OfServices } from '@muster/membership';

type BrakeChange = Extract<Change, { kind: 'brake' }>;

export interface EventOrigin {
  /** Name of the cluster. */
  readonly name: string;
  /** Identifies the group of coordinators, since a refounded one restarts its indexes. Null if there is none. */
  readonly founding: string | null;
}

/** Null for a forgotten member, which produces no event. */
export function clusterEvent({ name, founding }: EventOrigin, change: Change): ClusterEvent | null {
  const source = `/muster/${name}${founding === null ? '' : `/${founding}`}`;
  const head = { specversion: '1.0', id: eventId(name, change), source } as const;
  const body = { time: new Date(change.atUnixMs).toISOString(), datacontenttype: 'application/json' } as const;
  switch (change.kind) {
    case 'transition': {
      const { from, member, silenceMs } = change;
      return {
        ...head,
        type: memberEventType(member.status),
        subject: member.nodeId,
        ...body,
        data: { from, to: member.status, member, silenceMs, ...servicesIn(change) },
      };
    }
    case 'updated': {
      const { member, reason, reasonFacts, isRemoved } = change;
      return {
        ...head,
        type: MEMBER_UPDATED,
        subject: member.nodeId,
        ...body,
        data: {
          from: member.status,
          to: member.status,
          member,
          silenceMs: null,
          update: reason,
          updateFacts: reasonFacts,
          ...(isRemoved && { isRemoved }),
          ...servicesIn(change),
        },
      };
    }
    case 'brake':
      return {
        ...head,
        type: brakeEventType(change),
        subject: subjectOf(change.brake),
        ...body,
        data: brakeData(change),
      };
    case 'removed':
      return null;
  }
}

const servicesIn = ({ services }: OfServices): OfServices => (services === undefined ? {} : { services });

/** A log entry may make several changes. All but the first get their ordinal appended. */
function eventId(cluster: string, { term, index, ordinal }: Change): string {
  return `${cluster}/${term}/${index}${ordinal === 0 ? '' : `/${ordinal}`}`;
}

const brakeEventType = ({ step }: BrakeChange): BrakeEventType => `io.muster.brake.${step}.v1`;

const subjectOf = ({ zone }: Brake): string => (zone === null ? 'cluster' : `zone/${zone}`);

function brakeData({
  brake,
  reason,
  reasonFacts,
  index,
  term,
}: BrakeChange): Extract<ClusterEvent, { type: BrakeEventType }>['data'] {
  // The node ids of a large cluster would not fit into one record, which would block the outbox.
  return {
    brake: { ...brake, nodeIds: brake.nodeIds.slice(0, EVENT_NODES_MAX) },
    nodeCount: brake.nodeIds.length,
    reason,
    reasonFacts,
    index,
    term,
  };
}
