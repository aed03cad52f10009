/** The agent's sliding window and streak of one route or target, fed with the counts of a step. */
import { type CallReport, TRAFFIC_WINDOW_MS } from '@muster/contracts';
import type { SeededRandom } from '../seeded-random.js';
import type { Period } from './calendar.js';
import type { Failure } from './services.js';

interface Counts {
  good: number;
  failed: number;
  slow: number;
  ms: number;
  failure: Failure | undefined;
}

const SECONDS = TRAFFIC_WINDOW_MS / 1000;
const OLD_SECONDS = 4;
const noCounts = (): Counts => ({ good: 0, failed: 0, slow: 0, ms: 0, failure: undefined });

export class Window {
  failedTotal = 0;
  private added = noCounts();
  private readonly buckets: (Counts & Period)[] = [];
  private streak = 0;
  private streakAt = 0;
  private failedAt = 0;
  private latest: Failure | undefined;

  constructor(
    private readonly random: SeededRandom,
    public usedAt: number,
  ) {}

  add(count: number, sumMs: number, failure?: Failure, isSlow = false): void {
    const { added } = this;
    added.ms += sumMs;
    if (failure === undefined) {
      added.good += count;
      if (isSlow) added.slow += count;
      return;
    }
    if (count >= added.failed) added.failure = failure;
    added.failed += count;
  }

  /** Ends a step. Its results came in random order, at random times. */
  close(step: Period): Omit<CallReport, 'to'> {
    const { buckets } = this;
    const now = step.until;
    if (this.added.good + this.added.failed > 0) this.place(step);
    while ((buckets[0]?.until ?? now) <= now - SECONDS) buckets.shift();
    const sum = noCounts();
    let most = 1;
    for (const one of buckets) {
      if (one.from < now - SECONDS) this.cut(one, now - SECONDS);
      sum.good += one.good;
      sum.failed += one.failed;
      sum.slow += one.slow;
      sum.ms += one.ms;
      if (one.failed >= most) [most, sum.failure] = [one.failed, one.failure];
    }
    const { failed, failure = this.latest } = sum;
    const { streak } = this;
    const n = sum.good + failed;
    const figures: Omit<CallReport, 'to'> = { n, ms: n && Math.ceil(sum.ms / n) };
    if (sum.slow > 0) figures.slow = sum.slow;
    if (n > 0 && now - this.usedAt >= OLD_SECONDS) figures.old = true;
    if (failure === undefined || failed + streak === 0) return figures;
    const streakMs = streak && Math.round(1000 * (now - this.streakAt));
    figures.failures = { failed, streak, streakMs, lastMs: Math.round(1000 * (now - this.failedAt)), ...failure };
    return figures;
  }

  private place({ from, until }: Period): void {
    const { good, failed, slow, ms, failure } = this.added;
    const { random } = this;
    const lastOf = (count: number): number =>
      count === 0 ? from : from + (until - from) * random.next() ** (1 / count);
    const [goodAt, failedAt] = [lastOf(good), lastOf(failed)];
    this.added = noCounts();
    this.usedAt = Math.max(goodAt, failedAt);
    if (good > 0) {
      this.streak = 0;
      this.buckets.push({ good, failed: 0, slow, ms: (ms * good) / (good + failed), failure, from, until: goodAt });
    }
    if (failed === 0) return;
    this.buckets.push({
      good: 0,
      failed,
      slow: 0,
      ms: (ms * failed) / (good + failed),
      failure,
      from,
      until: failedAt,
    });
    this.buckets.sort((a, b) => a.until - b.until);
    [this.failedAt, this.latest] = [failedAt, failure];
    this.failedTotal += failed;
    if (failedAt < goodAt) return;
    const trailing = 1 + random.binomial(failed - 1, (failedAt - goodAt) / (failedAt - from));
    if (this.streak === 0) this.streakAt = goodAt + (failedAt - goodAt) / trailing;
    this.streak += trailing;
  }

  /** Drops the results before that time. A bucket ends with its last result, which stays. */
  private cut(bucket: Counts & { from: number; until: number }, from: number): void {
    const field = bucket.good > 0 ? 'good' : 'failed';
    const kept = 1 + this.random.binomial(bucket[field] - 1, (bucket.until - from) / (bucket.until - bucket.from));
    bucket.ms *= kept / bucket[field];
    bucket.slow = Math.round((bucket.slow * kept) / bucket[field]);
    bucket[field] = kept;
    bucket.from = from;
  }
}
