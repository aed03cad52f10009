/**
 * Two requests about group members that kafkajs lacks: DescribeGroups version 5 (Kafka 2.4), which identifies static
 * members, and ConsumerGroupDescribe (Kafka 4.0), for groups of KIP-848.
 */
import type { Buffer } from 'node:buffer';
import { compactList, CompactReader, compactText, flexibleRequest } from './compact-format.js';

export const DESCRIBE_CLASSIC = { apiKey: 15, apiVersion: 5, apiName: 'DescribeGroups' } as const;
export const DESCRIBE_CONSUMER = { apiKey: 69, apiVersion: 0, apiName: 'ConsumerGroupDescribe' } as const;

/** Partitions by topic. */
export type Assignment = ReadonlyMap<string, readonly number[]>;

interface Identity {
  readonly memberId: string;
  readonly clientId: string;
  readonly clientHost: string;
  /** Absent if the broker is too old to report it. */
  readonly isStatic?: boolean;
}

export interface ClassicMember extends Identity {
  readonly memberAssignment: Buffer;
}

export interface ConsumerMember extends Identity {
  readonly assignment: Assignment;
  readonly target: Assignment;
  /** The member has not yet confirmed releasing the partitions that the latest assignment revoked. */
  readonly isBehind: boolean;
}

export interface DescribedGroup<Member = ClassicMember | ConsumerMember> {
  readonly errorCode: number;
  readonly groupId: string;
  readonly state: string;
  readonly members: readonly Member[];
  /** Whether we have the Read permission on the group; absent unless the request asked for permissions. */
  readonly mayRead?: boolean | undefined;
}

const READ = 1 << 3;
const RIGHTS_NOT_REQUESTED = -(2 ** 31);
const TOPIC_ID_BYTES = 16;

/** Both requests have the same body. */
export const encodeDescribeRequest = (groupIds: readonly string[], withRights: boolean): Buffer =>
  flexibleRequest([...compactList(groupIds.map(compactText)), Number(withRights)]);

export function decodeClassicGroups(bytes: Buffer): DescribedGroup<ClassicMember>[] {
  const read = answerIn(bytes);
  const memberOf = (): ClassicMember => {
    const [memberId, isStatic, clientId, clientHost] = [read.text(), read.text() !== '', read.text(), read.text()];
    read.bytes(); // subscription
    return { memberId, isStatic, clientId, clientHost, memberAssignment: read.bytes() };
  };
  return read.list(() => {
    const [errorCode, groupId, state] = [read.int16(), read.text(), read.text()];
    read.text(); // protocol type
    read.text(); // assignor
    return { errorCode, groupId, state, members: read.list(memberOf), mayRead: mayReadIn(read.int32()) };
  });
}

export function decodeConsumerGroups(bytes: Buffer): DescribedGroup<ConsumerMember>[] {
  const read = answerIn(bytes);
  const assignmentOf = (): Assignment => {
    const topics = read.list(() => {
      read.skip(TOPIC_ID_BYTES);
      return [read.text(), read.values(() => read.int32())] as const;
    });
    read.skipTags();
    return new Map(topics);
  };
  const memberOf = (assignmentEpoch: number): ConsumerMember => {
    const [memberId, isStatic] = [read.text(), read.text() !== ''];
    read.text(); // rack
    const [isBehind, clientId, clientHost] = [read.int32() < assignmentEpoch, read.text(), read.text()];
    read.values(() => read.text()); // subscribed topics
    read.text(); // subscribed pattern
    return { memberId, isStatic, isBehind, clientId, clientHost, assignment: assignmentOf(), target: assignmentOf() };
  };
  return read.list(() => {
    const errorCode = read.int16();
    read.text(); // error message
    const [groupId, state] = [read.text(), read.text()];
    read.int32(); // group epoch
    const assignmentEpoch = read.int32();
    read.text(); // assignor
    const members = read.list(() => memberOf(assignmentEpoch));
    return { errorCode, groupId, state, members, mayRead: mayReadIn(read.int32()) };
  });
}

function answerIn(bytes: Buffer): CompactReader {
  const read = new CompactReader(bytes);
  read.skipTags();
  read.int32(); // throttle time
  return read;
}

const mayReadIn = (rights: number): boolean | undefined =>
  rights === RIGHTS_NOT_REQUESTED ? undefined : (rights & READ) !== 0;
