/** OffsetFetch version 8 (KIP-709, Kafka 3.0), which kafkajs lacks: the commits of many groups in one request. */
import type { Buffer } from 'node:buffer';
import { compactList, CompactReader, compactText, flexibleRequest, NO_TAGS } from './compact-format.js';

export const OFFSET_FETCH = { apiKey: 9, apiVersion: 8, apiName: 'OffsetFetch' } as const;

export interface TopicOffsets {
  readonly topic: string;
  readonly partitions: readonly {
    readonly partition: number;
    readonly offset: string | number;
    readonly errorCode: number;
  }[];
}

export interface Commits {
  readonly responses: readonly TopicOffsets[];
  readonly errorCode: number;
}

const [ALL_TOPICS, UNSTABLE_TOO] = [0, 0];

export function encodeCommitsRequest(groupIds: readonly string[]): Buffer {
  const groups = groupIds.map((id) => [...compactText(id), ALL_TOPICS, NO_TAGS]);
  return flexibleRequest([...compactList(groups), UNSTABLE_TOO]);
}

export function decodeCommits(bytes: Buffer): Map<string, Commits> {
  const read = new CompactReader(bytes);
  const partitionOf = (): TopicOffsets['partitions'][number] => {
    const partition = read.int32();
    const offset = read.int32() * 2 ** 32 + (read.int32() >>> 0);
    read.int32(); // leader epoch
    read.text(); // metadata
    return { partition, offset, errorCode: read.int16() };
  };
  const topicOf = (): TopicOffsets => ({ topic: read.text(), partitions: read.list(partitionOf) });
  read.skipTags();
  read.int32(); // throttle time
  return new Map(read.list(() => [read.text(), { responses: read.list(topicOf), errorCode: read.int16() }] as const));
}
