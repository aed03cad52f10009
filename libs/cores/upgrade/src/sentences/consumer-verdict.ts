/** Reads and writes the verdicts on consumers in the words of releases up to 2.0. */
import type { ConsumerCrash, ConsumerVerdict, Standstill, TopicPartition } from '@muster/contracts';
import { formatNumber, shorten } from '@muster/wording';
import { keyOf, type Pattern, readBy, readMs, readNumber } from './patterns.js';

const NAME_LENGTH_MAX = 40;
const VERDICT_LENGTH_MAX = 256;

const AT_OFFSET = {
  hanging: 'its handler hangs at offset',
  outlasting: 'its handler outlasts the session timeout, so the group rebalances and repeats offset',
  'not-advancing': 'it does not go on with offset',
  uncommitted: 'the brokers see no commit after offset',
} as const;
const WITHOUT_OFFSET = {
  'not-fetching': 'it has stopped fetching although the brokers answer',
  'not-releasing': 'it does not give the partition up to the member that is to take it',
} as const;
const WITHHELD = '; its owner does not give it up';
const CRASHED = 'has crashed and does not restart';
const NO_CODEC = 'its client has no codec for records that are compressed with';

type Place = Omit<Extract<Standstill, { kind: 'rebalancing' | 'partition-still' | 'partition-withheld' }>, 'kind'>;

const causesAt = (place: Place): readonly Pattern<ConsumerVerdict>[] => [
  [
    /^offset (-?\d+) has failed (\d+) times(?:: (.*))?$/s,
    ([offset, count, error = '']) => ({
      kind: 'failing',
      ...place,
      offset: Number(offset),
      count: Number(count),
      error,
    }),
  ],
  [
    /^it has gone back to offset (-?\d+) (\d+) times$/,
    ([offset, count]) => ({ kind: 'repeating', ...place, offset: Number(offset), count: Number(count), error: '' }),
  ],
  [
    /^(.+) (-?\d+)$/,
    ([phrase, offset]) => {
      const kind = keyOf(AT_OFFSET, phrase);
      return kind && { kind, ...place, offset: Number(offset) };
    },
  ],
  [
    /^(.+)$/,
    ([phrase]) => {
      const kind = keyOf(WITHOUT_OFFSET, phrase);
      return kind && { kind, ...place };
    },
  ],
];

const crashesIn = (group: string): readonly Pattern<ConsumerCrash>[] => [
  [new RegExp(String.raw`^${NO_CODEC} (\w+)$`), ([codec = '']) => ({ kind: 'no-codec', group, codec })],
  [
    /^Kafka returns (\w+)(?: for the topic (\S+))?$/,
    ([code = '', topic]) => ({ kind: 'refused', group, code, ...(topic !== undefined && { topic }) }),
  ],
  [
    /^offset (-?\d+) of partition (\d+) of "(.*?)" has failed: (.*)$/s,
    ([offset, partition, topic = '', error = '']) => ({
      kind: 'crashed',
      group,
      error,
      record: { topic, partition: Number(partition), offset: Number(offset) },
    }),
  ],
  [/^(.*)$/s, ([error = '']) => ({ kind: 'crashed', group, error })],
];

const readPlace = (group: string, topic = '', partition?: string, time?: string, waiting?: string): Place => ({
  group,
  topic,
  partition: Number(partition),
  stillMs: readMs(time),
  waiting: readNumber(waiting),
});

const verdictsIn = (ownGroup: string): readonly Pattern<ConsumerVerdict>[] => [
  [
    /^it holds partition (\d+) of "(.*?)" for group "(.*?)"(?:,| and) has not moved for (\d+ (?:s|min))(?:, and (?:at least )?([\d,]+) records? waits?)?; (.*)$/s,
    ([partition, topic, group = '', time, waiting, cause = '']) =>
      readBy(causesAt(readPlace(group, topic, partition, time, waiting)), cause),
  ],
  [
    new RegExp(`^its consumer of group "(.*?)" ${CRASHED}: (.*)$`, 's'),
    ([group = '', cause = '']) => readBy(crashesIn(group), cause),
  ],
  [
    new RegExp(
      String.raw`^partition (\d+) of "(.*?)": has not moved for (\d+ (?:s|min)), and ([\d,]+) records? waits?(${WITHHELD})?$`,
    ),
    ([partition, topic, time, waiting, withheld]) => ({
      kind: withheld === undefined ? 'partition-still' : 'partition-withheld',
      ...readPlace(ownGroup, topic, partition, time, waiting),
    }),
  ],
  [
    /^partition (\d+) of "(.*?)": the group has been rebalancing for (\d+ (?:s|min))$/,
    ([partition, topic, time]) => ({ kind: 'rebalancing', ...readPlace(ownGroup, topic, partition, time) }),
  ],
];

/** Undefined if the text is no verdict. `group` is for the sentences of brokers, which name none. */
export const readConsumerVerdict = (text: string, group = ''): ConsumerVerdict | undefined =>
  readBy(verdictsIn(group), text);

const quote = (name: string): string => `"${shorten(name, NAME_LENGTH_MAX)}"`;
const writePartition = ({ topic, partition }: TopicPartition): string => `partition ${partition} of ${quote(topic)}`;
const writeTime = (ms: number): string =>
  ms < 120_000 ? `${Math.round(ms / 1000)} s` : `${Math.round(ms / 60_000)} min`;
const writeWaiting = (count: number): string =>
  count === 1 ? '1 record waits' : `${formatNumber(count)} records wait`;

function writeHolding(verdict: Standstill, cause: string): string {
  const { kind, group, stillMs, waiting } = verdict;
  const holds = `it holds ${writePartition(verdict)} for group ${quote(group)}`;
  const still = `has not moved for ${writeTime(stillMs)}`;
  const bound = kind === 'uncommitted' || kind === 'not-releasing' ? '' : 'at least ';
  return `${waiting > 0 ? `${holds}, ${still}, and ${bound}${writeWaiting(waiting)}` : `${holds} and ${still}`}; ${cause}`;
}

function writeCrash(crash: ConsumerCrash): string {
  if (crash.kind === 'no-codec') return `${NO_CODEC} ${crash.codec}`;
  if (crash.kind === 'refused')
    return `Kafka returns ${crash.code}${crash.topic === undefined ? '' : ` for the topic ${crash.topic}`}`;
  const { record, error } = crash;
  return record === undefined ? error : `offset ${record.offset} of ${writePartition(record)} has failed: ${error}`;
}

function writeWhole(verdict: ConsumerVerdict): string {
  switch (verdict.kind) {
    case 'hanging':
    case 'outlasting':
    case 'not-advancing':
    case 'uncommitted':
      return writeHolding(verdict, `${AT_OFFSET[verdict.kind]} ${verdict.offset}`);
    case 'not-fetching':
    case 'not-releasing':
      return writeHolding(verdict, WITHOUT_OFFSET[verdict.kind]);
    case 'failing': {
      const { offset, count, error } = verdict;
      return writeHolding(verdict, `offset ${offset} has failed ${count} times${error === '' ? '' : `: ${error}`}`);
    }
    case 'repeating':
      return writeHolding(verdict, `it has gone back to offset ${verdict.offset} ${verdict.count} times`);
    case 'partition-still':
    case 'partition-withheld': {
      const still = `has not moved for ${writeTime(verdict.stillMs)}, and ${writeWaiting(verdict.waiting)}`;
      return `${writePartition(verdict)}: ${still}${verdict.kind === 'partition-withheld' ? WITHHELD : ''}`;
    }
    case 'rebalancing':
      return `${writePartition(verdict)}: the group has been rebalancing for ${writeTime(verdict.stillMs)}`;
    case 'crashed':
    case 'no-codec':
    case 'refused':
      return `its consumer of group ${quote(verdict.group)} ${CRASHED}: ${writeCrash(verdict)}`;
  }
}

export const writeConsumerVerdict = (verdict: ConsumerVerdict): string =>
  shorten(writeWhole(verdict), VERDICT_LENGTH_MAX);
