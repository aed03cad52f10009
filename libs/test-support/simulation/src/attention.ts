/** The true periods in which an observer could not receive heartbeats over one path. */
interface Span {
  readonly fromMs: number;
  readonly toMs: number;
}

export class Attention {
  private readonly absences: Span[] = [];
  private provenAtMs = 0;

  /** `proofMsMax`: after this time without any heartbeat, the observer counts as blind. */
  constructor(private readonly proofMsMax: number) {}

  /** A heartbeat has reached the observer, which proves that the path works. */
  proven(atMs: number): void {
    if (this.isBlind(atMs)) this.absent(this.provenAtMs, atMs);
    this.provenAtMs = atMs;
  }

  /** Records an absence. Overlapping ones are merged. */
  absent(fromMs: number, toMs: number): void {
    let span: Span = { fromMs, toMs };
    for (let last = this.absences.at(-1); last !== undefined && last.toMs >= span.fromMs; last = this.absences.at(-1)) {
      span = { fromMs: Math.min(last.fromMs, span.fromMs), toMs: Math.max(last.toMs, span.toMs) };
      this.absences.pop();
    }
    this.absences.push(span);
  }

  /** Ends a recorded absence early. */
  back(atMs: number): void {
    while ((this.absences.at(-1)?.fromMs ?? -1) >= atMs) this.absences.pop();
    const last = this.absences.pop();
    if (last !== undefined) this.absences.push({ fromMs: last.fromMs, toMs: Math.min(last.toMs, atMs) });
  }

  /**
   * The time from which a node's silence counts. A short absence of the observer postpones it; a long one restarts it.
   */
  silentSince(lastSeenMs: number, graceFromMs: number): number {
    let sinceMs = lastSeenMs;
    for (const { fromMs, toMs } of this.absencesAfter(lastSeenMs))
      sinceMs = toMs - fromMs >= graceFromMs ? toMs : Math.min(toMs, sinceMs + toMs - fromMs);
    return sinceMs;
  }

  /** Whether the observer has run for more than `proofMsMax` without a heartbeat. */
  isBlind(atMs: number): boolean {
    if (atMs - this.provenAtMs <= this.proofMsMax) return false;
    return atMs - this.provenAtMs - sum(this.sharedWith(this.provenAtMs, atMs)) > this.proofMsMax;
  }

  /** Total duration and number of absences in this period. */
  absence(fromMs: number, toMs: number): { readonly ms: number; readonly count: number } {
    const shared = this.sharedWith(fromMs, toMs);
    const unprovenFromMs = Math.max(this.provenAtMs, fromMs);
    if (this.isBlind(toMs))
      shared.push(Math.max(0, toMs - unprovenFromMs - sum(this.sharedWith(unprovenFromMs, toMs))));
    return { ms: sum(shared), count: shared.length };
  }

  /** How much of each absence lies between these times. */
  private sharedWith(fromMs: number, toMs: number): number[] {
    return this.absencesAfter(fromMs)
      .map((span) => Math.min(span.toMs, toMs) - Math.max(span.fromMs, fromMs))
      .filter((ms) => ms > 0);
  }

  private absencesAfter(fromMs: number): readonly Span[] {
    const first = this.absences.findLastIndex(({ toMs }) => toMs <= fromMs) + 1;
    return this.absences.slice(first);
  }
}

function sum(values: readonly number[]): number {
  return values.reduce((total, value) => total + value, 0);
}
