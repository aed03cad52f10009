/** When the records that still wait were first seen. Gives lag in time without trusting the clock of any producer. */

/** Offsets from `first` up to `end`, taken to have come evenly between the two times. */
interface Span {
  readonly first: number;
  readonly fromMs: number;
  end: number;
  toMs: number;
}

const SPANS_MAX = 16;

export class Arrivals {
  private readonly spans: Span[] = [];

  note(position: number, end: number, nowMs: number): void {
    const { spans } = this;
    // A log that became shorter was truncated or recreated.
    if (end < (spans.at(-1)?.end ?? 0)) spans.length = 0;
    while (spans[0] !== undefined && spans[0].end <= position) spans.shift();
    const first = spans.at(-1)?.end ?? position;
    if (end > first) spans.push({ first, fromMs: nowMs, end, toMs: nowMs });
    if (spans.length > SPANS_MAX) this.mergeClosest();
  }

  ageMs(position: number, nowMs: number): number {
    const [oldest] = this.spans;
    if (oldest === undefined) return 0;
    const share = Math.max(0, position - oldest.first) / (oldest.end - oldest.first);
    return nowMs - oldest.fromMs - share * (oldest.toMs - oldest.fromMs);
  }

  /** The time for which the record at `position` is known to have been there. */
  leastAgeMs(position: number, nowMs: number): number {
    return nowMs - (this.spans.find(({ end }) => end > position)?.toMs ?? nowMs);
  }

  private mergeClosest(): void {
    const { spans } = this;
    const widthMs = (at: number): number => spans[at + 1]!.toMs - spans[at]!.fromMs;
    let closest = 0;
    for (let at = 1; at < spans.length - 1; at++) if (widthMs(at) < widthMs(closest)) closest = at;
    const { end, toMs } = spans.splice(closest + 1, 1)[0]!;
    Object.assign(spans[closest]!, { end, toMs });
  }
}
