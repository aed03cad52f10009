/** Counts the results of one target or route in a sliding window of ten seconds, in constant memory. */
import type { CallStep, Failures } from '@muster/contracts';
import type { ErrorReader, Failure } from '../failure.js';
import { TRAFFIC_WINDOW_MS } from '../limits.js';

export interface WindowFigures {
  readonly n: number;
  readonly ms: number;
  readonly failures?: Failures;
}

/** A failure in the form in which it may leave the process. */
type Described = Pick<Failures, 'class' | 'code' | 'error' | 'via' | 'at' | 'topic' | 'isRefusal' | 'sentBy'> &
  Pick<Failure, 'step'>;

/** A bucket holds the results of one second. */
interface Bucket {
  readonly second: number;
  count: number;
  failed: number;
  unknown: number;
  sumMs: number;
  /** Counts each kind of failure. Only the first error of a kind is redacted, so that a storm of failures costs little. */
  kinds?: Map<string, { count: number; readonly described: Described }>;
}

const SECONDS = TRAFFIC_WINDOW_MS / 1000;
/** The limit of `topic` in `failuresSchema`. */
const TOPIC_LENGTH_MAX = 256;
const KINDS_PER_SECOND_MAX = 4;

export class ResultWindow {
  /** The time at which the latest result was added. */
  usedAtMs = -Infinity;
  failedTotal = 0;
  /** The number of failures since the last success, including those before the window. */
  streak = 0;
  private readonly buckets: Bucket[] = [];
  private newest: Bucket | undefined;
  /** True if an outcome has been unknown since the latest failure, so that the next failure is not known to be in a row. */
  private isInterrupted = false;
  private streakAtMs = 0;
  private failedAtMs = 0;
  private latestFailure: Described | null = null;

  /** A window without a reader of errors reports only the classes and codes of failures. */
  constructor(
    private readonly errors?: ErrorReader,
    private readonly of: 'work' | 'call' = 'call',
  ) {}

  /** Adds one result, which is a success unless `failure` is given. */
  add(nowMs: number, durationMs: number, failure?: Failure): void {
    const bucket = this.findOrAddBucket(Math.floor(nowMs / 1000));
    this.usedAtMs = nowMs;
    bucket.count += 1;
    bucket.sumMs += Math.max(0, durationMs);
    if (failure === undefined) this.streak = 0;
    else this.addFailure(bucket, failure, nowMs);
  }

  /** Adds a result that is not known. It neither ends a streak of failures nor lets that streak grow. */
  addUnknown(nowMs: number, durationMs: number): void {
    const bucket = this.findOrAddBucket(Math.floor(nowMs / 1000));
    this.usedAtMs = nowMs;
    bucket.count += 1;
    bucket.unknown += 1;
    bucket.sumMs += Math.max(0, durationMs);
    this.isInterrupted = true;
  }

  countUnknownAt(nowMs: number): number {
    return this.listRecent(nowMs).reduce((sum, { unknown }) => sum + unknown, 0);
  }

  figures(nowMs: number): WindowFigures {
    if (this.newest === undefined) return { n: 0, ms: 0 };
    const buckets = this.listRecent(nowMs);
    const sum = (field: 'count' | 'failed' | 'sumMs'): number => buckets.reduce((all, it) => all + it[field], 0);
    const [n, failed] = [sum('count'), sum('failed')];
    const ms = n === 0 ? 0 : Number((sum('sumMs') / n).toPrecision(2));
    const { streak, latestFailure } = this;
    if (latestFailure === null || failed + streak === 0) return { n, ms };
    const ageMs = (atMs: number): number => Math.max(0, Math.round(nowMs - atMs));
    const ages = { streakMs: streak === 0 ? 0 : ageMs(this.streakAtMs), lastMs: ageMs(this.failedAtMs) };
    const { step: _, ...described } = findCommonest(buckets) ?? latestFailure;
    return { n, ms, failures: { failed, streak, ...ages, ...described } };
  }

  countAt(nowMs: number): number {
    return this.listRecent(nowMs).reduce((sum, { count }) => sum + count, 0);
  }

  /** Returns the step of a call at which the failure that `figures` describes has happened. */
  step(nowMs: number): CallStep | undefined {
    return (findCommonest(this.listRecent(nowMs)) ?? this.latestFailure)?.step;
  }

  private addFailure(bucket: Bucket, failure: Failure, nowMs: number): void {
    if (this.isInterrupted) this.streak = 0;
    this.isInterrupted = false;
    if (this.streak++ === 0) this.streakAtMs = nowMs;
    this.failedAtMs = nowMs;
    this.failedTotal += 1;
    bucket.failed += 1;
    bucket.kinds ??= new Map();
    const errorClass = this.errors?.readClass(failure.error);
    const key = `${failure.code} ${errorClass} ${failure.class} ${failure.via} ${failure.step}`;
    const kind = bucket.kinds.get(key);
    if (kind !== undefined) kind.count += 1;
    else if (bucket.kinds.size < KINDS_PER_SECOND_MAX) {
      this.latestFailure = this.describe(failure);
      bucket.kinds.set(key, { count: 1, described: this.latestFailure });
    }
  }

  private listRecent(nowMs: number): Bucket[] {
    return this.buckets.filter(({ second }) => second > Math.floor(nowMs / 1000) - SECONDS);
  }

  private findOrAddBucket(second: number): Bucket {
    const { newest } = this;
    if (newest !== undefined && newest.second >= second) return newest;
    const bucket = { second, count: 0, failed: 0, unknown: 0, sumMs: 0 };
    if (this.buckets.push(bucket) > SECONDS) this.buckets.shift();
    return (this.newest = bucket);
  }

  private describe(failure: Failure): Described {
    const { code, via, topic, isRefusal, sentBy, step } = failure;
    return {
      class: failure.class,
      step,
      ...(via !== undefined && { via }),
      ...(this.errors?.describeFailure(failure, this.of) ?? { code }),
      // The topic is cut, because coordinators refuse a whole heartbeat if one of its texts is too long.
      ...(topic !== undefined && { topic: topic.slice(0, TOPIC_LENGTH_MAX) }),
      ...(isRefusal && { isRefusal }),
      ...(sentBy !== undefined && { sentBy }),
    };
  }
}

/** Returns the most common failure in the buckets. Of two equally common failures, the newer one wins. */
function findCommonest(buckets: readonly Bucket[]): Described | undefined {
  const counts = new Map<string, number>();
  let best: { count: number; described: Described } | undefined;
  for (const [key, kind] of buckets.flatMap(({ kinds }) => [...(kinds ?? [])])) {
    const count = (counts.get(key) ?? 0) + kind.count;
    counts.set(key, count);
    if (count >= (best?.count ?? 0)) best = { count, described: kind.described };
  }
  return best?.described;
}
