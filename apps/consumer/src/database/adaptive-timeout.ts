/**
 * An adaptive timeout for short statements, after which the connection counts as dead. Pure.
 *
 * It starts low, because a connection that a firewall dropped never answers. It grows after each timeout, because a
 * slow server would otherwise never finish a statement.
 */
export class AdaptiveTimeout {
  private currentMs: number;

  constructor(
    private readonly leastMs: number,
    private readonly mostMs: number,
  ) {
    this.currentMs = Math.min(leastMs, mostMs);
  }

  get limitMs(): number {
    return this.currentMs;
  }

  answered(tookMs: number): void {
    this.currentMs = Math.min(this.mostMs, Math.max(this.leastMs, 3 * tookMs));
  }

  unanswered(): void {
    this.currentMs = Math.min(this.mostMs, 2 * this.currentMs);
  }
}
