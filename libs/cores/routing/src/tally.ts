/** Counts of results: those of a member and its whole service, and the part of them that belongs to one trouble. */

export interface Tally {
  count: number;
  failed: number;
  /** Answers with a status of 4xx. */
  refused: number;
  /** Results that followed a run of failures in the service, and the failures among them. */
  inBurst: number;
  failedInBurst: number;
  /** Answers that were slow for this service. */
  slow: number;
  /** Successful answers, and the sum of their latencies. */
  timed: number;
  latencySumMs: number;
}

export const emptyTally = (): Tally => ({
  count: 0,
  failed: 0,
  refused: 0,
  inBurst: 0,
  failedInBurst: 0,
  slow: 0,
  timed: 0,
  latencySumMs: 0,
});

export const minus = (one: Tally, other: Tally): Tally => ({
  count: one.count - other.count,
  failed: one.failed - other.failed,
  refused: one.refused - other.refused,
  inBurst: one.inBurst - other.inBurst,
  failedInBurst: one.failedInBurst - other.failedInBurst,
  slow: one.slow - other.slow,
  timed: one.timed - other.timed,
  latencySumMs: Math.max(0, one.latencySumMs - other.latencySumMs),
});

export const failedShare = ({ count, failed }: Tally): number => (count === 0 ? 0 : failed / count);

export const successShare = ({ count, failed, refused }: Tally): number =>
  count === 0 ? 0 : (count - failed - refused) / count;

export interface Figures {
  readonly windowMs: number;
  readonly own: Tally;
  readonly peers: Tally;
}

const WINDOW_MS = 30_000;
const MARK_EVERY_MS = 5000;

/** The results since a moment, at most those of the last 30 s. It keeps seven marks at most. */
export class Span {
  private marks: { readonly atMs: number; readonly own: Tally; readonly all: Tally }[] = [];

  /** `own` and `all` go on counting. The span begins with the next result. */
  constructor(
    private readonly own: Tally,
    private readonly all: Tally,
    readonly sinceMs: number,
  ) {
    this.advance(sinceMs);
  }

  /** Call this before a result of the member is counted. */
  advance(nowMs: number): void {
    if (nowMs - (this.marks.at(-1)?.atMs ?? Number.NEGATIVE_INFINITY) < MARK_EVERY_MS) return;
    this.marks = this.marks.filter(({ atMs }) => nowMs - atMs <= WINDOW_MS - MARK_EVERY_MS);
    this.marks.push({ atMs: nowMs, own: { ...this.own }, all: { ...this.all } });
  }

  figures(nowMs: number): Figures {
    const { atMs, own, all } = this.marks[0] as Span['marks'][number];
    const ours = minus(this.own, own);
    return { windowMs: nowMs - atMs, own: ours, peers: minus(minus(this.all, all), ours) };
  }
}
