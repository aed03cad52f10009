/**
 * This file decides whether the members of one consumer group have lost partitions to a consumer that Muster does not
 * see. The group is whole while its members hold every partition of their topics. It is judged as one, because a
 * consumer without an agent may hold all of one topic and nothing of another.
 */
import { type Finding, LifeCycle } from '../learning/life-cycle.js';
import { DEPARTURE_MS_MIN, GAP_LASTING_MS, VACANT, WHOLE } from '../policy/partitions.js';
import { HALF_LIFE_MS } from '../policy/slowdowns.js';
import { HARM_ACCEPTED_AFTER_MS } from '../policy/index.js';
import { type Census, type Holder, takeCensus } from './census.js';

/** A coordinator follows this many topics of each group. */
const TOPICS_MAX = 256;

export interface TopicGap {
  readonly topic: string;
  readonly partitions: readonly number[];
  readonly partitionCount: number;
  /** The group usually handles this many records of the topic in each millisecond. */
  readonly usualRate: number;
  /** These services are in the group, and do not subscribe to the topic. */
  readonly bystanders: readonly string[];
}

export interface Gap {
  readonly group: string;
  /** The topic that loses most records comes first. */
  readonly topics: readonly TopicGap[];
  /** The members of these services are in the group. */
  readonly services: readonly string[];
  /** The group usually handles this many records in each millisecond, over all its topics. */
  readonly usualRate: number;
  /** This is the time since the group was last whole. */
  readonly sinceMs: number;
  /** True if the gap has lasted long enough for a problem. */
  readonly isLasting: boolean;
}

/** Holds what was learned about a topic while the group was whole. */
interface UsualTopic {
  readonly partitionCount: number;
  readonly rate: number;
}

/** Assumes that records spread evenly over the partitions, because nobody reports those of a lost partition. */
export const estimateLostRate = ({ usualRate, partitions, partitionCount }: TopicGap): number =>
  (usualRate * partitions.length) / partitionCount;

export class GroupCoverage {
  acceptedAtMs = -Infinity;
  /** This is the time since a member was last in the group. */
  vacantMs = 0;
  private readonly lifeCycle: LifeCycle;
  private usual = new Map<string, UsualTopic>();
  /** A problem that was open before this coordinator led proves that the group has been whole. */
  private isInherited: boolean;
  private wholeMs = 0;
  private sharedMs = 0;
  private gapMs = 0;
  private holders: readonly Holder[] = [];
  /** Until this time, a consumer that has ended may still own partitions, or get some in a rebalance. */
  private reservedUntilMs = -Infinity;
  private found: Pick<Gap, 'topics' | 'services'> | undefined;

  /** `openForMs` is the age of the group's open problem, if it has one. */
  constructor(
    readonly group: string,
    openForMs: number | undefined,
    private readonly onFull: () => void = () => undefined,
  ) {
    this.isInherited = openForMs !== undefined;
    this.lifeCycle = openForMs === undefined ? new LifeCycle() : new LifeCycle('open', openForMs);
  }

  get isOpen(): boolean {
    return this.lifeCycle.isOpen;
  }

  /** An open gap stays as it was last seen while the evidence is incomplete. */
  readGap(): Gap | undefined {
    if (this.found === undefined) return undefined;
    const usualRate = [...this.usual.values()].reduce((sum, { rate }) => sum + rate, 0);
    return { ...this.found, group: this.group, usualRate, sinceMs: this.lifeCycle.lastedMs, isLasting: this.isOpen };
  }

  /** `mayHaveOtherHolder` tells whether a member could be in the group without saying what it holds. */
  advance(holders: readonly Holder[], mayHaveOtherHolder: () => boolean, ms: number, nowMs: number): void {
    this.noteDepartures(holders, nowMs);
    this.vacantMs = holders.length === 0 ? this.vacantMs + ms : 0;
    if (holders.length === 0) {
      // The loss of all consumers is a problem of their service, or is intended.
      this.found = undefined;
      return this.conclude(this.vacantMs < VACANT.openMs ? 'doubtful' : 'explained', ms, nowMs);
    }
    const census = takeCensus(holders, nowMs);
    if (this.isInherited && census.isComplete) this.inherit(census);
    if (census.topics.size === 0) return this.conclude(census.isComplete ? 'explained' : this.doubt(), ms, nowMs);
    const isWhole = [...census.topics.values()].every(({ unheld }) => unheld.length === 0);
    if (isWhole) {
      // The rates of the moment are those of the trouble, if that has only just ended.
      if (!this.isOpen) this.learn(census, ms);
      return this.conclude('usual', ms, nowMs);
    }
    const isCertain = census.isComplete && nowMs >= this.reservedUntilMs && !mayHaveOtherHolder();
    this.conclude(isCertain ? this.judgeGaps(census, ms) : this.doubt(), ms, nowMs);
  }

  private noteDepartures(holders: readonly Holder[], nowMs: number): void {
    // A consumer may have ended just before this leader first saw the group.
    if (this.reservedUntilMs === -Infinity)
      this.reservedUntilMs = nowMs + Math.max(...holders.map(({ seat }) => seat.sessionMs));
    const present = new Map(holders.map(({ nodeId, incarnation }) => [nodeId, incarnation]));
    for (const { nodeId, incarnation, seat } of this.holders)
      if (present.get(nodeId) !== incarnation)
        this.reservedUntilMs = Math.max(this.reservedUntilMs, nowMs + Math.max(DEPARTURE_MS_MIN, seat.sessionMs));
    this.holders = holders;
  }

  private inherit(census: Census): void {
    this.isInherited = false;
    this.usual = new Map(
      Array.from(census.topics, ([topic, { partitionCount }]) => [topic, { partitionCount, rate: 0 }]),
    );
  }

  private learn(census: Census, ms: number): void {
    this.wholeMs += ms;
    const weight = ms / Math.min(this.wholeMs, HALF_LIFE_MS.load);
    if (census.topics.size > TOPICS_MAX) this.onFull();
    const topics = [...census.topics].slice(0, TOPICS_MAX);
    this.usual = new Map(
      topics.map(([topic, { partitionCount, rate }]) => {
        const before = this.usual.get(topic)?.rate ?? rate;
        return [topic, { partitionCount, rate: before + weight * (rate - before) }];
      }),
    );
  }

  private get hasBeenWhole(): boolean {
    const neededMs = Math.min(WHOLE.mostMs, Math.max(WHOLE.leastMs, WHOLE.timesShared * this.sharedMs));
    return this.isOpen || this.wholeMs >= neededMs;
  }

  private doubt(): Finding {
    if (!this.isOpen) this.found = undefined;
    return 'doubtful';
  }

  private judgeGaps(census: Census, ms: number): Finding {
    if (!this.hasBeenWhole) {
      this.wholeMs = 0;
      this.sharedMs += ms;
      return 'usual';
    }
    const gaps = this.listGaps(census);
    if (gaps.length === 0) return 'usual';
    const topics = gaps.filter(({ topic }) => census.topics.get(topic)?.isChanging === false);
    if (topics.length === 0) return this.doubt();
    this.found = {
      topics: topics.sort((a, b) => estimateLostRate(b) - estimateLostRate(a)),
      services: [...new Set(this.holders.map(({ service }) => service))].sort(),
    };
    this.gapMs += ms;
    return this.gapMs >= GAP_LASTING_MS ? 'trouble' : 'doubtful';
  }

  /** Leaves out topics and partitions that were added since the group was whole, because clients notice them late. */
  private listGaps(census: Census): TopicGap[] {
    return [...census.topics].flatMap(([topic, { unheld, partitionCount, bystanders }]): TopicGap | [] => {
      const { partitionCount: knownCount = 0, rate = 0 } = this.usual.get(topic) ?? {};
      const partitions = unheld.filter((partition) => partition < knownCount);
      return partitions.length === 0 ? [] : { topic, partitions, partitionCount, usualRate: rate, bystanders };
    });
  }

  private conclude(finding: Finding, ms: number, nowMs: number): void {
    // The problem of an earlier leader has shown the group to be whole, so a second stranger need not wait for that.
    if (this.isOpen) this.wholeMs = Math.max(this.wholeMs, WHOLE.leastMs);
    const action = this.lifeCycle.advance(finding, ms, HARM_ACCEPTED_AFTER_MS);
    if (action === 'hold') return;
    this.gapMs = 0;
    this.found = undefined;
    if (action !== 'accept') return;
    this.acceptedAtMs = nowMs;
    this.wholeMs = 0;
    this.sharedMs = WHOLE.mostMs;
  }
}
