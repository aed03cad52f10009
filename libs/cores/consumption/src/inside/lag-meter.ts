/**
 * Measures the backlog of one consumer, from the end offsets that its client learns anyway. It holds a fixed amount for
 * each partition of the consumer. `BacklogJudge` decides what is worth a warning.
 */
import type { Backlog } from '@muster/contracts';
import { SKEW_TIMES } from '../backlog-policy.js';
import { BacklogGrowth } from './backlog-growth.js';
import { PartitionLag } from './partition-lag.js';
import type { PartitionWork } from './partition-work.js';

/** A consumer is behind from the moment that a record has waited this long. */
const BEHIND_MS = 5000;
/** It is up to date again after this long without such a record. A new fetch alone makes all records look young. */
const CALM_MS = 10_000;

/** The time from falling behind, or from an interruption, until the consumer is up to date again. */
interface Episode {
  readonly sinceMs: number;
  behindAtMs: number;
  isInherited: boolean;
  hasWaited: boolean;
}

export class LagMeter {
  private readonly lags = new Map<PartitionWork, PartitionLag>();
  private readonly growth = new BacklogGrowth();
  private episode: Episode | null = null;
  private handled = 0;
  private nowMs = 0;

  /** The consumer did not read for a reason other than its speed, so it is expected to have a backlog. */
  interrupt(): void {
    const episode = this.fallBehind(0);
    episode.isInherited = true;
    this.growth.reset();
  }

  /** Call it at each poll, before the counts of `held` are reset. `passedMs` is observed time. */
  poll(held: readonly PartitionWork[], passedMs: number): void {
    const nowMs = (this.nowMs += passedMs);
    let [ageMs, readCount] = [0, 0];
    let fullest: PartitionLag | undefined;
    for (const work of held) {
      if (work.isPaused) continue;
      readCount++;
      const lag = this.follow(work);
      if (lag.look(nowMs) && lag.revealed >= (fullest?.revealed ?? 0)) fullest = lag;
      if (work.inHand > 0 || work.handled > 0) ageMs = Math.max(ageMs, lag.timeWork(passedMs, nowMs));
    }
    if (this.lags.size > readCount) this.keepOnly(held);
    if (ageMs >= BEHIND_MS) this.fallBehind(ageMs).hasWaited = true;
    if (this.episode === null) return;
    if (nowMs - this.episode.behindAtMs >= CALM_MS) this.episode = null;
    else if (fullest !== undefined) this.noteSize(fullest.filledUntilMs);
  }

  /** Undefined while the consumer is up to date. */
  read(): Omit<Backlog, 'group'> | undefined {
    const { episode } = this;
    if (episode?.hasWaited !== true || this.lags.size === 0) return undefined;
    const lags = [...this.lags.values()];
    const busiest = lags.reduce((a, b) => (b.busyMs > a.busyMs ? b : a));
    const skew = measureSkew(busiest, lags, episode.sinceMs);
    const { work, waitMs } = skew ? busiest : lags.reduce((a, b) => (b.waitMs > a.waitMs ? b : a));
    const growth = this.growth.read();
    return {
      topic: work.topic,
      partition: work.partition,
      waitMs: Math.round(waitMs),
      records: sum(lags, ({ lag }) => lag),
      forMs: Math.round(this.nowMs - episode.sinceMs),
      ...(episode.isInherited && { isInherited: true }),
      ...(growth && { growth }),
      ...(skew && { skew }),
    };
  }

  private follow(work: PartitionWork): PartitionLag {
    let lag = this.lags.get(work);
    const position = work.offset >= 0 ? work.offset : work.firstOffset;
    const hasGoneBack = lag !== undefined && position < lag.position;
    if (lag === undefined || hasGoneBack) {
      this.lags.set(work, (lag = new PartitionLag(work)));
      this.interrupt();
    }
    // The backlog of a partition that shows its position for the first time was there before, and is no growth.
    if (lag.position < 0 && position >= 0) this.growth.reset();
    if (lag.position >= 0) this.handled += position - lag.position;
    lag.position = position;
    return lag;
  }

  private keepOnly(held: readonly PartitionWork[]): void {
    const read = new Set(held.filter(({ isPaused }) => !isPaused));
    for (const work of this.lags.keys()) if (!read.has(work)) this.lags.delete(work);
  }

  private fallBehind(ageMs: number): Episode {
    if (this.episode === null) {
      this.episode = { sinceMs: this.nowMs - ageMs, behindAtMs: 0, isInherited: false, hasWaited: false };
      for (const lag of this.lags.values()) lag.beginCounting();
      this.growth.reset();
      this.noteSize(this.nowMs);
    }
    this.episode.behindAtMs = this.nowMs;
    return this.episode;
  }

  private noteSize(filledUntilMs: number): void {
    const records = sum([...this.lags.values()], ({ lagAtLook }) => lagAtLook);
    this.growth.note({ atMs: this.nowMs, records, handled: this.handled }, filledUntilMs);
  }
}

const sum = (lags: readonly PartitionLag[], count: (lag: PartitionLag) => number): number =>
  lags.reduce((total, lag) => total + count(lag), 0);

/**
 * Compares what has come to the partitions of one topic, and not what waits in them: a backlog that was spread evenly
 * also ends with one partition, because clients take one after the other.
 */
function measureSkew(busiest: PartitionLag, lags: readonly PartitionLag[], sinceMs: number): Backlog['skew'] {
  const { topic, partition, partitionCount } = busiest.work;
  const others = lags.filter((lag) => lag !== busiest && lag.work.topic === topic);
  const isOnlyPartition = others.length === 0 && partition === 0 && partitionCount <= 1;
  const fromMs = sinceMs - BEHIND_MS;
  const isFarSmaller = ({ arrived, lookedAtMs }: PartitionLag): boolean => {
    if (lookedAtMs <= fromMs) return false;
    // An older look covers less time, so its count is scaled up to the time that the look at the busiest covers.
    const scale = Math.max(1, (busiest.lookedAtMs - fromMs) / (lookedAtMs - fromMs));
    return SKEW_TIMES * scale * arrived < busiest.arrived;
  };
  if (isOnlyPartition || !others.every(isFarSmaller)) return undefined;
  const holdsAll = others.length + 1 === partitionCount;
  return { records: busiest.arrived, ...(holdsAll && { others: sum(others, ({ arrived }) => arrived) }) };
}
