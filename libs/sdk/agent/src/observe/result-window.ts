/** The results of one target or route in a sliding window, in constant memory. The caller supplies the time. */
import { errorClassOf, harmlessCode, hasShapeOfCode, redactedError } from '@muster/base';
import { type CallStep, type Failures, TRAFFIC_WINDOW_MS } from '@muster/contracts';
import { gatherCallEvidence, gatherEvidence } from '../redaction/gather-evidence.js';
import { causesOf, type Failure } from './failure.js';

export interface WindowFigures {
  readonly n: number;
  readonly ms: number;
  readonly failures?: Failures;
}

type Described = Pick<Failures, 'class' | 'code' | 'error' | 'via' | 'at' | 'topic' | 'isRefusal' | 'sentBy'> &
  Pick<Failure, 'step'>;

interface Bucket {
  readonly second: number;
  count: number;
  failed: number;
  sumMs: number;
  /** By code, class and origin. Only the first error of each is redacted, so a storm of failures costs little. */
  kinds?: Map<string, { count: number; readonly described: Described }>;
}

const SECONDS = TRAFFIC_WINDOW_MS / 1000;
const KINDS_PER_SECOND_MAX = 4;

export class ResultWindow {
  /** When the latest result was added. */
  usedAtMs = -Infinity;
  failedTotal = 0;
  streak = 0;
  private readonly buckets: Bucket[] = [];
  private newest: Bucket | undefined;
  private streakAtMs = 0;
  private failedAtMs = 0;
  private latest: Described | null = null;

  /** `hasMessages`: the option `errorMessages`. `originOf` says where an error was thrown. Only with it is a stack read. */
  constructor(
    private readonly hasMessages: boolean,
    private readonly originOf?: (error: unknown) => string | undefined,
  ) {}

  /** Without `failure` it is a success. */
  add(nowMs: number, durationMs: number, failure?: Failure): void {
    const bucket = this.bucketAt(Math.floor(nowMs / 1000));
    this.usedAtMs = nowMs;
    bucket.count += 1;
    bucket.sumMs += Math.max(0, durationMs);
    if (failure === undefined) {
      this.streak = 0;
      return;
    }
    if (this.streak++ === 0) this.streakAtMs = nowMs;
    this.failedAtMs = nowMs;
    this.failedTotal += 1;
    bucket.failed += 1;
    bucket.kinds ??= new Map();
    const key = `${failure.code} ${errorClassOf(failure.error)} ${failure.class} ${failure.via} ${failure.step}`;
    const kind = bucket.kinds.get(key);
    if (kind !== undefined) kind.count += 1;
    else if (bucket.kinds.size < KINDS_PER_SECOND_MAX)
      bucket.kinds.set(key, { count: 1, described: (this.latest = this.describe(failure)) });
  }

  figures(nowMs: number): WindowFigures {
    if (this.newest === undefined) return { n: 0, ms: 0 };
    const buckets = this.recent(nowMs);
    const sum = (field: 'count' | 'failed' | 'sumMs'): number => buckets.reduce((all, one) => all + one[field], 0);
    const [n, failed] = [sum('count'), sum('failed')];
    const ms = n === 0 ? 0 : Number((sum('sumMs') / n).toPrecision(2));
    const { streak, latest } = this;
    if (latest === null || failed + streak === 0) return { n, ms };
    const ageMs = (atMs: number): number => Math.max(0, Math.round(nowMs - atMs));
    const ages = { streakMs: streak === 0 ? 0 : ageMs(this.streakAtMs), lastMs: ageMs(this.failedAtMs) };
    const { step: _, ...described } = commonest(buckets) ?? latest;
    return { n, ms, failures: { failed, streak, ...ages, ...described } };
  }

  countAt(nowMs: number): number {
    return this.recent(nowMs).reduce((sum, { count }) => sum + count, 0);
  }

  /** Of the failure that `figures` describes. */
  step(nowMs: number): CallStep | undefined {
    return (commonest(this.recent(nowMs)) ?? this.latest)?.step;
  }

  private recent(nowMs: number): Bucket[] {
    return this.buckets.filter(({ second }) => second > Math.floor(nowMs / 1000) - SECONDS);
  }

  private bucketAt(second: number): Bucket {
    const { newest } = this;
    if (newest !== undefined && newest.second >= second) return newest;
    const bucket = { second, count: 0, failed: 0, sumMs: 0 };
    if (this.buckets.push(bucket) > SECONDS) this.buckets.shift();
    return (this.newest = bucket);
  }

  /** Coordinators refuse a whole heartbeat for one text that is too long. */
  private describe({ class: known, code, error, via, topic, isRefusal, sentBy, step }: Failure): Described {
    const at = this.originOf?.(error);
    const gather = this.originOf === undefined ? gatherCallEvidence : gatherEvidence;
    // The agent's own codes, such as `abandoned`, are plain words. In the code of an error, a plain word may be data.
    const isOwnCode = hasShapeOfCode(code) && !causesOf(error).some((cause) => cause.code === code);
    // Coordinators of 1.1 look for a call's message in the errors of routes, which may quote it without the code.
    const text = (): string => redactedError(error, gather(error)).replace(` (${code})`, '');
    return {
      class: known,
      step,
      ...(via !== undefined && { via }),
      code: isOwnCode ? code : (harmlessCode(code) ?? errorClassOf(error)),
      ...(error !== undefined && { error: this.hasMessages ? text() : errorClassOf(error) }),
      ...(at && { at }),
      ...(topic !== undefined && { topic: topic.slice(0, 256) }),
      ...(isRefusal && { isRefusal }),
      ...(sentBy !== undefined && { sentBy }),
    };
  }
}

/** The most common failure; the newest wins a tie. */
function commonest(buckets: readonly Bucket[]): Described | undefined {
  const counts = new Map<string, number>();
  let best: { count: number; described: Described } | undefined;
  for (const [code, kind] of buckets.flatMap(({ kinds }) => [...(kinds ?? [])])) {
    const count = (counts.get(code) ?? 0) + kind.count;
    counts.set(code, count);
    if (count >= (best?.count ?? 0)) best = { count, described: kind.described };
  }
  return best?.described;
}
