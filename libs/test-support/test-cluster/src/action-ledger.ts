/**
 * Compares the replies to operator actions with the log, which is authoritative. Each action has a unique mark, which
 * appears in the change that it causes. An action that changed nothing need not be in the log.
 */
import type { Operation } from '@muster/testing';

/** How many unanswered actions, and how many refused ones, are tracked. The oldest are dropped first. */
const WATCHED_MAX = 20_000;

export class ActionLedger {
  /** Log index by mark. */
  private readonly carriedOut = new Map<string, number>();
  /** Index in the reply, by mark; null if the reply said that nothing changed. */
  private readonly replied = new Map<string, number | null>();
  private readonly lost = new Map<string, Operation>();
  private readonly denied = new Set<string>();
  private readonly contradictions: string[] = [];

  /** Records an action found in the log. */
  note(mark: string, index: number): void {
    const before = this.carriedOut.get(mark);
    if (before === undefined) this.carriedOut.set(mark, index);
    else this.contradictions.push(`order ${mark} is in the log twice, with indexes ${before} and ${index}`);
  }

  /** A part of the log was not seen. */
  missed(upToIndex: number, readUpTo: number): void {
    this.contradictions.push(
      `changes up to ${upToIndex} are no longer kept, and they were read up to ${readUpTo} only: read more often`,
    );
  }

  /** `index`: null when nothing had to change. */
  acknowledged(mark: string, index: number | null): void {
    this.replied.set(mark, index);
  }

  refused(mark: string): void {
    this.denied.add(mark);
    for (const oldest of this.denied) {
      if (this.denied.size <= WATCHED_MAX) return;
      this.denied.delete(oldest);
    }
  }

  unanswered(mark: string, operation: Operation): void {
    this.lost.set(mark, operation);
    for (const oldest of this.lost.keys()) {
      if (this.lost.size <= WATCHED_MAX) return;
      this.lost.delete(oldest);
    }
  }

  /**
   * Call when no request is open and the log has been read past all replies. `found` holds the unanswered actions that
   * are in the log, with `nowMs` as their end.
   */
  settle(nowMs: number): { readonly found: readonly Operation[]; readonly contradictions: readonly string[] } {
    const found: Operation[] = [];
    for (const [mark, index] of this.carriedOut) {
      const lost = this.lost.get(mark);
      const replied = this.replied.get(mark);
      if (lost !== undefined) found.push({ ...lost, endMs: nowMs, index });
      else if (this.denied.has(mark))
        this.contradictions.push(`order ${mark} was refused, and is in the log with index ${index}`);
      else if (replied === undefined)
        this.contradictions.push(
          `nobody waits for order ${mark}, and it is in the log with index ${index}: it was carried out twice, or given by somebody else`,
        );
      else if (replied === null)
        this.contradictions.push(
          `order ${mark} is said to have changed nothing, and is in the log with index ${index}`,
        );
      else if (replied !== index)
        this.contradictions.push(
          `order ${mark} was acknowledged with index ${replied}, and is in the log with index ${index}`,
        );
      this.lost.delete(mark);
    }
    for (const [mark, index] of this.replied)
      if (index !== null && !this.carriedOut.has(mark))
        this.contradictions.push(`order ${mark} was acknowledged with index ${index}, and is not in the log`);
    this.carriedOut.clear();
    this.replied.clear();
    return { found, contradictions: this.contradictions.splice(0) };
  }
}
