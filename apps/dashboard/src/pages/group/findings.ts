/** What the page of a consumer group says, and the order of its partitions. Pure. */
import type { ConsumerGroup, ConsumerVerdict, GroupPartition } from '@muster/contracts';
import {
  asSentence,
  errorOfVerdict,
  formatCount,
  formatSeconds,
  formatWithoutError,
  plain,
  type State,
} from '@muster/explain';
import { GROUP_STATUSES } from '../consumers/texts.js';

/** A consumer that stands still. Each part that its verdict does not name is undefined. */
export interface Standstill {
  readonly nodeId: string | null;
  readonly reason: string;
  readonly topic: string | undefined;
  readonly partition: number | undefined;
  readonly offset: number | undefined;
  readonly error: string | undefined;
  readonly stillMs: number | undefined;
}

type Place = Partial<Pick<Standstill, 'topic' | 'partition' | 'offset' | 'stillMs'>>;

function placeOf(verdict: ConsumerVerdict | undefined): Place {
  if (verdict?.kind === 'crashed') return verdict.record ?? {};
  return verdict === undefined || verdict.kind === 'no-codec' ? {} : verdict;
}

export function standstillsOf({ reasons = [], partitions = [] }: ConsumerGroup): Standstill[] {
  const all = reasons.map(({ nodeId, reason, reasonFacts: verdict }): Standstill => {
    const { topic, partition, offset = -1, stillMs } = placeOf(verdict);
    const committed = partitions.find((one) => isAt(one, topic, partition))?.offset ?? undefined;
    return {
      nodeId,
      reason: asSentence(plain(verdict === undefined ? reason : formatWithoutError(verdict))),
      topic,
      partition,
      offset: offset < 0 ? committed : offset,
      error: (verdict && plain(errorOfVerdict(verdict))) || undefined,
      stillMs,
    };
  });
  // Entries with an error come first, because they say most about the cause.
  return all.toSorted((a, b) => Number(a.error === undefined) - Number(b.error === undefined));
}

const isAt = (one: GroupPartition, topic?: string, partition?: number): boolean =>
  one.topic === topic && one.partition === partition;

const ORDER = Object.keys(GROUP_STATUSES);

/** Worst first. A member knows of its standstill before the brokers show it, so its report counts. */
export function partitionsOf(group: ConsumerGroup): GroupPartition[] {
  const standstills = standstillsOf(group);
  return (group.partitions ?? [])
    .map((one): GroupPartition =>
      one.state !== 'stuck' && standstills.some(({ topic, partition }) => isAt(one, topic, partition))
        ? { ...one, state: 'stuck', detail: 'its owner reports it' }
        : one,
    )
    .toSorted(
      (a, b) =>
        ORDER.indexOf(a.state) - ORDER.indexOf(b.state) ||
        (b.lagRecords ?? 0) - (a.lagRecords ?? 0) ||
        a.topic.localeCompare(b.topic) ||
        a.partition - b.partition,
    );
}

/** Two Kafkas may have a group of the same name. One that only members report belongs to none. */
export const groupIn = (groups: readonly ConsumerGroup[], kafka: string | null): ConsumerGroup | undefined =>
  groups.find((one) => one.kafka === kafka) ?? groups.find((one) => kafka === null || one.kafka === null);

export function headingOf(one: ConsumerGroup): { status: readonly [State, string]; headline: string; lead: string } {
  const { state, detail, lagRecords, lagSeconds } = one;
  const standstills = standstillsOf(one);

  const age = lagSeconds ? `, the oldest for ${formatSeconds(lagSeconds * 1000)}` : '';
  const lag =
    lagRecords === null
      ? ''
      : `${lagRecords === 0 ? 'No records are waiting' : formatCount(lagRecords, 'record is waiting', 'records are waiting')}${age}.`;
  return {
    status: GROUP_STATUSES[state] ?? GROUP_STATUSES.unknown,
    headline: one.reasons?.some(({ reasonFacts }) => reasonFacts?.kind === 'failing') ? 'A record keeps failing.' : '',
    lead: `${standstills.length > 0 ? '' : asSentence(plain(detail))} ${lag}`.trim(),
  };
}
